import { type ChildProcess, spawn } from 'node:child_process';
import { eventually } from '../../support/harness/index.ts';

export interface BackgroundOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly uid?: number;
  readonly gid?: number;
}

const SHOWN_CHARS = 4000;
const running = new Set<Background>();

process.on('exit', () => {
  for (const each of running) each.signal('SIGKILL');
});

/** A consumer's process. It has a process group of its own, so that its children end with it. */
export class Background {
  readonly name: string;
  /** Standard output and standard error. */
  output = '';
  /** Resolves with the exit code, or with null after a signal. */
  readonly ended: Promise<number | null>;
  readonly #child: ChildProcess;

  constructor(name: string, [program, ...args]: readonly string[], options: BackgroundOptions) {
    this.name = name;
    this.#child = spawn(program!, args, {
      ...options,
      env: { ...process.env, ...options.env },
      detached: true,
    });
    running.add(this);
    const append = (text: string): void => {
      this.output += text;
    };
    this.#child.stdout!.setEncoding('utf8').on('data', append);
    this.#child.stderr!.setEncoding('utf8').on('data', append);
    this.#child.stdin!.on('error', () => {});
    this.ended = new Promise((resolve) => {
      this.#child.on('error', (error) => append(error.message));
      this.#child.on('close', (code) => {
        running.delete(this);
        resolve(code);
      });
    });
  }

  get isRunning(): boolean {
    return running.has(this);
  }

  send(line: string): void {
    this.#child.stdin!.write(`${line}\n`);
  }

  /** Waits until the output after `offset` matches. Fails at once if the process has ended without that. */
  waitFor(pattern: RegExp, offset = 0): Promise<RegExpExecArray> {
    const find = (): RegExpExecArray => {
      const match = pattern.exec(this.output.slice(offset));
      if (match === null && !this.isRunning) throw new Error(`${this.name} has ended without ${pattern}`);
      return match ?? (false as never);
    };
    return eventually(find, { pollMs: 20, details: () => `${this.name} has not printed ${pattern}` });
  }

  signal(signal: NodeJS.Signals): void {
    try {
      process.kill(-this.#child.pid!, signal);
    } catch {
      // The group has ended.
    }
  }

  describe(): string {
    return `--- ${this.name}\n${this.output.slice(-SHOWN_CHARS)}`;
  }
}
