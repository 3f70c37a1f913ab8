/** Lets a call wait for a record that is not cached, or sends it to another member if the disk hangs. */
import type { ServerCall } from '../../../rpc/transport/index.ts';
import { Reason, type Refusal } from '../../../rpc/wire/index.ts';
import { afterLoad, isHung, whenHung } from '../../server/index.ts';
import type { Waiting } from '../fairness/fair-queue.ts';
import type { Share } from '../fairness/shares.ts';
import { type ReadContext, refuse } from './context.ts';
import { HUNG_DISK_DELAY_MS_MAX, REFUSAL_DELAY_SHARE } from './limits.ts';
import { isGoClient } from './turning-away.ts';

/** False for a standby and for the only voter, whose clients have nowhere else to go. */
export function mayRefuseForDisk({ member, machine }: ReadContext): boolean {
  return member.turningAway !== undefined && (member.isLearner || machine.confState.voters.length > 1);
}

export function hungDiskRefusal({ traffic }: ReadContext): Refusal {
  traffic.refusals.note('stalled-disk', 'sent a client to another member');
  return Reason.DISK_STALLED;
}

/** The disks of all members may hang together, and etcd's Go client would use up its attempts within two seconds. */
export function refuseForHungDisk(context: ReadContext, call: ServerCall): void {
  const refusal = hungDiskRefusal(context);
  if (!isGoClient(call)) return refuse(call, refusal);
  const delayMs = Math.ceil(Math.min(HUNG_DISK_DELAY_MS_MAX, call.timeoutMs * REFUSAL_DELAY_SHARE));
  context.member.clock.setTimer(delayMs, () => refuse(call, refusal));
}

/** True if a call that needs a load should fail instead. */
export function refusesLoads(context: ReadContext): boolean {
  return isHung(context.machine.store) && mayRefuseForDisk(context);
}

/** Calls `next` once, when the load has ended or the disk hangs. */
export function awaitLoad(context: ReadContext, loading: Promise<void>, next: () => void): void {
  const { member, machine } = context;
  let isOver = false;
  const wake = (): void => {
    if (isOver) return;
    isOver = true;
    next();
  };
  afterLoad(member.clock, loading, wake);
  if (mayRefuseForDisk(context))
    whenHung(member.clock, machine.store, loading, () => member.clock.defer(wake));
}

/** `waiting.run` must repeat the read. Nothing of the call may have been proposed. */
export function waitForDisk(
  context: ReadContext,
  share: Share,
  waiting: Waiting,
  loading: Promise<void>,
): void {
  const { member, traffic } = context;
  if (refusesLoads(context)) return refuseForHungDisk(context, waiting.call);
  // Background work competes for the disk, and the latency of writes does not show that.
  member.maintenance?.pacing.noteDelay();
  const run = (): void => {
    // The backend of a stopped member may be closed.
    if (member.isStopped === true || member.hasFailed) refuse(waiting.call, Reason.STOPPED);
    else waiting.run();
  };
  traffic.coldCalls.wait(share, { ...waiting, run }, (wake) => awaitLoad(context, loading, wake));
}
