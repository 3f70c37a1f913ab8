/**
 * The page's story: the first minute, a lesson, a scenario of the gallery, a shared run, or nothing in particular.
 * Meanwhile the stage has the page to itself; the laboratory with all its panels opens on demand. One for each session.
 */
import { type Accessor, createSignal, type Setter } from 'solid-js';
import type { LabAction, RunEnd } from '../../../src/simulation/lab/index.ts';
import type { Scenario } from '../gallery/scenario.ts';
import { isAtOrAfter, placeOf as placeIn, viewAtPlace } from '../session/places.ts';
import { DEFAULT_SPEED, type Session } from '../session/session.ts';
import type { Card } from './card.ts';
import { placeOf } from './courses.ts';
import { FirstMinute } from './first-minute.ts';
import { LessonMachine, type LessonPort, type LessonState, NO_LESSON } from './lesson-machine.ts';
import { rehearse } from './rehearse.ts';

/** A scenario on the stage, as it is or with its rule broken. */
export interface OpenScenario {
  readonly scenario: Scenario;
  readonly broken: boolean;
  /** It stands still at a moment worth looking at. */
  readonly paused: boolean;
  /** It has been played to its end. */
  readonly ended: boolean;
}

/** A shared run, from a chosen moment to where it was shared. */
export interface SharedRun {
  readonly title: string;
  readonly fromEvent: number;
  readonly end: RunEnd;
  readonly ended: boolean;
}

/** A shared run is played so fast. */
const SHARED_SPEED = 0.2;

function portOf(session: Session, pace: () => number): LessonPort {
  return {
    view: () => session.view(),
    act: (action) => session.direct(action),
    play: () => session.play(),
    pause: () => session.pause(),
    rush: () => session.rush(),
    setSpeed: (speed) => session.setSpeed(speed * pace()),
    setPauseWhen: (predicate) => session.setPauseWhen(predicate),
    beginCard: (place) => session.beginChapter(place),
    placeOf: (view) => placeIn(session.run(), view),
    showPlace: (place) => session.showPlace(place),
    script: () => session.script(),
    load: ({ script, event }) => session.load(script, { untilEvent: event }),
    point: (member, entry) => {
      session.pointAt(entry);
      session.select(member === 0 ? null : { kind: 'member', id: member });
      session.highlight(member === 0 ? [] : [member]);
    },
    prepare: (lesson) => {
      const { course, index } = placeOf(lesson)!;
      return rehearse(course, index);
    },
  };
}

export class Story {
  readonly lesson: Accessor<LessonState>;
  readonly scenario: Accessor<OpenScenario | null>;
  readonly shared: Accessor<SharedRun | null>;
  /** The error in a link; empty if there is none. */
  readonly notice: Accessor<string>;
  readonly setNotice: Setter<string>;
  /** How fast lessons go: 1 is the usual pace. */
  readonly pace: Accessor<number>;
  readonly setPace: Setter<number>;
  /** True while all panels are open. */
  readonly isLabOpen: Accessor<boolean>;
  /** True once the reader has intervened, so that no caption describes the run any more. */
  readonly isFree: Accessor<boolean>;
  /** True while the run is the one that the page's address has asked for. */
  readonly isLinked: Accessor<boolean>;
  readonly setLinked: Setter<boolean>;
  readonly machine: LessonMachine;
  readonly firstMinute: FirstMinute;
  readonly #session: Session;
  readonly #setScenario: Setter<OpenScenario | null>;
  readonly #setShared: Setter<SharedRun | null>;
  readonly #setLabOpen: Setter<boolean>;
  readonly #setFree: Setter<boolean>;

