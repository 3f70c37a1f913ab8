/** The only source of `too many requests`, so that each of these errors is counted with its reason. */
import type { RefusalReason, Refusals } from '../../base/platform/index.ts';
import { Reason, type Refusal } from '../../rpc/wire/index.ts';

/** Counts one refusal and returns its error. Without a leader another member may do better, and a timeout makes clients try one. */
export function overloaded(refusals: Refusals, reason: RefusalReason): Refusal {
  const refusal = reason === 'no-leader' ? Reason.TIMEOUT : Reason.TOO_MANY_REQUESTS;
  refusals.note(reason, 'refused a request', { error: refusal.message });
  return refusal;
}
