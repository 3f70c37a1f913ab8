/** The leader's side of a batch of renewals. */
import type { Clock, Timer } from '../../../base/platform/index.ts';
import { type LeaseResponder, NOT_RENEWED } from '../../server/index.ts';
import { BATCH_REST_MS } from './limits.ts';

/** The request is a `LeaseRenewals`, and the response a `LeaseRenewalTtls`. */
export const RENEWALS_PATH = '/quoin/renewals';

/**
 * Renews at least one lease; one heartbeat round confirms all. A first renewal or an expired lease also waits for a log
 * entry, which must not hold up the other clients of the batch.
 */
export function renewBatch(
  clock: Clock,
  leases: LeaseResponder,
  ids: readonly bigint[],
  done: (ttls: readonly number[]) => void,
): void {
  const ttls = ids.map(() => NOT_RENEWED);
  let left = ids.length;
  let timer: Timer | undefined;
  const finish = (): void => {
    left = 0;
    timer?.cancel();
    done(ttls);
  };
  ids.forEach((id, i) => {
    leases.renewForPeer([id], (result) => {
      if (left === 0) return;
      ttls[i] = result?.[0] ?? NOT_RENEWED;
      if (--left === 0) finish();
      else timer ??= clock.setTimer(BATCH_REST_MS, finish);
    });
  });
}
