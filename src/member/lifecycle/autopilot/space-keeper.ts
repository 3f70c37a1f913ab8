/** Shrinks the database file when it is mostly free, and lifts NOSPACE when there is room again. It never compacts. */

import { bytesText, type LogSink, type Random } from '../../../base/platform/index.js';
import { AlarmType } from '../../../rpc/wire/index.js';
import type { Backend } from '../../../store/mvcc/index.js';
import type { AutomaticActions, Member } from '../../server/index.js';
import { Backoff } from '../backoff.js';
import { LOG_ROOM_BYTES } from '../limits.js';
import type { CancellableWait } from '../start/cancellable-wait.js';
import type { OwnReport } from '../start/member-report.js';
import type { PeerPoller } from '../start/peer-poller.js';
import {
  DEFRAGMENT_REST_MS,
  DISARM_PAUSE_MS_MAX,
  FREE_BYTES_MIN,
  FREE_SHARE_MIN,
  ROOM_SHARE,
  SPACE_CHECK_MS,
} from './limits.js';

export interface SpaceKeeperParts {
  readonly member: Member;
  readonly backend: Pick<Backend, 'size'> & { defragment(): Promise<boolean> };
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
  readonly report: OwnReport;
  readonly actions: AutomaticActions;
  readonly random: Random;
  readonly sink: LogSink;
  freeBytes(): Promise<number>;
}

export class SpaceKeeper {
  readonly #parts: SpaceKeeperParts;
  readonly #waits: CancellableWait;
  readonly #poller: PeerPoller;
  readonly #disarming: Backoff;
  #restsUntil = Number.NEGATIVE_INFINITY;

  constructor(parts: SpaceKeeperParts) {
    this.#parts = parts;
    this.#waits = parts.waits;
    this.#poller = parts.poller;
    this.#disarming = new Backoff(parts.member.clock, SPACE_CHECK_MS, DISARM_PAUSE_MS_MAX);
  }

  /** Runs until the member is closed. */
  async run(): Promise<void> {
    await Promise.all([this.#repeat(() => this.#liftAlarms()), this.#repeat(() => this.#shrink())]);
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
    const { member, backend, actions } = this.#parts;
    const { alarms, cluster } = member.machine;
    const alarm = alarms
      .list(AlarmType.NOSPACE)
      .find(
        ({ memberId }) =>
          memberId === member.options.memberId || (member.isLeader && cluster.isRemoved(memberId)),
      );
    if (alarm === undefined || !this.#disarming.isDue) return;
    const quotaBytes = member.guard.quota.bytes;
    const { inUseBytes } = backend.size();
    if (quotaBytes >= 0 && inUseBytes >= quotaBytes * ROOM_SHARE) return;
    if (!member.guard.memory.isBelow(ROOM_SHARE)) return;
    const request = new Promise<boolean>((resolve) => member.guard.liftNoSpace(alarm.memberId, resolve));
    if ((await this.#waits.within(member.requestTimeoutMs, request)) !== true) return;
    this.#disarming.note();
    const quota = quotaBytes < 0 ? 'there is no quota' : `the quota is ${bytesText(quotaBytes)}`;
    actions.record(
      'disarm-nospace',
      `lifted the NOSPACE alarm of member ${alarm.memberId.toString(16)}, because ${bytesText(inUseBytes)} are in use and ${quota}`,
    );
  }

  /** A member claims its turn before it asks the others, so of two that ask at once, at least one sees a claim. */
  async #shrink(): Promise<void> {
    const { member, backend, report } = this.#parts;
    const { store, cluster } = member.machine;
    if (member.clock.now() < this.#restsUntil || member.counters.defragmentsUnderWay > 0) return;
    if (store.finishedCompactRevision < store.compactedRevision) return;
    const { allocatedBytes, inUseBytes } = backend.size();
    if (allocatedBytes - inUseBytes <= Math.max(FREE_BYTES_MIN, allocatedBytes * FREE_SHARE_MIN)) return;
    if ((await this.#parts.freeBytes()) < inUseBytes + Math.min(inUseBytes, LOG_ROOM_BYTES)) {
      this.#restsUntil = member.clock.now() + DEFRAGMENT_REST_MS;
      return this.#parts.sink.log('warn', 'failed to defragment', {
        error: 'the volume has no room for a second copy of the data',
      });
    }
    report.claimsDefragmentation = true;
    try {
      const others = cluster.list().filter(({ id }) => id !== member.options.memberId);
      const responses = await this.#poller.ask(others.flatMap(({ peerUrls }) => peerUrls));
      if (![...responses.values()].some((response) => response.report?.isDefragmenting))
        await this.#defragment();
    } finally {
      report.claimsDefragmentation = false;
    }
  }

  async #defragment(): Promise<void> {
    const { member, backend, actions, sink } = this.#parts;
    const { clock, counters } = member;
    const began = clock.now();
    const before = bytesText(backend.size().allocatedBytes);
    counters.defragmentsUnderWay++;
    // A failure leaves the database as it was. There may be no room for the copy, or a snapshot has replaced it.
    const failure = await backend.defragment().then(
      () => undefined,
      (error: Error) => error,
    );
    counters.defragmentsUnderWay--;
    this.#restsUntil = clock.now() + DEFRAGMENT_REST_MS;
    if (failure !== undefined) return sink.log('warn', 'failed to defragment', { error: failure.message });
    counters.defragmentSeconds.observe((clock.now() - began) / 1000);
    // The backend may have been closed in the meantime, in which case this does not return.
    await this.#waits.within(0);
    const after = bytesText(backend.size().allocatedBytes);
    actions.record(
      'defragment',
      `shrank the database from ${before} to ${after}, because most of it was free`,
    );
  }
}
