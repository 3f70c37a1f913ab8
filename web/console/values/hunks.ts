/** Where two sequences differ. */
import { diffArrays } from 'diff';

const DIFF_MS_MAX = 200;

/** The items `from` to `to` of the old sequence are replaced by `items`. */
export interface Hunk {
  readonly from: number;
  readonly to: number;
  readonly items: readonly string[];
}

/** The lengths of the equal beginning and the equal end, which do not overlap. */
export function equalEnds(a: ArrayLike<string>, b: ArrayLike<string>): [head: number, tail: number] {
  const shorter = Math.min(a.length, b.length);
  let [head, tail] = [0, 0];
  while (head < shorter && a[head] === b[head]) head++;
  while (head + tail < shorter && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail++;
  return [head, tail];
}

/** If the comparison takes too long, everything between the equal ends is one hunk. */
export function hunksOf(before: readonly string[], after: readonly string[], msMax = DIFF_MS_MAX): Hunk[] {
  const [head, tail] = equalEnds(before, after);
  const [old, fresh] = [before.slice(head, before.length - tail), after.slice(head, after.length - tail)];
  if (old.length + fresh.length === 0) return [];
  const parts = old.length > 0 && fresh.length > 0 ? diffArrays(old, fresh, { timeout: msMax }) : undefined;
  if (parts === undefined) return [{ from: head, to: head + old.length, items: fresh }];
  const hunks: Hunk[] = [];
  let at = head;
  for (const { value, added, removed } of parts) {
    const open = hunks.at(-1)?.to === at && (added || removed) ? hunks.pop() : undefined;
    const [from, items] = [open?.from ?? at, open?.items ?? []];
    if (!added) at += value.length;
    if (added || removed) hunks.push({ from, to: at, items: added ? items.concat(value) : items });
  }
  return hunks;
}

/** `hunks` are in order, and do not overlap. */
export function withHunks(before: readonly string[], hunks: readonly Hunk[]): string[] {
  const parts = hunks.flatMap(({ from, items }, at) => [before.slice(hunks[at - 1]?.to ?? 0, from), items]);
  return [...parts, before.slice(hunks.at(-1)?.to ?? 0)].flat();
}
