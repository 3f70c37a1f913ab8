/**
 * The page's session: a run of the engine, a place in it, and the branches that acting in the past left behind. The
 * engine is asynchronous, although it uses nothing but microtasks; all that changes a run goes through one queue, so
 * that a key pressed in the middle of a frame waits for the frame's events.
 *
 * The place is an event and a simulated time: messages and timers move between events, so the time may be behind the
 * event's own, up to the next one.
 *
 * The player and the lessons read the run, the place and `playing` right after they change them, so these writes are
 * flushed at once. No component body or effect may therefore move, start or pause the run.
 */
import { type Accessor, createSignal, flush, type Setter } from 'solid-js';
import {
  ACTIONS_MAX,
  type LabAction,
  LabRun,
  type LabScript,
  type LabView,
  type MutantName,
  type Place,
  SimRun,
  type SimRunOptions,
  type ViewableRun,
} from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { neighbour, placeOf, viewAtPlace } from './places.ts';
import { type PauseWhen, Player } from './player.ts';
import type { Selection } from './selection.ts';

/** One timeline of a run. An action at an earlier time of a branch begins a new branch. */
export interface Branch {
  readonly number: number;
  readonly run: ViewableRun;
  /** The event up to which it equals the branch it left; 0 for the first. */
  readonly fromEvent: number;
}

/** From what a run and all its branches follow. */
export interface Origin {
  readonly seed: number;
  readonly mutants: readonly MutantName[];
}

const originOf = ({ seed, options }: LabScript): Origin => ({ seed, mutants: options.mutants });

export interface LoadOptions {
  /** Runs up to this event before anything is shown. */
  readonly untilEvent?: number;
  readonly untilMs?: number;
  readonly play?: boolean;
}

export const SPEEDS: readonly number[] = [0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20];
export const DEFAULT_SPEED = 0.2;
/** Summaries of a whole history are not drawn anew at every frame. */
const GROWN_EVERY_MS = 100;
/** A long replay works so long before the page is drawn. */
const SLICE_MS = 200;
/** How far a search for the next mark looks, simulated and real. */
const SEARCH_MS = 5_000;
const SEARCH_BUDGET_MS = 3_000;

export class Session {
  readonly run: Accessor<ViewableRun>;
  readonly origin: Accessor<Origin>;
  readonly view: Accessor<LabView>;
  /** The simulated time shown. */
  readonly now: Accessor<number>;
  readonly playing: Accessor<boolean>;
  readonly speed: Accessor<number>;
  readonly selection: Accessor<Selection | null>;
  readonly branches: Accessor<readonly Branch[]>;
  /** Why the last action was refused; empty if it was not. */
  readonly error: Accessor<string>;
  /** A fork or a load is under way. */
  readonly busy: Accessor<boolean>;
  /** Changes a few times a second while the run plays, for readers of its history. */
  readonly grown: Accessor<number>;

  readonly #setRun: Setter<ViewableRun>;
  readonly #setOrigin: Setter<Origin>;
  readonly #setView: Setter<LabView>;
  readonly #setNow: Setter<number>;
  readonly #setPlaying: Setter<boolean>;
  readonly #setSpeed: Setter<number>;
  readonly #setSelection: Setter<Selection | null>;
  readonly #setBranches: Setter<readonly Branch[]>;
  readonly #setError: Setter<string>;
  readonly #setBusy: Setter<boolean>;
  readonly #setGrown: Setter<number>;
  /** Answers that clients had by then are not shown any more. */
  readonly chapter: Accessor<LabView | null>;
  readonly #setChapter: Setter<LabView | null>;
  /** An entry that must be in sight; 0: the newest ones. */
  readonly pointedEntry: Accessor<number>;
  readonly pointAt: Setter<number>;
  readonly #highlit: Accessor<readonly number[]>;
  readonly #setHighlit: Setter<readonly number[]>;
  readonly #player: Player;
  #queue: Promise<void> = Promise.resolve();
  #grownAt = 0;
  /** Called before the reader, and not a lesson, acts on the cluster. Without an action, the reader looks back. */
  onReaderActs: (action?: LabAction) => void = () => {};

