/** Before a read the local state must be new enough, and the caller known. */

import type { ServerCall } from '../../../rpc/transport/index.ts';
import type { Credentials } from '../../../store/auth/index.ts';
import { identify } from './auth/credentials.ts';
import { type ReadContext, refuse } from './context.ts';
import { isTurnedAway } from './turning-away.ts';

/** Continues when the local state may be read and the caller is identified. */
export function whenReadable(
  context: ReadContext,
  call: ServerCall,
  serializable: boolean,
  next: (caller: Credentials | undefined) => void,
): void {
  if (serializable) return identify(context, call, next);
  if (isTurnedAway(context, call)) return;
  context.member.readBarrier((refusal) => {
    if (call.finished) return;
    if (refusal !== undefined) refuse(call, refusal);
    else identify(context, call, next);
  }, call);
}
