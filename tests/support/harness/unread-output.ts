import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from './temp-dir.ts';

/** A pipe for a member's standard output, which is read only on demand, like a log collector that stalls. */
export class UnreadOutput {
  readonly launcher: readonly string[];
  readonly #descriptor: number;
  #text = '';

  constructor() {
    const path = join(tempDir('output'), 'pipe');
    execFileSync('mkfifo', [path]);
    this.#descriptor = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    this.launcher = ['sh', '-c', 'exec "$@" >"$0"', path];
  }

  /** Empties the pipe, and returns all complete lines so far. */
  read(): Record<string, unknown>[] {
    const chunk = Buffer.alloc(65_536);
    try {
      for (;;) this.#text += chunk.toString('latin1', 0, readSync(this.#descriptor, chunk));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
    }
    return this.#text
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
