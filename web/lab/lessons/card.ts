/**
 * The parts of a lesson. A card has a caption, lets something happen in the real run, and waits for it: it looks at the
 * view behind each event and never says what comes out. So a lesson is played by the server's own code, and goes another
 * way if that code does.
 */
import type { LabAction, LabScript, LabView } from '../../../src/simulation/lab/index.ts';
import type { Sign } from '../stage/legend-signs.ts';

/** Findings of cards for later ones and the texts, such as `leader` or `term`. */
export type Notes = Readonly<Record<string, number | string>>;

export interface Card {
  readonly id: string;
  /** Sections of the Raft paper and of the thesis that say why. */
  readonly paper: string;
  readonly thesis: string;
  /** How fast time passes meanwhile: messages are looked at slowly, timers are not. */
  readonly speed: number;
  /** Simulated time within which it happens; afterwards the run went another way. */
  readonly limitMs: number;
  /** Which of the two phases of a write it belongs to. */
  readonly phase?: 'copy' | 'commit';
  /** The members and values that the caption names. */
  readonly enter: (view: LabView, notes: Notes) => Notes;
  /** Actions on the cluster; none: time only passes. */
  readonly actions: (view: LabView, notes: Notes) => readonly LabAction[];
  /** The condition for the explanation. If it holds at one step of an event, it holds behind it, too. */
  readonly reached: (view: LabView, notes: Notes) => Notes | null;
  /** The member to look at; 0: none. */
  readonly look: (notes: Notes) => number;
  /** The entry to look at, which must be in sight; 0: the newest ones. */
  readonly entry: (notes: Notes) => number;
  /** True if the entry before that one matters more than those after it. */
  readonly withPrevious?: boolean;
  /** The sign that the caption names, which the legend must not leave out. */
  readonly sign?: Sign;
}

export interface Lesson {
  readonly id: string;
  readonly cards: readonly Card[];
}

/** Lessons that follow one another in one run. */
export interface Course {
  readonly id: string;
  readonly script: LabScript;
  readonly lessons: readonly Lesson[];
}

/** Enough for what needs messages and disks only. */
const USUAL_LIMIT_MS = 5000;
/** Slow enough to see a message fly. */
export const MESSAGE_SPEED = 0.05;
export const TIMER_SPEED = 0.5;

type CardInput = Pick<Card, 'id' | 'paper' | 'thesis' | 'reached'> & Partial<Card>;

/** A card with the usual pace, which notes nothing beforehand and only lets time pass. */
export function card(input: CardInput): Card {
  return {
    speed: MESSAGE_SPEED,
    limitMs: USUAL_LIMIT_MS,
    enter: () => ({}),
    actions: () => [],
    look: () => 0,
    entry: () => 0,
    ...input,
  };
}

export function numberIn(notes: Notes, name: string): number {
  const value = notes[name];
  return typeof value === 'number' ? value : 0;
}
