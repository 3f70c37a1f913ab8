/**
 * The changes of each revision, read from the first member that applies it. Where members compact by themselves or shed watchers,
 * no client is sure to see them all. Also checks that auto-compaction keeps its period.
 */
import { copyOf } from '../../../base/stdx/index.ts';
import { Event, EventType, KeyValue } from '../../../rpc/wire/index.ts';
import type { Store } from '../../../store/mvcc/index.ts';
import { demand } from '../violation.ts';
import type { WatchDelivery } from './record.ts';

export interface AppliedChangesParts {
  readonly now: () => number;
  readonly session: { compactedCeiling: number };
  /** How long a revision must stay readable unless a client compacts it, in simulated time. */
  readonly keptMs: () => number;
  readonly counts: { autoCompactions: number };
}

const ALL = Number.POSITIVE_INFINITY;

export class AppliedChanges {
  readonly deliveries: WatchDelivery[] = [];
  readonly #parts: AppliedChangesParts;
  /** By revision. */
  readonly #madeAt = [0, 0];

  constructor(parts: AppliedChangesParts) {
    this.#parts = parts;
  }

  /** Called after a member has applied an entry. */
  note(store: Store): void {
    const { revision, compactedRevision } = store;
    if (compactedRevision > this.#parts.session.compactedCeiling) this.#noteCompaction(compactedRevision);
    while (this.#madeAt.length <= revision) this.#noteRevision(store, this.#madeAt.length);
  }

  #noteRevision(store: Store, revision: number): void {
    this.#madeAt[revision] = this.#parts.now();
    const events: Event[] = [];
    store.scanRevisions(revision, revision, ALL, ALL, ({ isDelete, buf, start, end }) => {
      const kv = KeyValue.decode(copyOf(buf, start, end));
      events.push(Event.create({ type: isDelete ? EventType.DELETE : EventType.PUT, kv }));
    });
    this.deliveries.push({ events, revision, compactedCeiling: 0 });
  }

  #noteCompaction(revision: number): void {
    const { now, session, keptMs, counts } = this.#parts;
    const ageMs = now() - this.#madeAt[revision]!;
    demand(
      ageMs >= keptMs(),
      () => `a member compacted to revision ${revision}, which was only ${ageMs} ms old`,
    );
    session.compactedCeiling = revision;
    counts.autoCompactions++;
  }
}
