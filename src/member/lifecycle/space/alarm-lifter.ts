/**
 * Disarms NOSPACE when enough space is free again. Only a member knows its own quota, memory and disk, so each looks
 * after the alarm in its name. Without the autopilot it disarms only one that it has raised itself.
 */
import { bytesText } from '../../../base/platform/index.ts';
import { AlarmType } from '../../../rpc/wire/index.ts';
import type { AutomaticActions, Member } from '../../server/index.ts';
import { Backoff } from '../backoff.ts';
import type { CancellableWait } from '../start/cancellable-wait.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import { DISARM_PAUSE_MS_MAX, ROOM_SHARE, ROOM_WAIT_MS, SPACE_CHECK_MS } from './limits.ts';
import type { Claim, OwnAlarm } from './own-alarm.ts';

export interface AlarmLifterParts {
  readonly member: Member;
  readonly own: OwnAlarm;
  readonly diskMonitor: DiskMonitor | undefined;
  readonly waits: CancellableWait;
  readonly actions: AutomaticActions;
  readonly hasAutopilot: boolean;
}

export class AlarmLifter {
  readonly #parts: AlarmLifterParts;
  readonly #backoff: Backoff;
  /** Since when enough space has been free, and for which alarm. */
  #room: { readonly claim: Claim | undefined; readonly sinceMs: number } | undefined;

  constructor(parts: AlarmLifterParts) {
    this.#parts = parts;
    this.#backoff = new Backoff(parts.member.clock, SPACE_CHECK_MS, DISARM_PAUSE_MS_MAX);
  }

  /** Is called every few seconds while the member has a leader. */
  async check(): Promise<void> {
    const { member, own, hasAutopilot } = this.#parts;
    await this.#settleClaim();
    const memberId = this.#alarmedId();
    if (memberId === undefined || !this.#hasRoom()) {
      this.#room = undefined;
      return;
    }
    const { claim } = own;
    const now = member.clock.now();
    if (this.#room === undefined || this.#room.claim !== claim) this.#room = { claim, sinceMs: now };
    // The wait also lets a defragmentation free space for the log on a full disk.
    const waits = !hasAutopilot || claim?.shortage === 'disk';
    if (waits && now - this.#room.sinceMs < ROOM_WAIT_MS) return;
    // The client that has set the alarm, or whose request still does not fit, will probably try again.
    const mayReturn = claim === undefined || !this.#fits(claim.costBytes);
    if (mayReturn && !this.#backoff.isDue) return;
    if ((await this.#disarm(memberId)) && mayReturn) this.#backoff.note();
  }

  /** A claim whose proposal was lost must not cover an alarm that a client sets later. */
  async #settleClaim(): Promise<void> {
    const { member, own, waits } = this.#parts;
    const { claim, openProposals } = own;
    if (claim === undefined || member.storageChecks.isRaisingNoSpace) return;
    if (openProposals === 0 && member.machine.alarms.has(member.options.memberId, AlarmType.NOSPACE)) return;
    const isCurrent = await waits.succeeds(member.requestTimeoutMs, (done) => member.readBarrier(done));
    if (isCurrent && own.claim === claim) own.noteSettled();
  }

  /** The leader's autopilot also looks after the alarm of a removed member, which would otherwise stay for ever. */
  #alarmedId(): bigint | undefined {
    const { member, own, hasAutopilot } = this.#parts;
    const { alarms, cluster } = member.machine;
    const mayDisarm = (id: bigint): boolean =>
      id === member.options.memberId
        ? hasAutopilot || own.claim !== undefined
        : hasAutopilot && member.isLeader && cluster.isRemoved(id);
    return alarms.list(AlarmType.NOSPACE).find(({ memberId }) => mayDisarm(memberId))?.memberId;
  }

  #hasRoom(): boolean {
    const { member, own, diskMonitor } = this.#parts;
    const { quota, memory } = member.storageChecks;
    const isForDisk = own.claim?.shortage === 'disk';
    // The alarm may have been raised only because a peer was silent for a moment.
    if (isForDisk && diskMonitor?.isDispensable() === true) return true;
    if (!quota.isBelow(ROOM_SHARE) || !memory.isBelow(ROOM_SHARE)) return false;
    if (diskMonitor === undefined) return true;
    return isForDisk ? diskMonitor.missingBytes === 0 : !diskMonitor.isShortFor(0);
  }

  #fits(costBytes: number): boolean {
    const { member, diskMonitor } = this.#parts;
    return member.storageChecks.quota.hasRoomFor(costBytes) && diskMonitor?.isShortFor(costBytes) !== true;
  }

  async #disarm(memberId: bigint): Promise<boolean> {
    const { member, waits, actions } = this.#parts;
    const { quota } = member.storageChecks;
    const usedBytes = quota.measure();
    const request = new Promise<boolean>((resolve) => member.storageChecks.liftNoSpace(memberId, resolve));
    if ((await waits.within(member.requestTimeoutMs, request)) !== true) return false;
    const limit = quota.bytes < 0 ? 'there is no quota' : `the quota is ${bytesText(quota.bytes)}`;
    actions.record(
      'disarm-nospace',
      `disarmed the NOSPACE alarm of member ${memberId.toString(16)}, because ${bytesText(usedBytes)} are in use and ${limit}`,
    );
    return true;
  }
}
