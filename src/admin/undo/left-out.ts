/**
 * Finds what an undo leaves out of the changes that it takes back. A transaction can change keys on both sides of the
 * undo's range, and a long rename takes several transactions. Undoing only the new name of a key deletes it under both.
 */
import { compareBytes, decodeLatin1, EMPTY_BYTES, spanOfRange } from '../../base/stdx/index.ts';
import { type CallOptions, EtcdError, rangeOfPrefix } from '../../clients/client/index.ts';
import type { KeyChange, RevisionChanges } from '../../rpc/wire/index.ts';
import type { Inspector } from '../inspect/index.ts';
import { CHECKED_REVISIONS_MAX, LEFT_OUT_KEYS_MAX, RENAME_GAP_REVISIONS } from './limits.ts';
import type { KeyRange } from './past.ts';

/** It includes both ends. */
export interface Revisions {
  readonly first: number;
  readonly last: number;
}

export interface OutsideChange {
  readonly key: Uint8Array;
  readonly revision: number;
  readonly isDelete: boolean;
}

export interface LeftOut {
  /** The revisions that changed keys both inside and outside the range, oldest first. */
  readonly revisions: number[];
  /** The number of their changes outside the range, and of the deletions among those. */
  count: number;
  deletes: number;
  /** Those changes, as far as the history lists them. */
  readonly changes: OutsideChange[];
  /** Other revisions that renamed keys from and to the same prefixes as an undone one, oldest first. */
  readonly sameRename: number[];
  /** True if the user may not read all keys, so that the revisions may have changed further ones. */
  isRestricted: boolean;
  /** False if some of the history is compacted, too long or could not be read. */
  isComplete: boolean;
}

const ALL_KEYS = rangeOfPrefix(EMPTY_BYTES);
const SPANS_NAMED = 10;

type Read = (range: KeyRange, revisions: Revisions, changesLimit: number) => AsyncIterable<RevisionChanges>;

/**
 * The signal in `options` should end a long search. A failure of the cluster makes the result incomplete, because no undo
 * may fail for want of it.
 */
export async function findLeftOut(
  inspector: Pick<Inspector, 'history'>,
  range: KeyRange,
  undone: Revisions,
  options: CallOptions,
): Promise<LeftOut> {
  const found: LeftOut = {
    ...{ revisions: [], count: 0, deletes: 0, changes: [], sameRename: [] },
    ...{ isRestricted: false, isComplete: true },
  };
  const checked = { ...undone, last: Math.min(undone.last, undone.first + CHECKED_REVISIONS_MAX - 1) };
  found.isComplete = checked.last === undone.last;
  let newest = 0;
  const read: Read = async function* (within, { first, last }, changesLimit) {
    for (let before = last + 1; before > first;) {
      const page = await inspector.history({ ...within, after: first - 1, before, changesLimit }, options);
      newest = page.header?.revision ?? 0;
      found.isRestricted ||= page.restricted;
      // The deletions of the compacted revision itself may be gone too.
      found.isComplete &&= page.compactRevision < undone.first;
      yield* page.revisions;
      before = page.next;
    }
  };
  try {
    const renames = await findOutside(read, range, checked, found);
    if (renames.size > 0) found.sameRename.push(...(await findRenames(read, renames, undone, newest)));
  } catch (error) {
    if (!(error instanceof EtcdError) && !options.signal?.aborted) throw error;
    found.isComplete = false;
  }
  found.isComplete &&= !options.signal?.aborted;
  return found;
}

