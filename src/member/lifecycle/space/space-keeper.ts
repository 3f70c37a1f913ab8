/** Shrinks the database file when it has space that writes do not use, and lifts NOSPACE when there is room again. It never compacts. */

import {
  bytesText,
  databaseSizeFields,
  durationText,
  type LogSink,
  type Random,
} from '../../../base/platform/index.js';
import { AlarmType } from '../../../rpc/wire/index.js';
import type { Backend } from '../../../store/mvcc/index.js';
import type { AutomaticActions, Member } from '../../server/index.js';
import { Backoff } from '../backoff.js';
import { LOG_ROOM_BYTES } from '../limits.js';
import type { CancellableWait } from '../start/cancellable-wait.js';
import type { OwnReport } from '../start/member-report.js';
import type { PeerPoller } from '../start/peer-poller.js';
import { FreeSpace, type SpaceSample } from './free-space.js';
import {
  AUTOPILOT_FREE_BYTES_MIN,
  DEFRAGMENT_REST_MS,
  DISARM_PAUSE_MS_MAX,
  FREE_BYTES_MIN,
  ROOM_SHARE,
  SPACE_CHECK_MS,
  WRITTEN_PER_COPIED_MIN,
} from './limits.js';

export interface SpaceKeeperParts {
  readonly member: Member;
  readonly backend: Pick<Backend, 'size'>;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
  readonly report: OwnReport;
  readonly actions: AutomaticActions;
  readonly random: Random;
  readonly sink: LogSink;
  /** Only the autopilot lifts alarms. */
  readonly hasAutopilot: boolean;
  readonly autoDefragment: boolean;
}

export class SpaceKeeper {
  readonly #parts: SpaceKeeperParts;
  readonly #waits: CancellableWait;
  readonly #poller: PeerPoller;
  readonly #disarming: Backoff;
  readonly #space: FreeSpace;
  /** The next attempt waits for this time, or until so many bytes have been put. */
  #rest = { untilMs: Number.NEGATIVE_INFINITY, untilPutBytes: 0 };

  constructor(parts: SpaceKeeperParts) {
    this.#parts = parts;
    this.#waits = parts.waits;
    this.#poller = parts.poller;
    this.#disarming = new Backoff(parts.member.clock, SPACE_CHECK_MS, DISARM_PAUSE_MS_MAX);
    this.#space = new FreeSpace(parts.hasAutopilot ? AUTOPILOT_FREE_BYTES_MIN : FREE_BYTES_MIN);
  }

  /** Runs until the member is closed. */
  async run(): Promise<void> {
    const { hasAutopilot, autoDefragment } = this.#parts;
    await Promise.all([
      hasAutopilot && this.#repeat(() => this.#liftAlarms()),
      autoDefragment && this.#repeat(() => this.#shrink()),
    ]);
  }

  async #repeat(check: () => Promise<void>): Promise<void> {
    const { member, random } = this.#parts;
    for (;;) {
      // Random intervals keep the members from claiming their turn at the same moment again and again.
      await this.#waits.within(SPACE_CHECK_MS * (0.5 + random.float()));
      if (member.isReady && member.hasLeader) await check();
    }
  }

  /** Only a member knows its own quota, size and memory. An alarm of a removed member would otherwise stay for ever. */
  async #liftAlarms(): Promise<void> {
    const { member, actions } = this.#parts;
    const { alarms, cluster } = member.machine;
    const alarm = alarms
      .list(AlarmType.NOSPACE)
      .find(
        ({ memberId }) =>
          memberId === member.options.memberId || (member.isLeader && cluster.isRemoved(memberId)),
      );
    if (alarm === undefined || !this.#disarming.isDue) return;
    const { quota, memory } = member.storageChecks;
    if (!quota.isBelow(ROOM_SHARE) || !memory.isBelow(ROOM_SHARE)) return;
    const usedBytes = quota.measure();
    const request = new Promise<boolean>((resolve) =>
      member.storageChecks.liftNoSpace(alarm.memberId, resolve),
    );
    if ((await this.#waits.within(member.requestTimeoutMs, request)) !== true) return;
    this.#disarming.note();
    const limit = quota.bytes < 0 ? 'there is no quota' : `the quota is ${bytesText(quota.bytes)}`;
    actions.record(
      'disarm-nospace',
      `lifted the NOSPACE alarm of member ${alarm.memberId.toString(16)}, because ${bytesText(usedBytes)} are in use and ${limit}`,
    );
  }

  /** A member claims its turn before it asks the others, so of two that ask at once, at least one sees a claim. */
  async #shrink(): Promise<void> {
    const { member, report } = this.#parts;
    const { store, cluster } = member.machine;
    this.#space.note(this.#sample());
    const reason = this.#reasonToCopy();
    if (reason === undefined || member.counters.defragmentsUnderWay > 0) return;
    if (store.finishedCompactRevision < store.compactedRevision) return;
    report.claimsDefragmentation = true;
    try {
      const others = cluster.list().filter(({ id }) => id !== member.options.memberId);
      const responses = await this.#poller.ask(others.flatMap(({ peerUrls }) => peerUrls));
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
  #reasonToCopy(): string | undefined {
    const { clock, machine, storageChecks } = this.#parts.member;
    const { untilMs, untilPutBytes } = this.#rest;
    const isResting = clock.now() < untilMs && machine.store.counters.putBytes < untilPutBytes;
    if (isResting && untilPutBytes === Number.POSITIVE_INFINITY) return undefined;
    if (this.#space.hasLoosePages(storageChecks.quota.bytes)) return 'many of its pages were mostly empty';
    return isResting ? undefined : this.#space.reason;
  }

  async #defragment(reason: string): Promise<void> {
    const { member, actions, sink } = this.#parts;
    // A request may have come while the peers were asked.
    if (member.counters.defragmentsUnderWay > 0) return;
    const before = this.#sample();
    sink.log('info', 'defragmenting in the background', { ...databaseSizeFields(before), reason });
    const failure = await member.maintenance.defragmenter
      .tryInBackground(Math.min(before.allocatedBytes, LOG_ROOM_BYTES))
      .catch((error: Error) => error);
    // The backend may have been closed in the meantime, in which case this does not return.
    await this.#waits.within(0);
    const untilMs = member.clock.now() + DEFRAGMENT_REST_MS;
    if (failure !== undefined) {
      this.#rest = { untilMs, untilPutBytes: Number.POSITIVE_INFINITY };
      member.counters.failedDefragmentations++;
      return sink.log('warn', 'failed to defragment', {
        error: failure.message,
        'retry-in': durationText(DEFRAGMENT_REST_MS),
      });
    }
    const after = this.#sample();
    this.#space.noteCopied(before, after);
    const { allocatedBytes } = after;
    const { putBytes } = member.machine.store.counters;
    this.#rest = { untilMs, untilPutBytes: putBytes + WRITTEN_PER_COPIED_MIN * allocatedBytes };
    const sizes = `from ${bytesText(before.allocatedBytes)} to ${bytesText(allocatedBytes)}`;
    actions.record('defragment', `shrank the database ${sizes}, because ${reason}`);
  }
}
