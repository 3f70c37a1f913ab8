/** The test of the storage quota, before anything else is asked of a request that adds to the store. */

import type { ServerCall } from '../../../transport/index.js';
import { Reason } from '../../../wire/index.js';
import { type ApiContext, refuse } from '../context.js';

/**
 * Checks the request's room. If it does not fit, the call is refused once the alarm is raised, so that a caller that
 * asks for alarms then sees it.
 */
export function withinQuota(context: ApiContext, call: ServerCall, costBytes: number): boolean {
  if (context.member.guard.quota.hasRoomFor(costBytes)) return true;
  refuseForSpace(context, call);
  return false;
}

function refuseForSpace(context: ApiContext, call: ServerCall): void {
  context.member.guard.raiseNoSpace(() => {
    if (!call.finished) refuse(call, Reason.NO_SPACE);
  });
}
