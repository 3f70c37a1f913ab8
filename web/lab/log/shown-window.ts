/** The part of the logs that the page shows. The grid draws it, and the legend explains it. */
import { type Accessor, createMemo, createSignal } from 'solid-js';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { type Column, columnsOf } from './columns.ts';
import { type LogWindow, windowOf } from './window.ts';

/** In letters, until the grid has been measured. */
const FIRST_ROOM = 40;

const sameWindow = (a: LogWindow, b: LogWindow): boolean =>
  a.hidesEarlier === b.hidesEarlier &&
  a.hidesLater === b.hidesLater &&
  a.columns.length === b.columns.length &&
  a.columns.every((each, i) =>
    (['from', 'to', 'letters', 'isSetup'] as const).every((name) => each[name] === b.columns[i]![name]),
  );

export interface ShownWindow {
  readonly window: Accessor<LogWindow>;
  /** Sets the width of the place for boxes, in letters. */
  setRoom(letters: number): void;
  /** Shows the neighbouring columns. */
  turn(side: 'earlier' | 'later'): void;
}

export function createShownWindow(session: Session): ShownWindow {
  const story = storyOf(session);
  const [room, setRoom] = createSignal(FIRST_ROOM);
  const members = createMemo(() => session.view().members);
  const all = createMemo((): readonly Column[] => columnsOf(members()));
  const focus = () => {
    const [entry, card] = [session.pointedEntry(), story.card()];
    return { entry, withPrevious: card?.withPrevious === true && card.entry(story.lesson().notes) === entry };
  };
  const window = createMemo(() => windowOf(all(), focus(), room()), { equals: sameWindow });
  const turn: ShownWindow['turn'] = (side) => {
    const { columns } = window();
    const before = all().filter(({ to }) => to < columns[0]!.from);
    const entry =
      side === 'earlier'
        ? (windowOf(before, { entry: 0 }, room()).columns[0]?.to ?? 1)
        : columns.at(-1)!.to + 1;
    session.pointAt(windowOf(all(), { entry }, room()).hidesLater ? entry : 0);
  };
  return { window, setRoom, turn };
}
