/**
 * Checks that no leader appends a client's write after its deadline, on whichever way it has come. The deadline is read on the
 * clock of the client's member. A write is exempt if that member, or a leader to which it was sent, behaves like etcd.
 */
import type { Requester } from '../../../member/server/index.ts';
import type { ProposedEntry, RaftEvent } from '../../../raft/index.ts';
import type { MemberProcess } from '../member-process.ts';
import type { SimHost } from '../sim-host.ts';
import { Violation } from '../violation.ts';
import { identityOf } from './digest.ts';

interface Write {
  readonly origin: SimHost;
  readonly deadline: number;
}

export class DeadlineCheck {
  readonly #hosts: readonly SimHost[];
  readonly #fail: (error: Error) => void;
  readonly #writes = new Map<number, Write>();
  readonly #termsOfEtcd = new Set<number>();

  constructor(hosts: readonly SimHost[], fail: (error: Error) => void) {
    this.#hosts = hosts;
    this.#fail = fail;
  }

  follow(host: SimHost, { member, node }: MemberProcess): void {
    const isLikeEtcd = member.options.waitsForTimeouts === true;
    /** The deadlines of the requests that have not been proposed yet, by request ID. */
    const queued = new Map<unknown, number>();
    const propose = member.propose.bind(member);
    member.propose = (kind, body, start, end, waiter, caller) => {
      const deadline = deadlineOf(waiter.call ?? waiter, host.clock.now() + member.requestTimeoutMs);
      const enter = waiter.enter?.bind(waiter);
      waiter.enter = (phase, requestId) => {
        if (phase === 'propose' && deadline !== undefined && !isLikeEtcd) queued.set(requestId, deadline);
        enter?.(phase, requestId);
      };
      propose(kind, body, start, end, waiter, caller);
    };
    node.wrap({
      after: (event, result) => {
        if (isLikeEtcd && node.role === 'leader') this.#termsOfEtcd.add(node.term);
        if (result !== 'ok') return;
        for (const entry of proposedBy(event)) {
          const identity = identityOf(entry.data);
          const requestId = 'requestId' in entry ? entry.requestId : undefined;
          const deadline = queued.get(requestId);
          queued.delete(requestId);
          if (deadline !== undefined) this.#writes.set(identity, { origin: host, deadline });
          if (this.#termsOfEtcd.has(node.term)) this.#writes.delete(identity);
          else if (node.role === 'leader') this.#checkAppended(host, this.#writes.get(identity));
        }
      },
    });
  }

  /** A faulty clock may make a write late by as much as it has gained or lost. */
  #checkAppended(leader: SimHost, write: Write | undefined): void {
    if (write === undefined) return;
    const lateMs = write.origin.clock.now() - write.deadline;
    if (lateMs <= 0 || lateMs <= this.#hosts.reduce((sum, { clock }) => sum + clock.skewMs, 0)) return;
    const text = `${leader.name} appended a write of ${write.origin.name} ${lateMs.toFixed(1)} ms after its deadline`;
    this.#fail(new Violation(text));
  }
}

function deadlineOf({ arrivedAt, timeoutMs }: Requester, timesOutAt: number): number | undefined {
  if (arrivedAt === undefined) return undefined;
  return Math.min(timesOutAt, arrivedAt + (timeoutMs ?? Number.POSITIVE_INFINITY));
}

function proposedBy(event: RaftEvent): readonly ProposedEntry[] {
  if (event.kind === 'propose') return event.entries;
  return event.kind === 'receive' && event.message.kind === 'propose' ? event.message.entries : [];
}
