/** What a cluster knows about one of its revisions. */

import { EMPTY_BYTES } from '../../base/stdx/index.ts';
import { EtcdError, type Rpcs, rangeOfPrefix } from '../../clients/client/index.ts';
import { isCompacted, type KeyRange, type UndoClient } from './past.ts';
import { revisionFrom } from './plan.ts';

/** False if the revision is compacted. Rejects with an UndoError if it is in the future. */
export async function isStored(client: UndoClient, range: KeyRange, revision: number): Promise<boolean> {
  await revisionFrom(client, range, revision);
  try {
    await client.kv.range({ ...range, revision, countOnly: true });
    return true;
  } catch (error) {
    if (isCompacted(error)) return false;
    throw error;
  }
}

/**
 * About when the revision was written. Only a Quoin member knows that, for the revisions since its start that changed
 * a key which the user may read.
 */
export async function approximateTime(
  client: { readonly inspection: Pick<Rpcs['inspection'], 'history'> },
  revision: number,
): Promise<number | undefined> {
  const request = {
    ...rangeOfPrefix(EMPTY_BYTES),
    after: revision - 1,
    before: revision + 1,
    changesLimit: 1,
  };
  try {
    return (await client.inspection.history(request)).revisions[0]?.wallTimeMs || undefined;
  } catch (error) {
    // The time is only shown, so no undo fails for want of it.
    if (error instanceof EtcdError) return undefined;
    throw error;
  }
}