  private constructor(run: LabRun) {
    [this.run, this.#setRun] = createSignal<ViewableRun>(run);
    [this.origin, this.#setOrigin] = createSignal<Origin>(originOf(run.script()));
    [this.view, this.#setView] = createSignal(run.view());
    [this.now, this.#setNow] = createSignal(run.view().timeMs);
    [this.playing, this.#setPlaying] = createSignal(false);
    [this.speed, this.#setSpeed] = createSignal(DEFAULT_SPEED);
    [this.selection, this.#setSelection] = createSignal<Selection | null>(null);
    [this.branches, this.#setBranches] = createSignal<readonly Branch[]>([{ number: 1, run, fromEvent: 0 }]);
    [this.error, this.#setError] = createSignal('');
    [this.busy, this.#setBusy] = createSignal(false);
    [this.grown, this.#setGrown] = createSignal(0);
    [this.pointedEntry, this.pointAt] = createSignal(0);
    [this.chapter, this.#setChapter] = createSignal<LabView | null>(null);
    [this.#highlit, this.#setHighlit] = createSignal<readonly number[]>([]);
    this.#player = new Player({
      run: this.run,
      view: this.view,
      now: this.now,
      speed: this.speed,
      playing: this.playing,
      pause: () => this.pause(),
      show: (view, now) => this.#show(view, now),
      exclusively: (work) => this.#exclusively(work),
    });
  }

  static async create(script: LabScript): Promise<Session> {
    return new Session(await LabRun.create(script));
  }

  /** True if the newest event is shown, so that acting needs no fork. */
  isLive(): boolean {
    return this.view().event >= this.run().eventCount;
  }

  /** The present branch as a script. A replayed simulation is none. */
  script(): LabScript {
    return this.#scripted().script();
  }

  #scripted(): LabRun {
    const run = this.run();
    if (!(run instanceof LabRun)) throw new Error(t('act.replayed'));
    return run;
  }

  select(selection: Selection | null): void {
    this.#setSelection(selection);
  }

  /** Members to which a lesson points. */
  highlight(members: readonly number[]): void {
    this.#setHighlit(members);
  }

  isHighlit(member: number): boolean {
    return this.#highlit().includes(member);
  }

  setSpeed(speed: number): void {
    this.#setSpeed(speed);
  }

  /** Asked after every step while playing, also of several in one frame; true stops right there. */
  setPauseWhen(pauseWhen: PauseWhen | null): void {
    this.#player.pauseWhen = pauseWhen;
  }

  play(): void {
    if (this.playing()) return;
    this.#setPlaying(true);
    flush();
    this.#player.start();
  }

  /** Does at once what playing waits for. */
  rush(): Promise<void> {
    return this.#player.rush();
  }

  pause(): void {
    this.#setPlaying(false);
    this.#setGrown((count) => count + 1);
    flush();
  }

  /** Stops time until the returned function is called, without changing whether the run is playing. */
  hold(): () => void {
    return this.#player.hold();
  }

  togglePlaying(): void {
    if (this.playing()) this.pause();
    else this.play();
  }

  /** Another run instead of this one and all its branches. */
  load(script: LabScript, options: LoadOptions = {}): Promise<void> {
    this.pause();
    return this.#exclusively(async () => {
      this.#setBusy(true);
      const run = await LabRun.create(script);
      if (options.untilEvent !== undefined) await run.runUntil({ event: options.untilEvent });
      if (options.untilMs !== undefined) await run.runUntil({ ms: options.untilMs });
      this.#begin(run, originOf(script), Math.max(run.view().timeMs, options.untilMs ?? 0));
      if (options.play === true) this.play();
    });
  }

  /**
   * Runs a seed of the simulator to its end, and shows the first violation if there is one. It may take long, so it
   * yields to the page now and then.
   */
  loadSimulation(options: SimRunOptions): Promise<void> {
    this.pause();
    return this.#exclusively(async () => {
      this.#setBusy(true);
      const run = SimRun.create(options);
      let end = 'paused';
      while (end === 'paused') {
        const sliceEnd = performance.now() + SLICE_MS;
        end = await run.runUntil({
          pauseWhen: () => performance.now() > sliceEnd,
        });
        this.#begin(run, { seed: options.seed, mutants: [] }, run.view().timeMs);
        await new Promise((drawn) => setTimeout(drawn));
      }
      const [violation] = run.view().violations;
      if (violation !== undefined) this.seek(violation.event);
    });
  }

  #begin(run: ViewableRun, origin: Origin, now: number): void {
    this.#setOrigin(origin);
    this.#setBranches([{ number: 1, run, fromEvent: 0 }]);
    this.#setError('');
    this.#showAnew(run, now);
  }

  /** Entries, messages and requests have other numbers in another run. */
  #showAnew(run: ViewableRun, now: number): void {
    this.#setSelection(null);
    this.clearGuidance();
    this.#show(run.view(), now, run);
  }

  /** Stops pointing at members and entries, and hiding earlier responses. */
  clearGuidance(): void {
    this.#setHighlit([]);
    this.#setChapter(null);
    this.pointAt(0);
  }

  /** Acts on the cluster at the time shown. In the past that begins a branch. */
  act(action: LabAction): Promise<void> {
    this.onReaderActs(action);
    return this.direct(action);
  }

  /** The same, done by a lesson. */
  direct(action: LabAction): Promise<void> {
    return this.#exclusively(async () => {
      let run = this.#scripted();
      if (run.script().actions.length >= ACTIONS_MAX)
        throw new Error(t('act.too-many', { count: ACTIONS_MAX }));
      this.#setError('');
      const { event } = this.view();
      if (event < run.eventCount) {
        this.#setBusy(true);
        run = await run.fork(event);
        this.#addBranch(run, event);
      } else if (this.now() > run.timeMs) {
        await run.runUntil({ ms: this.now() });
      }
      await run.act(action);
      this.#show(run.view(), Math.max(run.view().timeMs, this.now()));
    });
  }

  /**
   * Goes some events on or back. At the newest event, going on makes new ones. A single step also halts between what a
   * member commits, applies and answers in one event.
   */
  stepEvents(count: number): Promise<void> {
    this.pause();
    return this.#exclusively(async () => {
      const run = this.run();
      if (count === 1 || count === -1) {
        if (count === 1 && neighbour(run, this.view(), 1) === undefined) await run.runUntil({ events: 1 });
        const view = neighbour(run, this.view(), count) ?? this.view();
        return this.#show(view, view.timeMs);
      }
      const wanted = Math.max(run.firstEvent, this.view().event + count);
      if (wanted > run.eventCount) await run.runUntil({ event: wanted });
      const view = run.viewAt(Math.min(wanted, run.eventCount));
      this.#show(view, view.timeMs);
    });
  }

