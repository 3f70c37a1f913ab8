/** Faults of the lock and election services that only clients who give up and retry can meet. */
import type { ClusterMutant } from './cluster-mutants.ts';

function mutant(name: string, file: string, find: string, replace: string): ClusterMutant {
  const patches = [{ file: file.includes('/') ? file : `member/api/v3/concurrency/${file}`, find, replace }];
  return { name: `locks: ${name}`, patches, clients: { impatient: true, light: true } };
}

const scripted = (...words: Parameters<typeof mutant>): ClusterMutant => ({
  ...mutant(...words),
  scenarios: 'locks',
});

export const LOCK_MUTANTS: readonly ClusterMutant[] = [
  mutant('a clean-up deletes the first key of the queue', 'candidacy', 'if (isLeaseNew)', 'if (true)'),
  scripted(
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
  mutant('a caller that gave up keeps the first key', 'candidacy', 'if (isFirst && isCreator)', 'if (false)'),
  mutant(
    'the leader deletes a key that a recipe has found',
    'store/state-machine/state-machine',
    'this.foundKeys.note(txn);',
    '',
  ),
  scripted(
    'the leader overlooks a recipe that it has not applied yet',
    'member/server/abandoned-locks',
    'this.#noteUnapplied();',
    '',
  ),
  scripted('a late Unlock deletes a newer key', 'lock', 'compare: [isKnown]', 'compare: []'),
  scripted(
    'an Unlock is repeated for a newer key after its client has left',
    'lock',
    'else if (!call.finished)',
    'else if (call.finished) kv.cleanUp(deletion); else',
  ),
  scripted(
    'a late Resign deletes a newer key',
    'election',
    'compare: [createRevisionIs(key, rev)], success: [deleteOp',
    'compare: [], success: [deleteOp',
  ),
];
