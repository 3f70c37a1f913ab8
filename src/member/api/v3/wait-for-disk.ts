/** Lets a call wait for a record that is not cached, or sends it to another member if the disk hangs. */
import { must } from '../../../base/stdx/index.ts';
import type { ServerCall } from '../../../rpc/transport/index.ts';
import { Reason } from '../../../rpc/wire/index.ts';
import { afterLoad, isHung, type Refused, whenHung } from '../../server/index.ts';
import type { Waiting } from '../fairness/fair-queue.ts';
import type { Share } from '../fairness/shares.ts';
import { type ReadContext, refuse } from './context.ts';

/** False for a standby and for the only voter, whose clients have nowhere else to go. */
function mayRefuseForDisk({ member, machine }: ReadContext): boolean {
  return member.turningAway !== undefined && (member.isLearner || machine.confState.voters.length > 1);
}

/** Counts and returns the refusal of a call whose load hangs. Returns undefined if the call goes on waiting. */
export function hungLoadRefusal(
  context: ReadContext,
  call: ServerCall,
  kind: 'watch' | 'other',
): Refused | undefined {
  const refused = mayRefuseForDisk(context)
    ? context.member.turningAway?.judge(call, kind, 'loading')
    : undefined;
  if (refused !== undefined) context.traffic.refusals.note('stalled-disk', 'sent a client to another member');
  return refused;
}

/** Requires {@link refusesLoads}. */
export function refuseForHungDisk(context: ReadContext, call: ServerCall): void {
  const { refusal, delayMs } = must(
    hungLoadRefusal(context, call, 'other'),
    'only a watch waits for a hung load',
  );
  if (delayMs === 0) refuse(call, refusal);
  else context.member.clock.setTimer(delayMs, () => refuse(call, refusal));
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
