/**
 * Where a command reads and writes: the process's own streams, or a test's. What only some commands need of Node.js is
 * loaded when they do.
 */
import type { ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import type { ReadStream } from 'node:tty';
import type { Progress } from '../../base/platform/index.ts';
import { withoutPasswords } from '../../base/stdx/index.ts';
import { fileProblem } from '../tool/file-problem.ts';
import { withoutSecretWords } from '../tool/secret-words.ts';
import { StepProgress } from '../tool/step-progress.ts';
import { InputLines } from './input-lines.ts';

const END_OF_TEXT = '\u0003';
const END_OF_INPUT = '\u0004';
const PROGRESS_WIDTH = 50;
const DELETE = '\u007f';

export interface Streams {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
  readonly errors: NodeJS.WritableStream;
}

export type Environment = Readonly<Record<string, string | undefined>>;

export class Terminal {
  readonly environment: Environment;
  readonly output: NodeJS.WritableStream;
  /** No diagnostic line repeats the passwords among these words. */
  commandLine: readonly string[] = [];
  readonly #streams: Streams;
  #input: NodeJS.ReadableStream | undefined;
  #lines: InputLines | undefined;

  constructor(streams: Streams, environment: Environment) {
    this.#streams = streams;
    this.output = streams.output;
    this.environment = environment;
  }

  get input(): NodeJS.ReadableStream {
    return (this.#input ??= this.#streams.input);
  }

  get lines(): InputLines {
    return (this.#lines ??= new InputLines(this.input));
  }

  get errors(): NodeJS.WritableStream {
    return this.#streams.errors;
  }

  /** Writes one diagnostic line to standard error. */
  note(line: string): void {
    this.errors.write(`${withoutPasswords(withoutSecretWords(line, this.commandLine))}\n`);
  }

  /** Returns a line for the progress of long steps, if errors go to a terminal. */
  openProgress(): Progress | undefined {
    return (this.errors as { isTTY?: boolean }).isTTY === true ? new StepProgress(this.errors) : undefined;
  }

  /** A progress bar, from 0 to 1, if errors go to a terminal. */
  showProgress(part: number): void {
    if ((this.errors as { isTTY?: boolean }).isTTY !== true) return;
    const done = Math.round(part * PROGRESS_WIDTH);
    const bar = '='.repeat(done).padEnd(PROGRESS_WIDTH, '-');
    this.errors.write(`\r[${bar}] ${(part * 100).toFixed(0).padStart(3)}%${part === 1 ? '\n' : ''}`);
  }

  /** Returns the next line of input, or undefined after the last. */
  async readLine(): Promise<string | undefined> {
    const { text, isComplete } = await this.lines.next();
    return isComplete || text !== '' ? text : undefined;
  }

  async readAll(): Promise<Uint8Array> {
    const { buffer } = await import('node:stream/consumers');
    return buffer(this.input);
  }

  /** Asks for a password, which a terminal does not show. */
  async readPassword(prompt: string): Promise<string> {
    this.output.write(prompt);
    const input = this.input as ReadStream;
    if (input.isTTY !== true) {
      const line = (await this.readLine()) ?? '';
      this.output.write('\n');
      return line;
    }
    input.setRawMode(true);
    input.setEncoding('utf8');
    try {
      return await typed(input);
    } finally {
      input.setRawMode(false);
      this.output.write('\n');
    }
  }

  /** Runs a program with the same output and terminal. `onStart` gets its process ID. */
  async run(
    program: readonly string[],
    environment: Environment,
    onStart?: (pid: number) => void,
  ): Promise<ProgramEnd> {
    const { spawn } = await import('node:child_process');
    const [name, ...args] = program;
    const outputs = [this.output, this.errors];
    const fds = outputs.map((stream) => (stream as { fd?: number }).fd ?? ('pipe' as const));
    let child: ChildProcess;
    try {
      child = spawn(name!, args, { env: { ...this.environment, ...environment }, stdio: ['ignore', ...fds] });
    } catch (error) {
      // Node.js throws some errors, and emits the others.
      return unstarted(name!, error as Error);
    }
    if (child.pid !== undefined) onStart?.(child.pid);
    child.stdout?.on('data', (piece) => this.output.write(piece));
    child.stderr?.on('data', (piece) => this.errors.write(piece));
    return new Promise((resolve) => {
      child.on('error', (error) => resolve(unstarted(name!, error)));
      child.on('close', (code, signal) => {
        if (code === 0) resolve({ code, problem: '' });
        else
          resolve({ code: code ?? 1, problem: code === null ? `signal: ${signal}` : `exit status ${code}` });
      });
    });
  }

  /** Aborted by the first SIGINT or SIGTERM; a second one kills the process. */
  stopSignal(): AbortSignal {
    const stopping = new AbortController();
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stopping.abort());
    return stopping.signal;
  }

  /** Calls `last` if SIGINT or SIGTERM arrives during `work`. The signal then ends the process as usual. */
  async beforeSignalEnds(work: Promise<void>, last: () => void): Promise<void> {
    const signals = ['SIGINT', 'SIGTERM'] as const;
    const end = (signal: NodeJS.Signals): void => {
      last();
      exitBy(signal);
    };
    for (const signal of signals) process.once(signal, end);
    await work.finally(() => {
      for (const signal of signals) process.off(signal, end);
    });
  }

  /** Unread input must not keep the process alive. */
  close(): void {
    (this.#input as { destroy?: () => void } | undefined)?.destroy?.();
  }
}

export interface ProgramEnd {
  readonly code: number;
  /** '' if all was well. */
  readonly problem: string;
  readonly isUnstarted?: boolean;
}

/** Ends the process as the signal does when it has no handler. */
function exitBy(signal: NodeJS.Signals): never {
  process.removeAllListeners(signal).kill(process.pid, signal);
  // The first process of a container is not ended by a signal without a handler.
  process.exit(128 + constants.signals[signal]);
}

/** Explains why a program could not start, in the terms that a shell user knows. */
function unstarted(name: string, error: Error): ProgramEnd {
  const problem = name.includes('/')
    ? `fork/exec ${name}: ${fileProblem(error)}`
    : `exec: ${JSON.stringify(name)}: executable file not found in $PATH`;
  return { code: 1, problem, isUnstarted: true };
}

function typed(input: ReadStream): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const onData = (piece: string): void => {
      for (const character of piece) {
        if (character === END_OF_TEXT) {
          input.off('data', onData);
          reject(new InterruptedError('interrupted'));
          return;
        }
        if (character === '\r' || character === '\n' || character === END_OF_INPUT) {
          input.off('data', onData);
          resolve(text);
          return;
        }
        text = character === DELETE || character === '\b' ? text.slice(0, -1) : text + character;
      }
    };
    input.on('data', onData);
    input.resume();
  });
}

/** Ctrl-C while a password was typed, or a check ran. */
export class InterruptedError extends Error {
  override readonly name = 'InterruptedError';
}
