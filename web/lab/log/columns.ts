/**
 * The columns of the log grid. An index has one column for all members, as wide as what is written there. What only set
 * the cluster up (its members, their addresses) is one small column in front: a story begins with the first write.
 */
import type { EntryView, MemberView } from '../../../src/simulation/lab/index.ts';
import { known, t } from '../i18n/index.ts';
import { entryAt } from './box.ts';

export interface Column {
  /** The entries it stands for; one, but for those of the beginning. */
  readonly from: number;
  readonly to: number;
  /** In letters. */
  readonly letters: number;
  /** True for the column of the beginning, unless a snapshot may have replaced writes in it. */
  readonly isSetup?: boolean;
}

/**
 * The most characters that fit into a box. A client's write must be readable, whereas Raft's own entries get small
 * boxes.
 */
const LETTERS_MAX = 16;
const LETTERS_SMALL = 2;

/** True if an entry belongs to a client. */
export function isWrite({ kind }: EntryView): boolean {
  return kind === 'put' || kind === 'delete' || kind === 'txn' || kind === 'compact';
}

/** An entry in the reader's language. Keys and values stay as they are. */
export function summaryOf(entry: EntryView): string {
  const { kind, summary } = entry;
  if (kind === 'put') return summary;
  if (kind === 'publish') return t('kind.publish', { member: publisherOf(entry) });
  if (kind === 'empty') return t('kind.no-op');
  if (kind === 'other') return t('log.setup');
  const words = kind === 'conf-change' ? /leave joint|\b[a-z]+\b/g : /^\w+/;
  return summary.replace(words, (word) => known(`word.${word}`) ?? word);
}

/** The number of the member that announces its address in a `publish` entry. */
function publisherOf({ summary }: EntryView): string {
  return /\d+$/.exec(summary)?.[0] ?? '';
}

/** The text of a box in a member's log. A new leader opens its term with an empty entry, but others come later. */
export function boxLabel(member: MemberView, entry: EntryView): string {
  const opensTerm =
    entry.kind === 'empty' && (entryAt(member, entry.index - 1)?.term ?? entry.term) < entry.term;
  return opensTerm ? t('stage.term', { term: entry.term }) : entryText(entry);
}

/** An entry in a word or two. */
export function entryText(entry: EntryView): string {
  if (entry.kind === 'empty') return t('log.empty');
  if (entry.kind === 'conf-change') return t('log.members');
  if (entry.kind === 'publish') return t('log.started', { member: publisherOf(entry) });
  if (!isWrite(entry)) return t('log.setup');
  const summary = summaryOf(entry);
  return summary.length <= LETTERS_MAX ? summary : `${summary.slice(0, LETTERS_MAX - 1)}…`;
}

/** How wide a text is, in letters of the Latin alphabet. */
export function lettersOf(text: string): number {
  let letters = 0;
  for (const sign of text) letters += /\p{Script=Han}/u.test(sign) ? 1.8 : 1;
  return letters;
}

/**
 * The number of entries from the beginning that are no client's, on any member; the last empty entries of new leaders
 * included.
 */
function setupLength(members: readonly MemberView[], last: number): number {
  for (let index = 1; index <= last; index++) {
    if (members.some((member) => isWriteAt(member, index))) return index - 1;
  }
  return last;
}

function isWriteAt(member: MemberView, index: number): boolean {
  const entry = entryAt(member, index);
  return entry !== undefined && isWrite(entry);
}

/** All columns, oldest first. */
export function columnsOf(members: readonly MemberView[]): readonly Column[] {
  const last = members.reduce((most, member) => Math.max(most, member.lastIndex), 0);
  if (last === 0) return [];
  const setup = setupLength(members, last);
  const isSetup = members.some((member) => entryAt(member, 1) !== undefined);
  const columns: Column[] = setup === 0 ? [] : [{ from: 1, to: setup, letters: LETTERS_SMALL, isSetup }];
  for (let index = setup + 1; index <= last; index++) {
    const letters = members.reduce((most, member) => {
      const entry = entryAt(member, index);
      return entry === undefined ? most : Math.max(most, lettersOf(boxLabel(member, entry)));
    }, LETTERS_SMALL);
    columns.push({ from: index, to: index, letters });
  }
  return columns;
}
