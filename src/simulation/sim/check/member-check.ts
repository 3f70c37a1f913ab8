/** Invariants of one member between any two events, and of an elected leader. */
import { assertStep, type RaftStatus } from '../../../raft/index.ts';
import { demand } from '../violation.ts';
import type { AppliedLog } from './applied-log.ts';
import type { RaftTraffic } from './raft-traffic.ts';

/** The part of a member that the checks inspect. */
export interface ObservedMember {
  assertInvariants(): void;
  raftStatus(): RaftStatus;
  readonly machine: { readonly store: { readonly revision: number } };
}

export class MemberCheck {
  readonly #name: string;
  readonly #traffic: RaftTraffic;
  readonly #applied: AppliedLog;
  #status: RaftStatus | undefined;
  #revision = 0;

  constructor(name: string, traffic: RaftTraffic, applied: AppliedLog) {
    this.#name = name;
    this.#traffic = traffic;
    this.#applied = applied;
  }

  get isLeader(): boolean {
    return this.#status?.role === 'leader';
  }

  /** Called when the member's process exits or starts. */
  forget(): void {
    this.#status = undefined;
    this.#revision = 0;
  }

  look(member: ObservedMember): void {
    member.assertInvariants();
    const status = member.raftStatus();
    if (this.#status !== undefined) assertStep(this.#status, status);
    if (status.role === 'leader') this.#checkLeader(this.#status, status);
    this.#status = status;
    const { revision } = member.machine.store;
    demand(revision >= this.#revision, () => `the revision fell from ${this.#revision} to ${revision}`);
    this.#revision = revision;
  }

  #checkLeader(before: RaftStatus | undefined, status: RaftStatus): void {
    const { id, role, term, commit, lastIndex, confState } = status;
    this.#traffic.noteLeader(id, term);
    if (before?.role === role && before.term === term) {
      // Entries are known from the messages, and a sole voter commits entries that it has not sent.
      const isSole = confState.voters.length === 1 || before.confState.voters.length === 1;
      if (commit > before.commit && !isSole) this.#traffic.checkCommitted(id, term, commit);
      return;
    }
    // An election may be over without a message that says so.
    if (term < this.#traffic.newestTerm) return;
    // Leader completeness: an elected leader has all entries that any member has applied.
    demand(
      lastIndex >= this.#applied.last,
      () =>
        `${this.#name} leads term ${term} with a log up to ${lastIndex}; ${this.#applied.last} is applied elsewhere`,
      () => ({ rule: 'leader-completeness', members: [this.#name], index: this.#applied.last }),
    );
  }
}