  constructor(session: Session) {
    this.#session = session;
    const [lesson, setLesson] = createSignal<LessonState>(NO_LESSON);
    this.lesson = lesson;
    [this.scenario, this.#setScenario] = createSignal<OpenScenario | null>(null);
    [this.shared, this.#setShared] = createSignal<SharedRun | null>(null);
    [this.notice, this.setNotice] = createSignal('');
    [this.pace, this.setPace] = createSignal(1);
    [this.isLabOpen, this.#setLabOpen] = createSignal(false);
    [this.isFree, this.#setFree] = createSignal(false);
    [this.isLinked, this.setLinked] = createSignal(false);
    this.machine = new LessonMachine(portOf(session, this.pace), (state) => setLesson(state));
    this.firstMinute = new FirstMinute(session);
    session.onReaderActs = (action) => this.#intervene(action);
  }

  /** The card whose caption is shown, if there is one. */
  card(): Card | undefined {
    const { lesson, card, phase } = this.lesson();
    const isTold = !this.isFree() && phase !== 'ready' && phase !== 'loading';
    return isTold ? placeOf(lesson)?.lesson.cards[card] : undefined;
  }

  /** The story waits, and time passes, so that the reader sees what the action does. */
  #intervene(action: LabAction | undefined): void {
    if (this.lesson().phase === 'loading' || this.firstMinute.follows(action)) return;
    if (action !== undefined && this.#session.run().canAct) this.setLinked(false);
    if (this.isFree() || this.isLabOpen()) return;
    this.#setAside();
    if (action === undefined) return;
    this.#session.setSpeed(DEFAULT_SPEED);
    this.#session.play();
  }

  #setAside(): void {
    this.machine.freePlay();
    this.firstMinute.leave();
    this.#session.setPauseWhen(null);
    this.#session.clearGuidance();
    this.#setFree(true);
  }

  /** The page as it opens: a cluster at work. */
  async openFirstMinute(): Promise<void> {
    this.leave();
    this.#setLabOpen(false);
    await this.firstMinute.start();
  }

  async startLesson(lesson: string): Promise<void> {
    this.leave();
    this.#setLabOpen(false);
    await this.machine.start(lesson);
  }

  /** All panels; a lesson waits meanwhile. */
  openLab(): void {
    this.#setAside();
    this.#setLabOpen(true);
  }

  /** Returns from free play to the card of the lesson, or to the beginning of any other story. */
  async resume(): Promise<void> {
    const [open, shared] = [this.scenario(), this.shared()];
    if (open !== null) return this.openScenario(open.scenario, open.broken);
    if (shared !== null) return this.playShared(shared);
    if (this.lesson().lesson === '') return this.openFirstMinute();
    this.#setLabOpen(false);
    this.#setFree(false);
    await this.machine.back();
  }

  /** Shows a scenario from where it gets interesting, and stops behind it. */
  async openScenario(scenario: Scenario, broken = false): Promise<void> {
    this.leave();
    this.#setLabOpen(false);
    const told = broken && scenario.broken !== undefined ? scenario.broken : scenario;
    this.#setScenario({ scenario, broken: told !== scenario, paused: false, ended: false });
    await this.#session.load(told.script, { untilMs: scenario.startMs });
    // Another one may have been opened meanwhile.
    if (this.scenario()?.scenario !== scenario) return;
    if (scenario.look !== 0) this.#session.select({ kind: 'member', id: scenario.look });
    this.#session.pointAt(scenario.entry ?? 0);
    this.#session.setSpeed(scenario.speed);
    const stopsMs = [...(scenario.pausesMs ?? []), told.endMs];
    const expected: readonly string[] = told === scenario ? [] : (scenario.broken?.invariants ?? []);
    this.#session.setPauseWhen(({ timeMs, violations }) => {
      // With its rule broken a scenario is over when that shows.
      const isShown = violations.some(
        (one) => one.timeMs > scenario.startMs && expected.includes(one.invariant),
      );
      return isShown ? this.#end() : this.#stops(timeMs, stopsMs);
    });
    this.#session.play();
  }

  /** Plays a run that is there already, from an event to where it was shared. */
  playShared(run: Omit<SharedRun, 'ended'>): void {
    const session = this.#session;
    this.#setLabOpen(false);
    this.#setFree(false);
    this.#setShared({ ...run, ended: false });
    session.showBranch(1);
    session.seek(run.fromEvent);
    session.setSpeed(SHARED_SPEED);
    const { event, step = Number.POSITIVE_INFINITY, timeMs, chapter, entry = 0 } = run.end;
    const last = placeIn(session.run(), viewAtPlace(session.run(), { event, step }));
    session.setPauseWhen((view) => {
      if (!isAtOrAfter(placeIn(session.run(), view), last)) return false;
      session.setPauseWhen(null);
      void session.stopAt(last, timeMs).then(() => {
        if (chapter !== undefined) session.beginChapter(chapter);
        session.pointAt(entry);
        this.#setShared({ ...run, ended: true });
      });
      return true;
    });
    session.play();
  }

  /** Tells nothing any more: another run is about to be shown. */
  leave(): void {
    this.machine.leave();
    this.firstMinute.leave();
    this.#setScenario(null);
    this.#setShared(null);
    this.#setFree(false);
    this.setLinked(false);
    this.setNotice('');
  }

  #end(): true {
    const open = this.scenario();
    if (open !== null) this.#setScenario({ ...open, paused: false, ended: true });
    this.#session.setPauseWhen(null);
    return true;
  }

  /** True if the run stands still here; the stops that were passed are taken from the list. */
  #stops(timeMs: number, stopsMs: number[]): boolean {
    const open = this.scenario();
    if (open === null) return false;
    if (timeMs < stopsMs[0]!) {
      if (open.paused) this.#setScenario({ ...open, paused: false });
      return false;
    }
    stopsMs.shift();
    if (stopsMs.length === 0) return this.#end();
    this.#setScenario({ ...open, paused: true });
    return true;
  }
}

const stories = new WeakMap<Session, Story>();

export function storyOf(session: Session): Story {
  let story = stories.get(session);
  if (story === undefined) {
    story = new Story(session);
    stories.set(session, story);
  }
  return story;
}
