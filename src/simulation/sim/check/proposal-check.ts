/**
 * Checks the rules for proposing a request, on one member: only while its client waits, and within the request timeout. It is
 * proposed again only in a later term or with the same serial number, and if that keeps the member's writes in order.
 * `applied-log.ts` checks that no request is applied twice.
 */

import type { Waiter } from '../../../member/server/index.ts';
import {
  type BatchSerial,
  EntryKind,
  type ProposedEntry,
  type RaftEvent,
  type StepResult,
} from '../../../raft/index.ts';
import type { MemberProcess } from '../member-process.ts';
import { Violation } from '../violation.ts';
import { identityOf } from './digest.ts';

interface Proposal {
  /** Its place among this member's proposals. */
  readonly order: number;
  term: number;
  /** The serial number of its batch in that term, if it had one. */
  serial: number | undefined;
  /** True if it was repeated with a term. Without one it may be overtaken on its way, like any proposal. */
  mustKeepOrder: boolean;
}

export class ProposalCheck {
  readonly #name: string;
  readonly #node: MemberProcess['node'];
  readonly #fail: (error: Error) => void;
  readonly #onRepeated: () => void;
  readonly #proposals = new Map<number, Proposal>();
  readonly #member: MemberProcess['member'];
  /** By request id. */
  readonly #waiters = new Map<number, Waiter>();
  #lastCommitted = -1;

  constructor(
    name: string,
    { member, node }: MemberProcess,
    fail: (error: Error) => void,
    onRepeated: () => void,
  ) {
    this.#name = name;
    this.#node = node;
    this.#member = member;
    this.#fail = fail;
    this.#onRepeated = onRepeated;
    const propose = member.propose.bind(member);
    member.propose = (kind, body, start, end, waiter, caller) => {
      // Only the waiter is told the request's id.
      const enter = waiter.enter?.bind(waiter);
      waiter.enter = (phase, detail) => {
        if (phase === 'propose') this.#waiters.set(detail as number, waiter);
        enter?.(phase, detail);
      };
      propose(kind, body, start, end, waiter, caller);
    };
    node.wrap({
      after: (event, result) => this.#noteEvent(event, result),
      update: (update) => {
        for (const entry of update.committedEntries) this.#noteCommitted(entry);
        return update;
      },
    });
  }

  #noteEvent(event: RaftEvent, result: StepResult): void {
    if (event.kind !== 'propose' || result !== 'ok') return;
    // Entries without an ID are no client's.
    for (const entry of event.entries)
      if ('requestId' in entry) this.#noteProposed(entry, event.isBound === true, event.serial);
  }

  #noteProposed(entry: ProposedEntry, isBound: boolean, batch: BatchSerial | undefined): void {
    const { kind, data } = entry;
    if (kind !== EntryKind.NORMAL) return;
    this.#checkWanted(entry);
    const { term } = this.#node;
    const serial = batch?.number;
    const identity = identityOf(data);
    const known = this.#proposals.get(identity);
    if (known === undefined) {
      // The entry of a lease may pass the writes of clients.
      const order = 'term' in entry ? -1 : this.#proposals.size;
      this.#proposals.set(identity, { order, term, serial, mustKeepOrder: false });
      return;
    }
    if (known.term === term && (serial === undefined || serial !== known.serial))
      this.#violate('proposed a request twice in one term, and the leader cannot tell');
    known.term = term;
    known.serial = serial;
    known.mustKeepOrder = isBound;
    this.#onRepeated();
  }

  #checkWanted(entry: ProposedEntry): void {
    const waiter = 'requestId' in entry ? this.#waiters.get(entry.requestId as number) : undefined;
    if (waiter === undefined) return;
    const { clock, requestTimeoutMs } = this.#member;
    const { finished, arrivedAt = clock.now(), timeoutMs = Number.POSITIVE_INFINITY } = waiter.call ?? waiter;
    const waitedMs = clock.now() - arrivedAt;
    if (finished === true) this.#violate('proposed a request after its client had left');
    if (waitedMs > timeoutMs) this.#violate('proposed a request after its deadline');
    if (waitedMs > requestTimeoutMs) this.#violate('proposed a request after the request timeout');
  }

  #noteCommitted({ data }: ProposedEntry): void {
    const known = data.length === 0 ? undefined : this.#proposals.get(identityOf(data));
    if (known === undefined) return;
    if (known.mustKeepOrder && known.order < this.#lastCommitted)
      this.#violate('repeated a request, and it was committed after a later one');
    this.#lastCommitted = Math.max(this.#lastCommitted, known.order);
  }

  /** A violation is not the member's own error. */
  #violate(text: string): void {
    this.#fail(new Violation(`${this.#name} ${text}`));
  }
}
