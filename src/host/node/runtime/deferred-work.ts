/**
 * Runs the work that a server defers. Under load it runs once per event-loop iteration, so that the requests of all
 * connections share a log write. While events arrive one at a time there is nothing to wait for, and it runs at the end
 * of the event, which saves a lone request two immediates (docs/decisions/0012-the-quiet-path.md).
 */
import { setImmediate } from 'node:timers';
import { noteActivity, untilDamage } from '../../../base/stdx/index.ts';

/** Captured at load time, because fake timers in a program's tests would otherwise block every socket write. */
export const realImmediate = setImmediate;

/** What a slice of a long read allocates. */
const DEFERRED_BYTES = 256 * 1024;
/** Events count as lone after this many iterations in a row with a single one. */
export const LONE_ITERATIONS = 4;
/** After this many lone events an immediate checks whether they still are, so a flood is noticed at once. */
export const UNCHECKED_EVENTS = 24;

export function runDeferred(work: () => void): void {
  noteActivity(DEFERRED_BYTES);
  untilDamage(work);
}

export class DeferredWork {
  #due: (() => void)[] = [];
  /** True if an immediate, or the end of the current event, will run the work. */
  #willRun = false;
  /** The events that the pending immediate serves. */
  #events = 0;
  #loneIterations = 0;
  #uncheckedLeft = 0;
  /** Defined while the work of a lone event runs. */
  #output: (() => void)[] | undefined;

  /** `work` runs after the current callback. What it defers in turn runs after the next poll for input. */
  defer(work: () => void): void {
    this.#due.push(work);
    if (this.#willRun) return;
    this.#willRun = true;
    realImmediate(this.#endIteration);
  }

  /** Like {@link defer}, but what the work of a lone event sends leaves at the end of that event. */
  deferOutput(send: () => void): void {
    if (this.#output === undefined) this.defer(send);
    else this.#output.push(send);
  }

  /** Calls `handle` for input or a finished write. Call this only from the event loop's own callbacks. */
  handleEvent<T>(handle: (argument: T) => void, argument: T): void {
    if (this.#willRun || this.#uncheckedLeft === 0) {
      this.#events = this.#willRun ? this.#events + 1 : 1;
      return handle(argument);
    }
    this.#uncheckedLeft--;
    this.#willRun = true;
    try {
      handle(argument);
    } finally {
      this.#endEvent();
    }
  }

  #endEvent(): void {
    const output: (() => void)[] = [];
    this.#output = output;
    try {
      this.#run();
    } finally {
      this.#output = undefined;
      for (let i = 0; i < output.length; i++) runDeferred(output[i]!);
    }
  }

  readonly #endIteration = (): void => {
    this.#loneIterations = this.#events > 1 ? 0 : this.#loneIterations + this.#events;
    this.#uncheckedLeft = this.#loneIterations >= LONE_ITERATIONS ? UNCHECKED_EVENTS : 0;
    this.#run();
  };

  #run(): void {
    const due = this.#due;
    this.#willRun = false;
    this.#events = 0;
    if (due.length === 0) return;
    this.#due = [];
    for (let i = 0; i < due.length; i++) runDeferred(due[i]!);
  }
}

/** The servers of one process share its event loop. */
export const serverWork = new DeferredWork();
