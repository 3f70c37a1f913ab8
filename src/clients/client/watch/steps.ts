/** The updates of a followed map, queued for one reader. */
import type { Entry } from '../keys/entry.ts';
import { FOLLOW_STEPS_MAX } from '../limits.ts';
import { Queue } from '../queue.ts';

/** A key before and after a change. An entry is undefined where the key does not exist. */
export interface Difference<V> {
  readonly key: string;
  readonly before: Entry<V> | undefined;
  readonly after: Entry<V> | undefined;
}

/** One update of a followed map. It covers one revision, or several after an interruption. */
export interface Step<V> {
  /** The map's revision after the step. */
  readonly revision: number;
  readonly changes: readonly Difference<V>[];
}

export type Wait = <T>(next: Promise<T>, loop: object | undefined) => Promise<T>;

export class StepReader<V> implements AsyncIterableIterator<Step<V>, undefined> {
  readonly #queue = new Queue<Step<V>>();
  readonly #onGone: (reader: StepReader<V>) => void;
  readonly #wait: Wait;
  #loop: object | undefined;

  constructor(onGone: (reader: StepReader<V>) => void, wait: Wait) {
    this.#wait = wait;
    this.#onGone = onGone;
  }

  push(step: Step<V>): void {
    const waiting = this.#queue.length < FOLLOW_STEPS_MAX ? [] : this.#queue.takeAll();
    this.#queue.push(waiting.length === 0 ? step : joined([...waiting, step]));
  }

  end(error: unknown): void {
    this.#queue.end(error);
  }

  next(): Promise<IteratorResult<Step<V>, undefined>> {
    return this.#wait(this.#queue.next(), this.#loop);
  }

  async return(): Promise<IteratorResult<Step<V>, undefined>> {
    this.#onGone(this);
    this.#queue.clear();
    this.#queue.end();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    this.#loop = {};
    return this;
  }
}

/** Several steps as one. */
function joined<V>(steps: readonly Step<V>[]): Step<V> {
  const changes = new Map<string, Difference<V>>();
  for (const step of steps) {
    for (const { key, before, after } of step.changes) {
      changes.set(key, { key, before: changes.has(key) ? changes.get(key)!.before : before, after });
    }
  }
  const isChange = ({ before, after }: Difference<V>): boolean => before !== after;
  return { revision: steps.at(-1)!.revision, changes: [...changes.values()].filter(isChange) };
}