/** Adds the changes outside the range to `found`. Resolves with the renames that changed keys inside it. */
async function findOutside(
  read: Read,
  range: KeyRange,
  revisions: Revisions,
  found: LeftOut,
): Promise<Set<string>> {
  const inside = new Map<number, Pick<RevisionChanges, 'puts' | 'deletes'>>();
  for await (const { revision, puts, deletes } of read(range, revisions, 1))
    inside.set(revision, { puts, deletes });
  const renames = new Set<string>();
  if (inside.size === 0) return renames;
  const { start, end } = spanOfRange(range.key, range.rangeEnd);
  const isOutside = ({ key }: KeyChange): boolean =>
    compareBytes(key, start) < 0 || (end !== undefined && compareBytes(key, end) >= 0);
  const touched = { first: Math.min(...inside.keys()), last: Math.max(...inside.keys()) };
  for await (const whole of read(ALL_KEYS, touched, LEFT_OUT_KEYS_MAX)) {
    const { revision, puts, deletes, changes } = whole;
    const part = inside.get(revision);
    if (part === undefined) continue;
    const rename = renameOf(whole);
    if (rename !== undefined) renames.add(rename);
    const count = puts + deletes - part.puts - part.deletes;
    if (count === 0) continue;
    found.revisions.unshift(revision);
    found.count += count;
    found.deletes += deletes - part.deletes;
    const outside = changes.filter(isOutside);
    found.changes.unshift(...outside.map(({ key, current }) => ({ key, revision, isDelete: !current })));
    found.changes.splice(LEFT_OUT_KEYS_MAX);
  }
  return renames;
}

/** Searches both sides of the undone revisions for as long as the rename goes on. Other clients may write in between. */
async function findRenames(
  read: Read,
  renames: ReadonlySet<string>,
  undone: Revisions,
  newest: number,
): Promise<number[]> {
  const found: number[] = [];
  const search = async (first: number, last: number): Promise<boolean> => {
    const known = found.length;
    const window = { first: Math.max(first, 1), last: Math.min(last, newest) };
    for await (const changed of read(ALL_KEYS, window, LEFT_OUT_KEYS_MAX))
      if (renames.has(renameOf(changed) ?? '')) found.push(changed.revision);
    return found.length > known && found.length < CHECKED_REVISIONS_MAX;
  };
  for (let at = undone.first; await search(at - RENAME_GAP_REVISIONS, at - 1);) at -= RENAME_GAP_REVISIONS;
  for (let at = undone.last; await search(at + 1, at + RENAME_GAP_REVISIONS);) at += RENAME_GAP_REVISIONS;
  return found.sort((a, b) => a - b);
}

/** If a revision only replaced one prefix of its keys by another, the result is a text that identifies both. */
function renameOf({ puts, deletes, changes }: RevisionChanges): string | undefined {
  if (puts !== deletes || changes.length !== puts + deletes) return undefined;
  const namesOf = (isDelete: boolean): string[] =>
    changes.flatMap(({ key, current }) => (isDelete === !current ? decodeLatin1(key) : [])).sort();
  const written = namesOf(false);
  const prefixes = namesOf(true).map((from, at) => {
    const to = written[at]!;
    let shared = 0;
    while (shared < from.length && from.at(-1 - shared) === to.at(-1 - shared)) shared++;
    return JSON.stringify([from, to].map((name) => name.slice(0, name.length - shared)));
  });
  return new Set(prefixes).size === 1 ? prefixes[0] : undefined;
}

/** Joins ascending revisions that follow one another. */
export function spansOf(revisions: readonly number[]): Revisions[] {
  const spans: { first: number; last: number }[] = [];
  for (const revision of revisions) {
    const span = spans.at(-1);
    if (span?.last === revision - 1) span.last = revision;
    else spans.push({ first: revision, last: revision });
  }
  return spans;
}

/** The form that `undo --revision` takes. */
export function spanText({ first, last }: Revisions): string {
  return first === last ? `${first}` : `${first}-${last}`;
}

/** Such as `4, 7-9`. A long list is cut. */
export function revisionsText(revisions: readonly number[]): string {
  const spans = spansOf(revisions).map(spanText);
  return (
    spans.length > SPANS_NAMED ? [...spans.slice(0, SPANS_NAMED - 1), '...', spans.at(-1)] : spans
  ).join(', ');
}
