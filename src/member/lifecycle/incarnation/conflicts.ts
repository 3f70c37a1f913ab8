/** The processes with which this member must not work, as far as it has met them lately. */
import type { Clock, LogSink } from '../../../base/platform/index.ts';
import type { Conflict } from '../condition.ts';
import { CONFLICT_CHARACTERS_MAX, CONFLICT_MS, CONFLICTS_MAX } from '../limits.ts';

/** A replacement lasts as long as its record, so the report holds it. */
type Kind = Exclude<Conflict['kind'], 'replaced'>;

const MESSAGES: Readonly<Record<Kind, string>> = {
  history: 'a peer has another history',
  cluster: 'a wanted address belongs to another cluster',
  twin: 'two processes use one name or ID',
};

/** Logged with each message, whose wording is fixed because operators' alerts may match it. */
const DETAILS: Readonly<Record<Kind, string>> = {
  history:
    'the peer belongs to a separate cluster with the same cluster ID. This happens after a second bootstrap, a restore, or --force-new-cluster. Each cluster may have writes that the other lacks',
  cluster:
    "an address in this member's list of desired members leads to a member that does not belong to the expected cluster; check --initial-cluster and --initial-cluster-token",
  twin: 'each member needs its own name, peer URL and data directory; stop the process that duplicates them',
};

export class Conflicts {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #sink: LogSink;
  readonly #seen = new Map<string, { readonly kind: Kind; seenAt: number; loggedAt: number }>();

  constructor(clock: Pick<Clock, 'now'>, sink: LogSink) {
    this.#clock = clock;
    this.#sink = sink;
  }

  /** `remedy` is logged with it. */
  note(kind: Kind, given: string, remedy?: string): void {
    const now = this.#clock.now();
    const text = given.slice(0, CONFLICT_CHARACTERS_MAX);
    if (!this.#seen.has(text) && this.recent().length >= CONFLICTS_MAX) return;
    const seen = this.#seen.get(text) ?? { kind, seenAt: now, loggedAt: Number.NEGATIVE_INFINITY };
    seen.seenAt = now;
    this.#seen.set(text, seen);
    if (now - seen.loggedAt < CONFLICT_MS) return;
    seen.loggedAt = now;
    this.#sink.log('error', MESSAGES[kind], {
      conflict: text,
      detail: DETAILS[kind],
      ...(remedy !== undefined && { remedy }),
    });
  }

  recent(): Conflict[] {
    const now = this.#clock.now();
    for (const [text, { seenAt }] of this.#seen) if (now - seenAt >= CONFLICT_MS) this.#seen.delete(text);
    return [...this.#seen].map(([text, { kind }]) => ({ kind, text }));
  }
}
