/**
 * Closes everything that has been opened so far, once and in reverse order, at whatever point the start is interrupted.
 */
export class Closing {
  readonly #steps: (() => void | Promise<void>)[] = [];
  #running: Promise<void> | undefined;
  #isDone = false;

  /** True once closing has begun. Nothing may be opened afterwards. */
  get hasBegun(): boolean {
    return this.#running !== undefined;
  }

  /** `close` runs before what was added earlier. Returns a function that takes it back. */
  add(close: () => void | Promise<void>): () => void {
    this.#steps.push(close);
    return () => {
      if (this.#steps.includes(close)) this.#steps.splice(this.#steps.indexOf(close), 1);
    };
  }

  /** Closes everything, one after the other. */
  run(): Promise<void> {
    // A start that was still in progress may have opened more since an earlier run.
    if (this.#isDone && this.#steps.length > 0) this.#running = undefined;
    this.#running ??= this.#closeAll();
    return this.#running;
  }

  async #closeAll(): Promise<void> {
    this.#isDone = false;
    while (this.#steps.length > 0) await this.#steps.pop()!();
    this.#isDone = true;
  }
}
