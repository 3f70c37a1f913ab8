/**
 * A request is refused when it is applied if a user or a role has changed since its caller was checked. etcd's client
 * repeats it only if it has a password. So the member repeats it for a caller with a certificate.
 */
import type { Piece } from '../../base/stdx/index.ts';
import { Reason, type RequestKind, refusalFrom } from '../../rpc/wire/index.ts';
import type { Credentials } from '../../store/auth/index.ts';
import type { Waiter } from './waiter.ts';

interface Proposer {
  propose(
    kind: RequestKind,
    body: Uint8Array,
    start: number,
    end: number,
    waiter: Waiter,
    caller: Credentials,
  ): void;
}

/** Returns a waiter that stands in for that of the request. */
export function renewedWaiter(member: Proposer, ...request: Parameters<Proposer['propose']>): Waiter {
  const [, , , , waiter, caller] = request;
  const { revision } = caller;
  const { call, staleAt, arrivedAt, timeoutMs, deadlineAt, mayLeaveUnseen } = waiter;
  return {
    call,
    staleAt,
    arrivedAt,
    timeoutMs,
    deadlineAt,
    mayLeaveUnseen,
    get finished() {
      return waiter.finished === true;
    },
    enter: (phase, detail) => waiter.enter?.(phase, detail),
    reply: (message, start, end) => waiter.reply(message, start, end),
    ...(waiter.replyPieces && { replyPieces: (pieces: readonly Piece[]) => waiter.replyPieces!(pieces) }),
    finish(code, message) {
      const isRenewed = refusalFrom(code, message) === Reason.AUTH_OLD_REVISION && caller.revision > revision;
      if (isRenewed) member.propose(...request);
      else waiter.finish(code, message);
    },
  };
}
