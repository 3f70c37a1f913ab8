/** Defragments the database when its file has space that writes do not use. */
import {
  bytesText,
  databaseSizeFields,
  diskReserveFor,
  durationText,
  type LogSink,
} from '../../../base/platform/index.ts';
import { AlarmType } from '../../../rpc/wire/index.ts';
import type { Backend } from '../../../store/mvcc/index.ts';
import type { AutomaticActions, Member } from '../../server/index.ts';
import { LOG_ROOM_BYTES } from '../limits.ts';
import type { CancellableWait } from '../start/cancellable-wait.ts';
import type { OwnReport } from '../start/member-report.ts';
import type { PeerPoller } from '../start/peer-poller.ts';
import { FreeSpace, type SpaceSample } from './free-space.ts';
import {
  ALARM_REST_MS,
  AUTOPILOT_FREE_BYTES_MIN,
  AWAITED_PAGES_PER_QUOTA_MAX,
  DEFRAGMENT_REST_MS,
  FREE_BYTES_MIN,
  FREE_SHARE_MIN,
  WRITTEN_PER_COPIED_MIN,
} from './limits.ts';

export interface ShrinkerParts {
  readonly member: Member;
  readonly backend: Pick<Backend, 'size'>;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
  readonly report: OwnReport;
  readonly actions: AutomaticActions;
  readonly sink: LogSink;
  readonly hasAutopilot: boolean;
}

export class Shrinker {
  readonly #parts: ShrinkerParts;
  readonly #space: FreeSpace;
  #failedAt = Number.NEGATIVE_INFINITY;
  /** After a success, free pages wait for this time, or until so many bytes have been put. */
  #rest = { untilMs: Number.NEGATIVE_INFINITY, untilPutBytes: 0 };

  constructor(parts: ShrinkerParts) {
    this.#parts = parts;
    this.#space = new FreeSpace(parts.hasAutopilot ? AUTOPILOT_FREE_BYTES_MIN : FREE_BYTES_MIN);
  }

  /**
   * True if only partly empty pages keep a request of this cost out of the quota, and a defragmentation is about to
   * free them.
   */
  expectsRoomFor(costBytes: number): boolean {
    const { clock, storageChecks } = this.#parts.member;
    const { bytes } = storageChecks.quota;
    const sample = this.#sample();
    return (
      clock.now() - this.#failedAt >= DEFRAGMENT_REST_MS &&
      sample.recordBytes + costBytes < bytes &&
      sample.inUseBytes + costBytes < bytes * AWAITED_PAGES_PER_QUOTA_MAX &&
      this.#space.hasLoosePages(sample, bytes)
    );
  }

  /** A member claims its turn before it asks the others, so of two that ask at once, at least one sees a claim. */
  async check(): Promise<void> {
    const { member, report, poller } = this.#parts;
    const { store, cluster } = member.machine;
    const sample = this.#sample();
    this.#space.note(sample);
    const reason = this.#reasonToCopy(sample);
    if (reason === undefined || member.counters.defragmentsUnderWay > 0) return;
    if (store.finishedCompactRevision < store.compactedRevision) return;
    report.claimsDefragmentation = true;
    try {
      const others = cluster.list().filter(({ id }) => id !== member.options.memberId);
      const responses = await poller.ask(others.flatMap(({ peerUrls }) => peerUrls));
      if (![...responses.values()].some((response) => response.report?.isDefragmenting))
        await this.#defragment(reason);
    } finally {
      report.claimsDefragmentation = false;
    }
  }

  #sample(): SpaceSample {
    const { member, backend } = this.#parts;
    const { store, recordBytes } = member.machine;
    return {
      atMs: member.clock.now(),
      compactedRevision: store.finishedCompactRevision,
      recordBytes,
      ...backend.size(),
    };
  }

  /** Loose pages could raise NOSPACE, so they wait only after a failure. */
  #reasonToCopy(sample: SpaceSample): string | undefined {
    const { clock, machine, storageChecks } = this.#parts.member;
    if (clock.now() - this.#failedAt < this.#failureRestMs) return undefined;
    if (this.#space.hasLoosePages(sample, storageChecks.quota.bytes))
      return 'many of its pages were mostly empty';
    // The log cannot use the free pages, and may share the disk.
    const { allocatedBytes, inUseBytes } = sample;
    const { bytes } = storageChecks.quota;
    if (
      this.#isAlarmed &&
      bytes > 0 &&
      allocatedBytes > Math.max(bytes, AUTOPILOT_FREE_BYTES_MIN) &&
      inUseBytes < allocatedBytes * FREE_SHARE_MIN
    )
      return 'most of it was free during NOSPACE';
    const { untilMs, untilPutBytes } = this.#rest;
    const isResting = clock.now() < untilMs && machine.store.counters.putBytes < untilPutBytes;
    return isResting ? undefined : this.#space.reason;
  }

  get #isAlarmed(): boolean {
    return this.#parts.member.machine.alarms.list(AlarmType.NOSPACE).length > 0;
  }

  get #failureRestMs(): number {
    return this.#isAlarmed ? ALARM_REST_MS : DEFRAGMENT_REST_MS;
  }

  /** The free disk space that a defragmentation leaves for the log. The log grows little during NOSPACE. */
  #spareBytes({ allocatedBytes }: SpaceSample): number {
    const { bytes } = this.#parts.member.storageChecks.quota;
    return Math.min(
      allocatedBytes,
      this.#isAlarmed && bytes > 0 ? diskReserveFor(bytes) / 8 : LOG_ROOM_BYTES,
    );
  }

  async #defragment(reason: string): Promise<void> {
    const { member, actions, sink, waits } = this.#parts;
    // A request may have come while the peers were asked.
    if (member.counters.defragmentsUnderWay > 0) return;
    const before = this.#sample();
    sink.log('info', 'defragmenting in the background', { ...databaseSizeFields(before), reason });
    const failure = await member.maintenance.defragmenter
      .tryInBackground(this.#spareBytes(before))
      .catch((error: Error) => error);
    // The backend may have been closed in the meantime, in which case this does not return.
    await waits.within(0);
    const now = member.clock.now();
    this.#failedAt = failure === undefined ? Number.NEGATIVE_INFINITY : now;
    if (failure !== undefined) {
      member.counters.failedDefragmentations++;
      return sink.log('warn', 'failed to defragment', {
        error: failure.message,
        'retry-in': durationText(this.#failureRestMs),
      });
    }
    const after = this.#sample();
    this.#space.noteCopied(before, after);
    const { allocatedBytes } = after;
    const { putBytes } = member.machine.store.counters;
    const untilMs = now + DEFRAGMENT_REST_MS;
    this.#rest = { untilMs, untilPutBytes: putBytes + WRITTEN_PER_COPIED_MIN * allocatedBytes };
    const sizes = `from ${bytesText(before.allocatedBytes)} to ${bytesText(allocatedBytes)}`;
    actions.record('defragment', `shrank the database ${sizes}, because ${reason}`);
  }
}
