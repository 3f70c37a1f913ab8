/** Shows how far a long step is: in place on a terminal, and otherwise as a line now and then. */

const TERMINAL_INTERVAL_MS = 100;
const LINE_INTERVAL_MS = 5000;

export class StepProgress {
  readonly #stream: NodeJS.WritableStream & { readonly isTTY?: boolean };
  #shownAt = performance.now();
  #isLineOpen = false;

  constructor(stream: NodeJS.WritableStream = process.stderr) {
    this.#stream = stream;
  }

  /** `share` is from 0 to 1. */
  readonly show = (step: string, share: number): void => {
    const isTerminal = this.#stream.isTTY === true;
    if (performance.now() - this.#shownAt < (isTerminal ? TERMINAL_INTERVAL_MS : LINE_INTERVAL_MS)) return;
    this.#shownAt = performance.now();
    const text = `${step}: ${Math.floor(100 * (share < 1 ? share : 1))}%`;
    this.#stream.write(isTerminal ? `\r\x1b[K${text}` : `${text}\n`);
    this.#isLineOpen = isTerminal;
  };

  readonly warn = (message: string): void => {
    this.clear();
    this.#stream.write(`warning: ${message}\n`);
  };

  /** Removes the line from a terminal. */
  clear(): void {
    if (this.#isLineOpen) this.#stream.write('\r\x1b[K');
    this.#isLineOpen = false;
  }
}
