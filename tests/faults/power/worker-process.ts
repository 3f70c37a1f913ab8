import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { ISOLATED } from './machine/obstacle.ts';
import type { Plan, Progress } from './trial.ts';

/** Longer than any wait of the worker, so that only a hang reaches it. */
const SILENCE_MS_MAX = 10 * 60_000;
const ERROR_CHARACTERS_MAX = 3000;

/** The process that runs the trials. If one crashes it or hangs, the next gets a new process. */
export class WorkerProcess {
  readonly #folder: string;
  #child: ChildProcess | undefined;
  #errors = '';

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Resolves with the reason if the trial did not reach its end. */
  async run(plan: Plan, onProgress: (progress: Progress) => void): Promise<string | undefined> {
    const child = (this.#child ??= this.#spawn());
    this.#errors = '';
    const timer = setTimeout(() => {
      this.#errors += `\nIt made no progress for ${SILENCE_MS_MAX / 60_000} minutes.`;
      child.kill('SIGKILL');
    }, SILENCE_MS_MAX);
    const reason = await new Promise<string | undefined>((resolve) => {
      child.on('message', (progress: Progress) => {
        timer.refresh();
        onProgress(progress);
        if (progress.kind === 'ended') resolve(undefined);
      });
      child.on('close', (code, signal) => {
        this.#child = undefined;
        resolve(`the worker ended with ${code ?? signal}:\n${this.#errors.trim()}`);
      });
      child.send(plan, () => {});
    });
    clearTimeout(timer);
    child.removeAllListeners('message').removeAllListeners('close');
    return reason;
  }

  async close(): Promise<void> {
    if (!this.#child?.connected) return;
    this.#child.disconnect();
    await once(this.#child, 'exit');
  }

  #spawn(): ChildProcess {
    const [hooks, program] = ['remove-syncs.ts', 'worker.ts'].map((name) => join(import.meta.dirname, name));
    const child = spawn(
      'setpriv',
      [...ISOLATED, process.execPath, '--import', hooks!, program!, this.#folder],
      {
        stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
        // As many threads as the programs have.
        env: { ...process.env, UV_THREADPOOL_SIZE: '16' },
      },
    );
    child.stderr!.on('data', (text) => {
      this.#errors = (this.#errors + text).slice(-ERROR_CHARACTERS_MAX);
    });
    return child;
  }
}
