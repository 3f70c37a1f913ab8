import { SEPARATE_RESPONSES_MAX } from './limits.ts';
import type { Watcher } from './watcher.ts';

/**
 * True if a cohort of such watchers lacks too many responses to get one for each revision. The watcher's pending events, which
 * reach to `batchEnd`, show which share of the revisions concerns it.
 */
export function isFarBehind(
  { next, pendingCount }: Watcher,
  cohortSize: number,
  batchEnd: number,
  store: { readonly revision: number },
): boolean {
  const share = Math.min(1, pendingCount / (batchEnd + 1 - next));
  return share * (store.revision + 1 - next) * cohortSize > SEPARATE_RESPONSES_MAX;
}
