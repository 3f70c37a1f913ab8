/**
 * Where a reader is in the lessons: at which card, and whether it is about to happen, happening, explained, or left for
 * free play. One press of a key goes one card on, whatever is going on; another one goes back to where the run stood
 * still before. It acts on the run through a port and waits for conditions of the view; it draws nothing.
 */
import type { LabAction, LabScript, LabView, Place } from '../../../src/simulation/lab/index.ts';
import { isAtOrAfter } from '../session/places.ts';
import type { Card, Lesson, Notes } from './card.ts';
import { lessonAfter, placeOf } from './courses.ts';

export type LessonPhase =
  /** The run is being brought to where the lesson begins. */
  | 'loading'
  /** The step is announced; nothing of it has happened. */
  | 'ready'
  /** It is happening. */
  | 'running'
  /** It happened, and the run stands still. */
  | 'explained'
  /** It did not happen in time. */
  | 'overdue'
  /** The reader plays; the card waits. */
  | 'free';

export interface LessonState {
  /** Empty: no lesson was begun. */
  readonly lesson: string;
  readonly card: number;
  readonly phase: LessonPhase;
  readonly notes: Notes;
}

/** A point of a run to come back to. */
export interface Bookmark {
  readonly script: LabScript;
  readonly event: number;
}

/** A place where the run stood still, and its text. */
interface Stop {
  readonly place: Place;
  readonly state: LessonState;
}

/** The player as lessons need it. */
export interface LessonPort {
  view(): LabView;
  act(action: LabAction): Promise<void>;
  play(): void;
  pause(): void;
  /** Does at once what playing waits for. */
  rush(): Promise<void>;
  setSpeed(speed: number): void;
  /** Asked behind every step; true stops the run right there. */
  setPauseWhen(predicate: ((view: LabView) => boolean) | null): void;
  /** A card begins here: what clients have heard before belongs to earlier ones. */
  beginCard(place: Place): void;
  placeOf(view: LabView): Place;
  showPlace(place: Place): void;
  script(): LabScript;
  /** Shows a run at an event, standing still. */
  load(bookmark: Bookmark): Promise<void>;
  /** Points at a member and an entry; 0: at none. */
  point(member: number, entry: number): void;
  /** Plays a course headless up to the beginning of one of its lessons. */
  prepare(lesson: string): Promise<{ readonly bookmark: Bookmark; readonly notes: Notes }>;
}

export const NO_LESSON: LessonState = { lesson: '', card: 0, phase: 'free', notes: {} };

export class LessonMachine {
  readonly #port: LessonPort;
  readonly #changed: (state: LessonState) => void;
  #state: LessonState = NO_LESSON;
  /** Simulated time at which the present card began. */
  #startedMs = 0;
  /** The stops of the present run, and which of them was the last one. */
  #trail: Stop[] = [];
  #at = 0;
  /** Where free play left the lesson. */
  #left: { readonly bookmark: Bookmark; readonly stop: Stop } | undefined;
  /** Presses are taken one after another. */
  #presses: Promise<void> = Promise.resolve();

  constructor(port: LessonPort, changed: (state: LessonState) => void) {
    this.#port = port;
    this.#changed = changed;
  }

  get state(): LessonState {
    return this.#state;
  }

