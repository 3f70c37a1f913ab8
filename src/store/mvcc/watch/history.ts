/**
 * The multi-version store as watchers see it: its revision, its past, a key's value before a change, and its commits.
 */
import type { Store } from '../store.ts';

export type WatchHistory = Pick<
  Store,
  'revision' | 'compactedRevision' | 'scanRevisions' | 'previous' | 'load' | 'listenToCommits'
>;
