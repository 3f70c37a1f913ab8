/** A check of files that many handshakes wait for together, and only briefly, because a file system can hang. */
import { FILES_HANG_MS } from './limits.ts';

export class SharedCheck {
  readonly #check: () => Promise<void>;
  readonly #waitMsMax: number;
  readonly #onHang: () => void;
  #isRunning = false;
  #isOverdue = false;
  /** The running check may have looked before these came, so they wait for the next one. */
  #waiting: (() => void)[] = [];

  constructor(check: () => Promise<void>, waitMsMax: number, onHang: () => void) {
    this.#check = check;
    this.#waitMsMax = waitMsMax;
    this.#onHang = onHang;
  }

  /** Resolves after a check that began after this call, or as soon as a check is overdue. */
  run(): Promise<void> {
    if (this.#isOverdue) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (!this.#isRunning) void this.#serve();
    });
  }

  async #serve(): Promise<void> {
    this.#isRunning = true;
    do {
      const served = this.#waiting;
      this.#waiting = [];
      const overdue = setTimeout(() => {
        this.#isOverdue = true;
        for (const resolve of [...served, ...this.#waiting]) resolve();
      }, this.#waitMsMax);
      const hung = setTimeout(this.#onHang, FILES_HANG_MS);
      await this.#check();
      clearTimeout(overdue);
      clearTimeout(hung);
      this.#isOverdue = false;
      for (const resolve of served) resolve();
    } while (this.#waiting.length > 0);
    this.#isRunning = false;
  }
}
