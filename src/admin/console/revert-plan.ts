/**
 * Plans to undo one revision alone, and finds what an undo leaves out. It finds the keys through History, so it reads no
 * others and needs no watch.
 */

import { decodeLossless, EMPTY_BYTES } from '../../base/stdx/index.ts';
import { type KeyRange, rangeOfPrefix } from '../../clients/client/index.ts';
import {
  CHECK_TIMEOUT_MS,
  findLeftOut,
  planRevertOf,
  type RevertPlan,
  type Revisions,
  revisionsText,
  storedPast,
  type UndoClient,
  type UndoOptions,
} from '../undo/index.ts';
import type { Context } from './context.ts';
import { ConsoleError } from './failure.ts';
import type { LeftOutPreview } from './protocol.ts';

/** The search for later deletions ends after this many pages, and the preview then says so. */
const LATER_PAGES_MAX = 20;
const LEFT_OUT_SHOWN = 5;

export async function planOneRevision(
  { inspector, options }: Context,
  rpc: UndoClient,
  scope: KeyRange,
  revision: number,
  undoOptions: UndoOptions,
): Promise<RevertPlan> {
  let page = await inspector.history({ ...scope, after: revision - 1, before: revision + 1 }, options);
  const [changed] = page.revisions;
  if (revision <= page.compactRevision) throw new ConsoleError('compacted', 'that revision is compacted');
  if (changed === undefined) throw new ConsoleError('other', 'that revision changed none of these keys');
  const { puts, deletes, changes, commonPrefix } = changed;
  const around = commonPrefix.length < scope.key.length ? scope : rangeOfPrefix(commonPrefix);
  const isListed = changes.length === puts + deletes;
  const ranges = isListed ? changes.map(({ key }) => ({ key, rangeEnd: EMPTY_BYTES })) : [around];
  const findDeleted = async (onDeleted: (key: Uint8Array) => void): Promise<boolean> => {
    let [before, isComplete] = [0, true];
    for (let pages = 0; pages < LATER_PAGES_MAX; pages++, before = page.next) {
      page = await inspector.history({ ...around, after: revision, before }, options);
      for (const later of page.revisions) {
        isComplete &&= later.deletes === 0 || later.changes.length === later.puts + later.deletes;
        for (const { key, current } of later.changes) if (current === undefined) onDeleted(key);
      }
      if (page.next === 0) return isComplete;
    }
    return false;
  };
  const mistake = { before: storedPast(rpc, revision - 1), after: storedPast(rpc, revision) };
  return planRevertOf(rpc, ranges, mistake, undoOptions, findDeleted);
}

export async function previewLeftOut(
  { inspector, options }: Context,
  scope: KeyRange,
  undone: Revisions,
): Promise<LeftOutPreview> {
  const signal = AbortSignal.any([
    AbortSignal.timeout(CHECK_TIMEOUT_MS),
    ...(options.signal ? [options.signal] : []),
  ]);
  const { revisions, changes, sameRename, ...facts } = await findLeftOut(inspector, scope, undone, {
    ...options,
    signal,
  });
  return {
    ...facts,
    revisions: revisionsText(revisions),
    onlyRevision: revisions.length === 1 ? revisions[0] : undefined,
    keys: changes.slice(0, LEFT_OUT_SHOWN).map(({ key }) => decodeLossless(key)),
    sameRename: revisionsText(sameRename),
  };
}