  /** Shows what was behind an event. The engine is not touched. */
  seek(event: number): void {
    const run = this.run();
    const view = run.viewAt(Math.min(Math.max(run.firstEvent, event), run.eventCount));
    this.#show(view, view.timeMs);
  }

  /** Pauses at an earlier event, because the reader wants to look at it. */
  lookBack(event: number): void {
    this.onReaderActs();
    this.pause();
    this.seek(event);
  }

  /** Where the run is shown, to come back to. */
  place(): Place {
    return placeOf(this.run(), this.view());
  }

  /** A new story begins at this place. */
  beginChapter(place: Place): void {
    this.#setChapter(viewAtPlace(this.run(), place));
  }

  showPlace(place: Place): void {
    const view = viewAtPlace(this.run(), place);
    this.#show(view, view.timeMs);
  }

  /** Pauses at a place, and at a time between it and the next event. The present frame ends first. */
  stopAt(place: Place, ms: number): Promise<void> {
    this.pause();
    return this.#exclusively(async () => {
      const view = viewAtPlace(this.run(), place);
      this.#show(view, Math.max(view.timeMs, ms));
    });
  }

  /** Shows what was at a time. */
  seekMs(ms: number): void {
    const run = this.run();
    const at = Math.min(Math.max(0, ms), run.timeMs);
    this.#show(run.viewAt(run.eventAt(at)), at);
  }

  /** Goes to the next or the previous mark: an election, a crash, a commit. At the end it plays on until there is one. */
  seekMark(direction: 1 | -1): Promise<void> {
    this.pause();
    return this.#exclusively(async () => {
      const run = this.run();
      const { event } = this.view();
      const { marks } = run.history();
      const known =
        direction === 1
          ? marks.find((mark) => mark.event > event)
          : marks.findLast((mark) => mark.event < event);
      if (known !== undefined || direction === -1) return this.seek(known?.event ?? 0);
      const before = marks.length;
      const deadline = performance.now() + SEARCH_BUDGET_MS;
      await run.runUntil({
        ms: run.timeMs + SEARCH_MS,
        pauseWhen: () => run.history().marks.length > before || performance.now() > deadline,
      });
      this.#show(run.view(), run.view().timeMs);
    });
  }

  showBranch(number: number): void {
    const branch = this.branches().find((candidate) => candidate.number === number);
    if (branch !== undefined) this.#showAnew(branch.run, branch.run.view().timeMs);
  }

  #addBranch(run: ViewableRun, fromEvent: number): void {
    this.#setBranches((branches) => [...branches, { number: branches.length + 1, run, fromEvent }]);
    this.#setRun(run);
    flush();
  }

  #show(view: LabView, now: number, run = this.run()): void {
    this.#setRun(run);
    this.#setView(view);
    this.#setNow(now);
    const time = performance.now();
    if (!this.playing() || time - this.#grownAt > GROWN_EVERY_MS) {
      this.#grownAt = time;
      this.#setGrown((count) => count + 1);
    }
    flush();
  }

  /** Runs what changes a run when all that was asked before is done; what the engine refuses becomes `error`. */
  #exclusively(work: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue.then(async () => {
      try {
        await work();
      } catch (error) {
        this.#setError(error instanceof Error ? error.message : String(error));
      } finally {
        this.#setBusy(false);
      }
    });
    return this.#queue;
  }
}
