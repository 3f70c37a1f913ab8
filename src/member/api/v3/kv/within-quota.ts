/** The check of the storage quota, the memory and the disk, which comes first for a request that adds to the store. */

import type { ServerCall } from '../../../../rpc/transport/index.ts';
import { Reason } from '../../../../rpc/wire/index.ts';
import { type ApiContext, refuse } from '../context.ts';

/**
 * Returns whether the request fits. If not, the call fails after the alarm is raised, so that the caller then sees the
 * alarm.
 */
export function withinQuota(context: ApiContext, call: ServerCall, costBytes: number): boolean {
  if (context.member.storageChecks.hasRoomFor(costBytes)) return true;
  refuseForSpace(context, call, costBytes);
  return false;
}

function refuseForSpace(context: ApiContext, call: ServerCall, costBytes: number): void {
  context.member.storageChecks.raiseNoSpace(() => {
    if (!call.finished) refuse(call, Reason.NO_SPACE);
  }, costBytes);
}