  get lesson(): Lesson | undefined {
    return placeOf(this.#state.lesson)?.lesson;
  }

  get card(): Card | undefined {
    return this.lesson?.cards[this.#state.card];
  }

  /** True if there is a stop to go back to. */
  get canGoBack(): boolean {
    return this.#at > 0 || this.#state.phase === 'running';
  }

  /** Begins a lesson from its first card, whatever the run was doing. */
  async start(lesson: string): Promise<void> {
    this.#port.pause();
    this.#port.setPauseWhen(null);
    this.#left = undefined;
    this.#become({ lesson, card: 0, phase: 'loading', notes: {} });
    const { bookmark, notes } = await this.#port.prepare(lesson);
    // The reader may have chosen something else meanwhile.
    if (!this.#isLoading(lesson)) return;
    await this.#port.load(bookmark);
    if (!this.#isLoading(lesson)) return;
    this.#become({ lesson, card: 0, phase: 'ready', notes });
    this.#point(this.#state);
    this.#trail = [{ place: this.#port.placeOf(this.#port.view()), state: this.#state }];
    this.#at = 0;
  }

  /** One card on: what is still happening is brought to its end at once. */
  forward(): Promise<void> {
    this.#presses = this.#presses.then(() => this.#forward());
    return this.#presses;
  }

  /** To where the run stood still before. */
  backward(): void {
    const { phase } = this.#state;
    if (phase === 'loading' || phase === 'free') return;
    this.#port.setPauseWhen(null);
    this.#port.pause();
    if (phase !== 'running' && phase !== 'overdue') this.#at = Math.max(0, this.#at - 1);
    this.#show(this.#trail[this.#at]!);
  }

  async #forward(): Promise<void> {
    if (this.#state.phase === 'running') await this.#port.rush();
    switch (this.#state.phase) {
      case 'ready':
        return this.#begin(this.#state.lesson, 0);
      case 'explained':
        return this.#next();
      case 'overdue':
        return this.#wait();
      default:
        return undefined;
    }
  }

  /** The next card, or the opening question of the next lesson, which goes on in the same run where there is one. */
  async #next(): Promise<void> {
    const { lesson, card } = this.#state;
    const place = placeOf(lesson)!;
    if (card + 1 < place.lesson.cards.length) return this.#begin(lesson, card + 1);
    const following = lessonAfter(lesson);
    if (following === undefined) return this.leave();
    if (placeOf(following)!.course !== place.course) return this.start(following);
    this.#trail[this.#at + 1] ??= {
      place: this.#trail[this.#at]!.place,
      state: { ...this.#state, lesson: following, card: 0, phase: 'ready' },
    };
    this.#show(this.#trail[++this.#at]!);
  }

  /** Does what the card says, and lets time pass until it has happened. */
  async #begin(lesson: string, index: number): Promise<void> {
    const ahead = this.#trail[this.#at + 1];
    if (ahead !== undefined) return this.#repeat(ahead);
    const card = placeOf(lesson)!.lesson.cards[index]!;
    const view = this.#port.view();
    const notes = { ...this.#state.notes, ...card.enter(view, this.#state.notes) };
    this.#startedMs = view.timeMs;
    this.#port.beginCard(this.#port.placeOf(view));
    this.#become({ lesson, card: index, phase: 'running', notes });
    this.#point(this.#state);
    for (const action of card.actions(view, notes)) await this.#port.act(action);
    if (this.#state.phase === 'running') this.#resume(card);
  }

  /** Past events are shown again as they were. */
  #repeat(stop: Stop): void {
    const { place, state } = stop;
    this.#become({ ...state, phase: 'running' });
    this.#port.beginCard(this.#trail[this.#at]!.place);
    this.#port.setSpeed(this.card!.speed);
    this.#port.setPauseWhen((view) => {
      const isThere = isAtOrAfter(this.#port.placeOf(view), place);
      if (isThere) this.#arrive(state);
      return isThere;
    });
    this.#port.play();
  }

  /** The card has happened. */
  #arrive(state: LessonState): void {
    this.#port.setPauseWhen(null);
    this.#port.pause();
    this.#at++;
    this.#become(state);
    this.#point(state);
  }

  /** The opening question keeps the first card's entry in sight, because it may speak of it. */
  #point({ phase, notes }: LessonState): void {
    const card = this.card!;
    this.#port.point(phase === 'ready' ? 0 : card.look(notes), card.entry(notes));
  }

  /** Another while for what did not happen in time. */
  #wait(): void {
    this.#startedMs = this.#port.view().timeMs;
    this.#become({ ...this.#state, phase: 'running' });
    this.#resume(this.card!);
  }

  /** Lets the reader do as they like, and remembers the place. */
  freePlay(): void {
    const { phase } = this.#state;
    if (phase === 'loading' || phase === 'free') return;
    this.#port.setPauseWhen(null);
    // Events under way begin again afterwards.
    const stop = this.#trail[this.#at]!;
    this.#left = { bookmark: { script: this.#port.script(), event: stop.place.event }, stop };
    this.#become({ ...this.#state, phase: 'free' });
  }

  /** Back to where free play left the lesson, with the run as it was. */
  async back(): Promise<void> {
    const left = this.#left;
    if (left === undefined) return;
    this.#port.pause();
    this.#left = undefined;
    await this.#port.load(left.bookmark);
    // The run ends here now: what came behind is to happen again.
    this.#trail = this.#trail.slice(0, this.#at + 1);
    this.#show(left.stop);
  }

  /** Ends the lesson. The run stays. */
  leave(): void {
    this.#port.setPauseWhen(null);
    this.#left = undefined;
    this.#trail = [];
    this.#at = 0;
    this.#become(NO_LESSON);
  }

  #isLoading(lesson: string): boolean {
    return this.#state.lesson === lesson && this.#state.phase === 'loading';
  }

  #show({ place, state }: Stop): void {
    this.#port.beginCard((this.#trail[this.#at - 1] ?? this.#trail[0]!).place);
    this.#port.showPlace(place);
    this.#become(state);
    this.#point(state);
  }

  /** Plays on until the card has happened, or is overdue; it may have happened already. */
  #resume(card: Card): void {
    if (this.#observe(card, this.#port.view())) return;
    this.#port.setSpeed(card.speed);
    this.#port.setPauseWhen((view) => this.#observe(card, view));
    this.#port.play();
  }

  /** True if the run shall stand still behind this view. */
  #observe(card: Card, view: LabView): boolean {
    if (this.#state.phase !== 'running') return false;
    const reached = card.reached(view, this.#state.notes);
    if (reached === null && view.timeMs - this.#startedMs < card.limitMs) return false;
    if (reached === null) {
      this.#port.setPauseWhen(null);
      this.#port.pause();
      this.#become({ ...this.#state, phase: 'overdue' });
      return true;
    }
    const state: LessonState = {
      ...this.#state,
      phase: 'explained',
      notes: { ...this.#state.notes, ...reached },
    };
    this.#trail.push({ place: this.#port.placeOf(view), state });
    this.#arrive(state);
    return true;
  }

  #become(state: LessonState): void {
    this.#state = state;
    this.#changed(state);
  }
}
