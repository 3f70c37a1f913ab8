/** Asks the cluster for its ID and its current revision. Only a linearizable read tells a restore from a member that lags. */
import { MalformedError } from '../../../../base/stdx/index.ts';
import type { Metadata } from '../../../../rpc/transport/index.ts';
import { RangeRequest, RangeResponse } from '../../../../rpc/wire/index.ts';
import { type Position, probeOf } from '../../../client/index.ts';
import { UnaryForward } from '../calls/unary-forward.ts';
import { RETRY_MS_MAX } from '../limits.ts';
import type { GiveUp, Upstream } from '../upstream.ts';

/** Keeps asking while the cluster is unavailable. Calls `done`, never at once, and without a position if the read is refused. */
export function probeHistory(
  upstream: Upstream,
  metadata: Metadata,
  key: Uint8Array,
  done: (position: Position | undefined) => void,
): GiveUp {
  let pending: { cancel(): void };
  const ask = (): void => {
    pending = new UnaryForward(upstream, {
      path: '/etcdserverpb.KV/Range',
      isRepeatable: true,
      isOpenEnded: false,
      isForLeader: undefined,
      request: RangeRequest.toBytes(RangeRequest.create(probeOf(key))),
      metadata,
      onResponse: (message, start, end) => done(positionOf(message, start, end)),
      onFailure: (outcome) => {
        if (upstream.mayRetry(outcome, true, undefined)) pending = upstream.clock.setTimer(RETRY_MS_MAX, ask);
        else done(undefined);
      },
    });
  };
  pending = upstream.clock.setTimer(0, ask);
  return () => pending.cancel();
}

function positionOf(message: Uint8Array, start: number, end: number): Position | undefined {
  try {
    return RangeResponse.decode(message, start, end).header;
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  }
}
