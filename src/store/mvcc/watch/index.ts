/**
 * Delivers the store's changes to watchers, in revision order and with bounded memory.
 *
 * Start with `watchable-store.ts`. `event-log.ts` holds the newest events for all watchers, `watcher-index.ts` finds
 * the watchers of a key, and `catch-up.ts` serves watchers that have fallen behind.
 */
export type { EventPieces } from './event-pieces.ts';
export { EVENT_DELETE, EVENT_PUT } from './event-segment.ts';
export type { WatchHistory } from './history.ts';
export type { WatchableStoreOptions } from './watchable-store.ts';
export { WatchableStore } from './watchable-store.ts';
export type { LongEvents, Watcher, WatchReader, WatchSink, WatchSpec } from './watcher.ts';
export { bytesOfWatcher } from './watcher.ts';
