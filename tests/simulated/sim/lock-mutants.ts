/** Faults of the lock and election services that only clients who give up and retry can meet. */
import type { ClusterMutant } from './cluster-mutants.js';

function mutant(name: string, file: string, find: string, replace: string): ClusterMutant {
  const patches = [{ file: `member/api/v3/concurrency/${file}`, find, replace }];
  return { name: `locks: ${name}`, patches, clients: { impatient: true, light: true } };
}

export const LOCK_MUTANTS: readonly ClusterMutant[] = [
  mutant('a clean-up deletes the first key of the queue', 'candidacy', 'if (isLeaseNew)', 'if (true)'),
  mutant(
    'a waiter does not notice that its key is gone',
    'candidacy',
    'done(firstFound(response, 1)?.createRevision === this.createRevision,',
    'done(true,',
  ),
  mutant(
    'a retry that finds its key does not wait',
    'candidacy',
    'const isFirst = ',
    'const isFirst = found !== undefined || ',
  ),
  mutant('a late Unlock deletes a newer key', 'lock', 'compare: [isKnown]', 'compare: []'),
  mutant(
    'an Unlock is repeated for a newer key after its client has left',
    'lock',
    'else if (!call.finished)',
    'else if (call.finished) kv.cleanUp(deletion); else',
  ),
  mutant(
    'a late Resign deletes a newer key',
    'election',
    'compare: [createRevisionIs(key, rev)], success: [deleteOp',
    'compare: [], success: [deleteOp',
  ),
];
