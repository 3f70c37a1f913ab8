/** The changes of a key or a prefix: older pages on request, and new changes as they happen. */
import { createEffect, createMemo, createSignal } from 'solid-js';
import type { HistoryPage, RevisionRow, Scope } from '../../../src/admin/console/protocol.ts';
import { asCallError, type CallError, call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { load, onChanges } from '../shell/load.ts';

const ROWS_WANTED = 20;
export const BRIEF_ROWS = 12;
/** Beyond this, new changes push the oldest rows out. */
const ROWS_MAX = 120;
/** A search for older changes pauses after this time, so that a rare key does not keep a server busy. */
const SEARCH_MS_MAX = 3000;

export interface FeedOptions {
  readonly scope: Scope;
  readonly reveal: boolean;
  readonly isBrief: boolean;
  /** 0 for the newest changes, which are then followed. */
  readonly before: number;
}

/** A new object would replace the row's buttons, and so lose a press or the focus. A row's time is only an estimate. */
function keepingRows(shown: HistoryPage | undefined, loaded: HistoryPage): HistoryPage {
  const contentOf = (row: RevisionRow): string => JSON.stringify({ ...row, atMs: 0 });
  const known = new Map(shown?.revisions.map((row) => [contentOf(row), row]));
  return { ...loaded, revisions: loaded.revisions.map((row) => known.get(contentOf(row)) ?? row) };
}

export function historyFeed(options: () => FeedOptions, isPaused: () => boolean) {
  const [page, setPage] = createSignal<HistoryPage>();
  const [isSearching, setSearching] = createSignal(false);
  const [failure, setFailure] = createSignal<CallError>();
  const identity = createMemo(() => JSON.stringify(options()));
  const read = (before: number, after: number, signal?: AbortSignal) =>
    call(
      'history',
      { ...options().scope, reveal: options().reveal, isBrief: options().isBrief, before, after },
      signal,
    );
  const search = async (before: number, signal?: AbortSignal): Promise<HistoryPage> => {
    const began = performance.now();
    let found = await read(before, 0, signal);
    while (
      found.next > 0 &&
      found.revisions.length < (options().isBrief ? BRIEF_ROWS : ROWS_WANTED) &&
      performance.now() - began < SEARCH_MS_MAX
    ) {
      const older = await read(found.next, 0, signal);
      found = { ...older, revision: found.revision, revisions: [...found.revisions, ...older.revisions] };
    }
    return found;
  };
  // Each further page makes etcd read all of its history since, so there the user asks for it.
  const first = load(options, ({ before }, signal) =>
    cluster().usesRanges ? read(before, 0, signal) : search(before, signal),
  );
  createEffect(first.value, (loaded) => void setPage((shown) => loaded && keepingRows(shown, loaded)));
  onChanges(
    async (signal) => {
      const [shown, asked] = [page(), identity()];
      if (shown === undefined || options().before > 0 || isPaused()) return;
      if (cluster().compactRevision > shown.compactRevision && !cluster().usesRanges) return first.reload();
      const fresh = await read(0, Math.max(shown.revision, shown.revisions[0]?.revision ?? 0), signal);
      if (asked !== identity() || page() !== shown || isPaused()) return;
      // If more has happened than one page holds, the older rows would follow a gap.
      const all = fresh.next > 0 ? fresh.revisions : [...fresh.revisions, ...shown.revisions];
      const revisions = all.slice(0, Math.max(ROWS_MAX, shown.revisions.length));
      const next = revisions.length < all.length ? revisions.at(-1)!.revision : fresh.next || shown.next;
      setPage({ ...shown, revisions, next, revision: fresh.revision, timesSinceMs: fresh.timesSinceMs });
    },
    () => `${isPaused()} ${page() === undefined} ${cluster().compactRevision}`,
  );
  const older = async (): Promise<void> => {
    const [before, asked] = [page()!.next, identity()];
    setSearching(true);
    try {
      const { revisions, next, compactRevision } = await search(before);
      const shown = page();
      if (asked === identity() && shown?.next === before)
        setPage({ ...shown, next, compactRevision, revisions: [...shown.revisions, ...revisions] });
      setFailure(undefined);
    } catch (error) {
      setFailure(asCallError(error));
    } finally {
      setSearching(false);
    }
  };
  return { page, older, isSearching, failure: () => first.failure() ?? failure() };
}
