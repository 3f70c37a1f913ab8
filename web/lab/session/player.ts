/**
 * Lets time pass on the screen: frame by frame the run goes on, or is shown again where it is there already. Where a
 * client's change takes several steps at the same simulated time, each is held for a moment, if time passes slowly enough
 * to be looked at.
 */
import type { LabView, ViewableRun } from '../../../src/simulation/lab/index.ts';
import { nextWithin, viewsOf } from './places.ts';

export type PauseWhen = (view: LabView) => boolean;

/** The page as the player needs it. */
export interface PlayerPort {
  run(): ViewableRun;
  view(): LabView;
  now(): number;
  speed(): number;
  playing(): boolean;
  pause(): void;
  show(view: LabView, now: number): void;
  /** Runs work that changes the run, after all that was asked for before. */
  exclusively(work: () => Promise<void>): Promise<void>;
}

/** Of a frame's 16 ms so many may go to the engine; a cluster too busy for the speed is shown more slowly. */
const ENGINE_BUDGET_MS = 9;
/** A tab that was hidden goes on where it was, and does not catch up. */
const FRAME_MS_MAX = 100;
/** At most this fast a step is held, and so long, in real time. */
const HELD_SPEED_MAX = 0.3;
const HELD_MS = 500;
/** Simulated time that a rush asks for at once. */
const RUSH_MS = 200;

export class Player {
  readonly #port: PlayerPort;
  #pauseWhen: PauseWhen | null = null;
  #lastFrame = 0;
  #frameWanted = false;
  /** Real time until which a step is held. */
  #heldUntil = 0;
  /** No time passes while there is a hold, although the run is playing. */
  readonly #holds = new Set<symbol>();

  constructor(port: PlayerPort) {
    this.#port = port;
  }

  /** Asked after every step while playing, also of several in one frame; true stops right there. */
  set pauseWhen(pauseWhen: PauseWhen | null) {
    this.#pauseWhen = pauseWhen;
  }

  /** Returns the function that ends the hold. */
  hold(): () => void {
    const hold = Symbol();
    this.#holds.add(hold);
    return () => void this.#holds.delete(hold);
  }

  start(): void {
    this.#lastFrame = 0;
    this.#heldUntil = 0;
    this.#wantFrame();
  }

  /** Does at once what is being waited for. */
  rush(): Promise<void> {
    const port = this.#port;
    return port.exclusively(async () => {
      while (port.playing() && this.#pauseWhen !== null) {
        this.#heldUntil = 0;
        await this.#advance(RUSH_MS);
      }
    });
  }

  #wantFrame(): void {
    if (this.#frameWanted) return;
    this.#frameWanted = true;
    const port = this.#port;
    requestAnimationFrame((time) => {
      this.#frameWanted = false;
      if (!port.playing()) return;
      const passed = this.#lastFrame === 0 ? 0 : Math.min(FRAME_MS_MAX, time - this.#lastFrame);
      this.#lastFrame = time;
      port
        .exclusively(async () => {
          if (port.playing() && this.#holds.size === 0) await this.#advance(passed * port.speed());
        })
        .then(() => {
          if (port.playing()) this.#wantFrame();
        });
    });
  }

  async #advance(ms: number): Promise<void> {
    const port = this.#port;
    if (performance.now() < this.#heldUntil) return;
    const run = port.run();
    const rest = nextWithin(run, port.view());
    if (rest !== undefined) return this.#step(run, rest);
    const target = port.now() + ms;
    if (port.view().event < run.eventCount || target < run.timeMs) this.#replay(run, target);
    else await this.#proceed(run, target);
  }

  /** Shows one of an event's views, and stops or holds it there. */
  #step(run: ViewableRun, view: LabView): void {
    const port = this.#port;
    const stops = this.#pauseWhen?.(view) === true;
    if (stops) port.pause();
    port.show(view, Math.max(view.timeMs, port.now()));
    const isMoment = view !== run.viewAt(view.event);
    if (isMoment && !stops && port.speed() <= HELD_SPEED_MAX) this.#heldUntil = performance.now() + HELD_MS;
  }

  /** Shows the steps of an event one by one. */
  #isStepped(run: ViewableRun, event: number): boolean {
    const isSeen = this.#pauseWhen !== null || this.#port.speed() <= HELD_SPEED_MAX;
    return isSeen && run.momentsOf(event).length > 0;
  }

  /** The engine goes on. */
  async #proceed(run: ViewableRun, target: number): Promise<void> {
    const port = this.#port;
    const deadline = performance.now() + ENGINE_BUDGET_MS;
    let stepped = false;
    let stopped = false;
    const end = await run.runUntil({
      ms: target,
      pauseWhen: (view) => {
        stepped = this.#isStepped(run, view.event);
        stopped = !stepped && this.#pauseWhen?.(view) === true;
        return stepped || stopped || performance.now() > deadline;
      },
    });
    const view = run.view();
    if (stepped) return this.#step(run, viewsOf(run, view.event)[0]!);
    if (stopped) port.pause();
    port.show(view, end === 'time' ? target : Math.max(view.timeMs, port.now()));
  }

  /** Plays events that are there already. */
  #replay(run: ViewableRun, target: number): void {
    const port = this.#port;
    const last = run.eventAt(Math.min(target, run.timeMs));
    let view = port.view();
    const isFast = this.#pauseWhen === null && port.speed() > HELD_SPEED_MAX;
    if (isFast) view = run.viewAt(Math.max(last, view.event));
    while (view.event < last) {
      const event = view.event + 1;
      if (this.#isStepped(run, event)) return this.#step(run, viewsOf(run, event)[0]!);
      view = run.viewAt(event);
      if (this.#pauseWhen?.(view) !== true) continue;
      port.pause();
      return port.show(view, view.timeMs);
    }
    port.show(view, target);
  }
}
