/**
 * Looks after a member's space, so that a full store recovers without an operator: it defragments the database, keeps
 * the disk from filling, and disarms NOSPACE when enough space is free again. It never compacts.
 */
import type { Random } from '../../../base/platform/index.ts';
import type { Shortage, SpaceJudge } from '../../server/index.ts';
import type { Closing } from '../closing.ts';
import type { MemberFiles } from '../ports.ts';
import type { PeerPoller } from '../start/peer-poller.ts';
import { AlarmLifter } from './alarm-lifter.ts';
import { DiskMonitor, type DiskMonitorParts } from './disk-monitor.ts';
import { SPACE_CHECK_MS } from './limits.ts';
import { OwnAlarm } from './own-alarm.ts';
import { Shrinker, type ShrinkerParts } from './shrinker.ts';

export interface SpaceKeeperParts
  extends Omit<ShrinkerParts, 'poller' | 'backend'>,
    Pick<DiskMonitorParts, 'backend' | 'follow' | 'incarnation'> {
  readonly files: MemberFiles;
  readonly closing: Closing;
  readonly random: Random;
  readonly autoDefragment: boolean;
  newPoller(): PeerPoller;
}

export class SpaceKeeper implements SpaceJudge {
  readonly #parts: SpaceKeeperParts;
  readonly #own: OwnAlarm;
  readonly #diskMonitor: DiskMonitor | undefined;
  readonly #lifter: AlarmLifter;
  readonly #shrinker: Shrinker | undefined;
  #isLifting = false;

  constructor(parts: SpaceKeeperParts) {
    const { disk, folders, volume } = parts.files;
    this.#parts = parts;
    this.#own = new OwnAlarm({ ...parts, disk, memberDir: folders.memberDir });
    this.#diskMonitor = volume && new DiskMonitor({ ...parts, volume, poller: parts.newPoller() });
    this.#lifter = new AlarmLifter({ ...parts, own: this.#own, diskMonitor: this.#diskMonitor });
    if (parts.autoDefragment) this.#shrinker = new Shrinker({ ...parts, poller: parts.newPoller() });
  }

  /** Call this before the member starts. The checks then run until it is closed. */
  async start(foundNames: readonly string[]): Promise<void> {
    const { member, report, closing, follow } = this.#parts;
    const [diskMonitor, shrinker] = [this.#diskMonitor, this.#shrinker];
    await this.#own.load(foundNames);
    closing.add(() => this.#own.saved);
    member.storageChecks.judge = this;
    report.disk = diskMonitor && (() => (member.isStopped ? {} : diskMonitor.report()));
    this.#keepLifting();
    if (shrinker === undefined) return;
    follow(this.#repeat(() => shrinker.check()));
  }

  expectsRoomFor(costBytes: number): boolean {
    return this.#shrinker?.expectsRoomFor(costBytes) === true;
  }

  lacksDiskFor(costBytes: number): boolean {
    return this.#diskMonitor?.isShortFor(costBytes) === true;
  }

  get missingDiskBytes(): number {
    if (this.#diskMonitor === undefined) return 0;
    const { missingBytes, isBeyondQuota } = this.#diskMonitor;
    return isBeyondQuota || this.#own.claim?.shortage === 'disk' ? missingBytes : 0;
  }

  noteAdmitted(costBytes: number): void {
    this.#diskMonitor?.noteAdmitted(costBytes);
  }

  noteCommitted(): void {
    this.#diskMonitor?.noteCommitted();
  }

  noteRaising(shortage: Shortage, costBytes: number): Promise<void> {
    const saved = this.#own.noteRaising(shortage, costBytes);
    this.#keepLifting();
    return saved;
  }

  /** Without the autopilot there is nothing to check until the member has raised an alarm. */
  #keepLifting(): void {
    const { hasAutopilot, follow } = this.#parts;
    if (this.#isLifting || !(hasAutopilot || this.#own.claim !== undefined)) return;
    this.#isLifting = true;
    follow(this.#repeat(() => this.#lifter.check()));
  }

  async #repeat(check: () => Promise<void>): Promise<void> {
    const { member, random, waits } = this.#parts;
    for (;;) {
      // Random intervals keep the members from claiming their turn at the same moment again and again.
      await waits.within(SPACE_CHECK_MS * (0.5 + random.float()));
      if (member.isReady && member.hasLeader) await check();
    }
  }
}
