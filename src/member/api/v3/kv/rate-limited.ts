/** Puts the optional rate limits in front of the KV service. */
import { EMPTY_BYTES } from '../../../../base/stdx/index.ts';
import type { MethodHandler, ServerCall, StreamCall, UnaryHandler } from '../../../../rpc/transport/index.ts';
import {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  Reason,
  type TxnRequest,
} from '../../../../rpc/wire/index.ts';
import { type KeyRange, RateLimiter, type RateLimits } from '../../fairness/rate-limits.ts';
import { identify } from '../auth/credentials.ts';
import { type ReadContext, refuse, refuseMalformed, refuseOverloaded } from '../context.ts';
import { decodeTxn } from './kv.ts';

type KeysOf = (buf: Uint8Array, start: number, end: number) => readonly KeyRange[];

function keysOfTxn({ compare, success, failure }: TxnRequest): KeyRange[] {
  const ofOps = [...success, ...failure].flatMap((op): KeyRange | KeyRange[] =>
    op.requestTxn === undefined
      ? (op.requestRange ?? op.requestPut ?? op.requestDeleteRange ?? [])
      : keysOfTxn(op.requestTxn),
  );
  return [...compare, ...ofOps];
}

/** Returns the same methods, of which those that name keys are limited. */
export function rateLimited(
  context: ReadContext,
  methods: readonly [string, MethodHandler][],
  limits: RateLimits,
): readonly [string, MethodHandler][] {
  if (limits.users.size === 0 && limits.prefixes.length === 0) return methods;
  const limiter = new RateLimiter(context.member.clock, limits);
  const keysByMethod: Readonly<Record<string, KeysOf>> = {
    Range: (...bytes) => [RangeRequest.decode(...bytes)],
    RangeStream: (...bytes) => [RangeRequest.decode(...bytes)],
    Put: (...bytes) => [PutRequest.decode(...bytes)],
    DeleteRange: (...bytes) => [DeleteRangeRequest.decode(...bytes)],
    Txn: (...bytes) => keysOfTxn(decodeTxn(context, ...bytes) ?? { compare: [], success: [], failure: [] }),
  };
  return methods.map(([path, method]): [string, MethodHandler] => {
    const keysOf = keysByMethod[path.slice(path.lastIndexOf('/') + 1)];
    if (keysOf === undefined) return [path, method];
    const limit =
      (handle: UnaryHandler): UnaryHandler =>
      (call, ...bytes) => {
        try {
          whenAllowed(context, limiter, call, keysOf(...bytes), () => handle(call, ...bytes));
        } catch (error) {
          refuseMalformed(call, error);
        }
      };
    if (method.kind === 'unary') return [path, { kind: 'unary', handle: limit(method.handle) }];
    const handle = (call: StreamCall): void => {
      method.handle(call);
      const { onMessage } = call;
      call.onMessage = (...bytes) => {
        call.onMessage = undefined;
        limit(() => onMessage?.(...bytes))(call, ...bytes);
      };
    };
    return [path, { kind: 'stream', handle }];
  });
}

function whenAllowed(
  context: ReadContext,
  limiter: RateLimiter,
  call: ServerCall,
  ranges: readonly KeyRange[],
  next: () => void,
): void {
  identify(context, call, (caller) => {
    const { auth } = context.machine;
    // A caller must not use up the limit of keys that it has no access to.
    const isAllowed = ({ key, rangeEnd = EMPTY_BYTES }: KeyRange): boolean =>
      (['read', 'write'] as const).some((access) => auth.check(caller, access, key, rangeEnd) === undefined);
    const waitMs = limiter.admit(caller?.user, auth.enabled ? ranges.filter(isAllowed) : ranges);
    if (waitMs === 0) return next();
    const { shares } = context.traffic;
    const share = shares.of(call, caller?.user);
    if (waitMs === undefined) {
      shares.noteRefused(share);
      return refuseOverloaded(context, call, 'rate-limit');
    }
    shares.noteDelayed(share);
    context.member.clock.setTimer(waitMs, () => {
      if (context.member.isStopped) refuse(call, Reason.STOPPED);
      else if (!call.finished) next();
    });
  });
}
