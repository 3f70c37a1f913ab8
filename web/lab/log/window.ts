/** Which columns of the logs are in view, and what each member has outside them. */
import type { MemberView } from '../../../src/simulation/lab/index.ts';
import { type Column, isWrite } from './columns.ts';

/** A box's border, its tick, and the gap to the next one, in letters. logs.css has the same widths. */
const FRAME_LETTERS = 2.4;
/** The mark that stands for the hidden columns of one side. */
const MARK_LETTERS = 2;

export interface LogWindow {
  readonly columns: readonly Column[];
  readonly hidesEarlier: boolean;
  readonly hidesLater: boolean;
}

/** The entry that must be in view, where 0 means the newest, and whether the one before it matters more than later ones. */
export interface Focus {
  readonly entry: number;
  readonly withPrevious?: boolean;
}

/** As many columns around the focus as fit into `room` letters with their marks, and at least one. */
export function windowOf(all: readonly Column[], { entry, withPrevious }: Focus, room: number): LogWindow {
  const cut = (start: number, end: number): LogWindow => ({
    columns: all.slice(start, end),
    hidesEarlier: start > 0,
    hidesLater: end < all.length,
  });
  const fits = (start: number, end: number): boolean => {
    const { columns, hidesEarlier, hidesLater } = cut(start, end);
    const marks = MARK_LETTERS * (Number(hidesEarlier) + Number(hidesLater));
    return columns.reduce((sum, { letters }) => sum + letters + FRAME_LETTERS, marks) <= room;
  };
  const wanted = entry === 0 ? -1 : all.findIndex(({ to }) => to >= entry);
  let start = wanted < 0 ? Math.max(0, all.length - 1) : wanted;
  let end = start + 1;
  if (withPrevious && start > 0 && fits(start - 1, end)) start--;
  while (end < all.length && fits(start, end + 1)) end++;
  while (start > 0 && fits(start - 1, end)) start--;
  return cut(start, end);
}

export type Side = 'earlier' | 'later';

/** The number of clients' writes in a member's log on one side of the window. Undefined if it has no entry there at all. */
export function hiddenWrites(member: MemberView, { columns }: LogWindow, side: Side): number | undefined {
  if (columns.length === 0 || member.lastIndex === 0) return undefined;
  const isHidden = (index: number): boolean =>
    side === 'earlier' ? index < columns[0]!.from : index > columns.at(-1)!.to;
  if (!isHidden(side === 'earlier' ? 1 : member.lastIndex)) return undefined;
  return member.log.filter((entry) => isHidden(entry.index) && isWrite(entry)).length;
}
