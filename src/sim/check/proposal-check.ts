/**
 * Checks the rules for proposing a request again, on one member: only in a later term, only while its client waits, and only
 * if that keeps the member's writes in order. `applied-log.ts` checks that no request is applied twice.
 */
import { EntryKind, type ProposedEntry, type RaftEvent, type StepResult } from '../../raft/index.js';
import type { Waiter } from '../../server/index.js';
import { decodeLatin1 } from '../../stdx/index.js';
import { RequestKind } from '../../wire/index.js';
import type { MemberProcess } from '../member-process.js';
import { Violation } from '../violation.js';
import { identityOf } from './digest.js';

/** Shorter puts may have no value, so that two of them can be equal. */
const UNIQUE_PUT_BYTES_MIN = 16;
/** Older puts have timed out. */
const PUTS_REMEMBERED = 200;

interface Proposal {
  /** Its place among this member's proposals. */
  readonly order: number;
  term: number;
  /** True if it was repeated with a term. Without one it may be overtaken on its way, like any proposal. */
  mustKeepOrder: boolean;
}

export class ProposalCheck {
  readonly #name: string;
  readonly #node: MemberProcess['node'];
  readonly #fail: (error: Error) => void;
  readonly #onRepeated: () => void;
  readonly #proposals = new Map<number, Proposal>();
  readonly #puts: { readonly body: Uint8Array; readonly waiter: Waiter }[] = [];
  #lastCommitted = -1;

  constructor(
    name: string,
    { member, node }: MemberProcess,
    fail: (error: Error) => void,
    onRepeated: () => void,
  ) {
    this.#name = name;
    this.#node = node;
    this.#fail = fail;
    this.#onRepeated = onRepeated;
    const propose = member.propose.bind(member);
    member.propose = (kind, body, start, end, waiter, caller) => {
      const isUnique = kind === RequestKind.PUT && end - start >= UNIQUE_PUT_BYTES_MIN;
      if (isUnique && this.#puts.push({ body: body.subarray(start, end), waiter }) > PUTS_REMEMBERED)
        this.#puts.shift();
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
    // Entries with an expiry are those of other members.
    for (const entry of event.entries)
      if (!('expiresAt' in entry)) this.#noteProposed(entry, event.isBound === true);
  }

  #noteProposed({ kind, data }: ProposedEntry, isBound: boolean): void {
    if (kind !== EntryKind.NORMAL) return;
    const { term } = this.#node;
    const identity = identityOf(data);
    const known = this.#proposals.get(identity);
    if (known === undefined) {
      this.#proposals.set(identity, { order: this.#proposals.size, term, mustKeepOrder: false });
      return;
    }
    if (known.term === term) this.#violate('proposed a request twice in one term');
    if (this.#isAbandoned(data)) this.#violate('proposed a request again after its client had left');
    known.term = term;
    known.mustKeepOrder = isBound;
    this.#onRepeated();
  }

  #isAbandoned(data: Uint8Array): boolean {
    const text = decodeLatin1(data);
    const puts = this.#puts.filter(
      ({ body }) => body.length < data.length && text.includes(decodeLatin1(body)),
    );
    return puts.length > 0 && puts.every(({ waiter }) => waiter.finished === true);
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
