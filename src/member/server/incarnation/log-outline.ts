/** A summary of a member's applied log, by which another process can tell whether it holds a certain entry. */
import type { RaftNode } from '../../../raft/index.ts';
import { OUTLINE_TERMS_MAX } from '../limits.ts';

export interface LogPoint {
  readonly index: number;
  readonly term: number;
}

export interface LogOutline {
  readonly applied: number;
  /** The first known entry of each of the latest terms, newest first. */
  readonly terms: readonly LogPoint[];
}

export function outlineOf(node: Pick<RaftNode, 'appliedIndex' | 'firstIndex' | 'termAt'>): LogOutline {
  const applied = node.appliedIndex;
  const first = node.firstIndex - 1;
  const terms: LogPoint[] = [];
  for (let last = applied; last >= first && terms.length < OUTLINE_TERMS_MAX;) {
    const term = node.termAt(last)!;
    let [low, high] = [first, last];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (node.termAt(middle) === term) high = middle;
      else low = middle + 1;
    }
    terms.push({ index: low, term });
    last = low - 1;
  }
  return { applied, terms };
}

/**
 * Compares a committed entry with a log of the same cluster incarnation. Where that log is compacted, only the order of
 * terms can be checked, and the rest follows from Raft's leader completeness.
 */
export function compareWithOutline(
  { applied, terms }: LogOutline,
  { index, term }: LogPoint,
): 'holds' | 'behind' | 'contradicts' {
  if (terms.length === 0) return 'behind';
  if (index > applied) return terms[0]!.term > term ? 'contradicts' : 'behind';
  const covering = terms.find((start) => start.index <= index);
  const isSame = covering === undefined ? term <= terms.at(-1)!.term : term === covering.term;
  return isSame ? 'holds' : 'contradicts';
}

export function isLogOutline(value: unknown): value is LogOutline {
  const { applied, terms } = (value ?? {}) as Partial<LogOutline>;
  const isPoint = (point: Partial<LogPoint> | null): boolean =>
    Number.isSafeInteger(point?.index) && Number.isSafeInteger(point?.term);
  return Number.isSafeInteger(applied) && Array.isArray(terms) && terms.every(isPoint);
}
