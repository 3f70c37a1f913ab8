/** Shows how far a long step is: in place on a terminal, and otherwise as a line now and then. */
import type { Progress } from '../../base/platform/index.ts';
import { printable } from '../../base/stdx/index.ts';

const TERMINAL_INTERVAL_MS = 100;
const LINE_INTERVAL_MS = 5000;
const SECOND_MS = 1000;
const COLUMNS_DEFAULT = 80;
const ERASE_LINE = '\r\x1b[K';

export interface TextOutput {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

export class StepProgress implements Progress {
  readonly #stream: TextOutput;
  #shownAt = performance.now();
  /** The step whose line is on the terminal. */
  #openStep: string | undefined;

  constructor(stream: TextOutput = process.stderr) {
    this.#stream = stream;
  }

  readonly show = (step: string, amount?: number | string): void => {
    const isTerminal = this.#stream.isTTY === true;
    // A new step is shown at once, because it may block the thread until it ends.
    const terminalMs = step === this.#openStep ? TERMINAL_INTERVAL_MS : 0;
    if (performance.now() - this.#shownAt < (isTerminal ? terminalMs : LINE_INTERVAL_MS)) return;
    this.#shownAt = performance.now();
    const done = typeof amount === 'number' ? `${Math.floor(100 * (amount < 1 ? amount : 1))}%` : amount;
    const text = done === undefined ? `${step}...` : `${step}: ${done}`;
    if (!isTerminal) return void this.#stream.write(`${text}\n`);
    // A line that has wrapped cannot be erased.
    const columns = this.#stream.columns || COLUMNS_DEFAULT;
    this.#stream.write(ERASE_LINE + printable(text).slice(0, columns - 1));
    this.#openStep = step;
  };

  readonly warn = (message: string): void => {
    this.clear();
    this.#stream.write(`warning: ${this.#stream.isTTY === true ? printable(message) : message}\n`);
  };

  clear(): void {
    if (this.#openStep !== undefined) this.#stream.write(ERASE_LINE);
    this.#openStep = undefined;
  }
}

/** Is told how many things a step has handled so far. */
export type Counter = (count: number) => void;

/** Shows a step whose total is not known, and returns the function that moves its line. */
export function countedStep(progress: Progress | undefined, step: string, unit = 'records'): Counter {
  progress?.show(step);
  return (count) => progress?.show(step, `${count} ${unit}`);
}

/** Shows the elapsed time of work that does not report how far it is. */
export async function withElapsedTime<T>(
  progress: Progress | undefined,
  step: string,
  work: Promise<T>,
): Promise<T> {
  if (progress === undefined) return work;
  const began = performance.now();
  const show = (): void => progress.show(step, `${Math.round((performance.now() - began) / SECOND_MS)}s`);
  const timer = setInterval(show, SECOND_MS);
  show();
  try {
    return await work;
  } finally {
    clearInterval(timer);
    progress.clear();
  }
}
