/**
 * etcd's log line: one JSON object with `level`, `ts`, `caller`, `msg` and then the fields in order (zap's production encoder).
 * Identifiers are expected as lower-case hexadecimal text; a bigint is written that way.
 */

import { existsSync } from 'node:fs';
import type { LogLevel, LogSink, Progress } from '../../base/platform/index.ts';
import { type LogRotation, RotatingFile } from './fs/rotating-file.ts';
import { LogCallers, mayRepeat } from './log-caller.ts';
import { type LogDestination, openLogFile, openStandardStream } from './log-destination.ts';
import { LogWriter } from './log-writer.ts';
import { sourceStackOf } from './source-lines.ts';

const SEVERITY: Record<LogLevel, number> = { debug: 0, info: 1, warn: 2, error: 3, fatal: 6 };

/** The journal takes a line's priority from such a prefix, and removes it (sd-daemon(3)). */
const PRIORITIES: Record<LogLevel, string> = {
  debug: '<7>',
  info: '<6>',
  warn: '<4>',
  error: '<3>',
  fatal: '<2>',
};

const JOURNAL = 'systemd/journal';

/** About 4,000 lines for each destination, which outlast the restart of a log collector. */
export const LOG_QUEUE_BYTES_MAX = 1024 * 1024;

/** How long a process that is about to end tries to write its last lines. */
const LAST_LINES_MS = 1000;

export const LINES_DROPPED = 'dropped log lines because the output did not take them';

/** A file that cannot be opened. `message` is for the operator. */
export class LogOutputError extends Error {
  override readonly name = 'LogOutputError';
}

export interface LogOptions {
  readonly level: LogLevel;
  readonly format: 'json' | 'console';
  /** `stderr`, `stdout`, `systemd/journal`, or file paths. */
  readonly outputs: readonly string[];
  /** Applies to files. If undefined, they grow without limit. */
  readonly rotation?: LogRotation | undefined;
  /** Also receives each line that is written, and formats it by itself. */
  readonly terminal?: LogSink;
  /** What `terminal` writes to. It is closed with the log. */
  readonly terminalWriter?: LogWriter;
  /** Removes secrets from each line. A member's log does without, so that it names users' keys and roles as they are. */
  readonly mask?: (line: string) => string;
}

function destinationOf(name: string, rotation: LogRotation | undefined): LogDestination {
  if (name === 'stdout') return openStandardStream(1);
  if (name === 'stderr' || name === 'default' || name === JOURNAL) return openStandardStream(2);
  try {
    if (rotation !== undefined) return new RotatingFile(name, rotation);
    return openLogFile(name);
  } catch (error) {
    throw new LogOutputError(`cannot write the log to ${name}: ${(error as Error).message}`);
  }
}

/** Without a journal, etcd writes plain lines to standard error. */
function hasJournal(): boolean {
  return Boolean(process.env['JOURNAL_STREAM']) || existsSync('/run/systemd/journal/socket');
}

interface Output {
  readonly writer: LogWriter;
  readonly hasPriorities: boolean;
}

function plain(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return BigInt.asUintN(64, value).toString(16);
  if (value instanceof Error) return value.message;
  return value;
}

/** `2006-01-02T15:04:05.000000Z`: microseconds are what etcd prints; the clock gives milliseconds. */
function timestamp(): string {
  return new Date().toISOString().replace('Z', '000Z');
}

export class JsonLog implements LogSink {
  readonly #threshold: number;
  readonly #format: 'json' | 'console';
  readonly #outputs: readonly Output[];
  /** The outputs and the terminal. */
  readonly #writers: readonly LogWriter[];
  readonly #mask: (line: string) => string;
  readonly #callers = new LogCallers();
  readonly #terminal: LogSink | undefined;
  readonly progress: Progress | undefined;

  /** Throws {@link LogOutputError}. */
  constructor(options: LogOptions) {
    this.#threshold = SEVERITY[options.level];
    this.#format = options.format;
    this.#mask = options.mask ?? ((line) => line);
    this.#terminal = options.terminal;
    this.progress = options.terminal?.progress;
    this.#outputs = options.outputs.map((name) => {
      const hasPriorities = name === JOURNAL && hasJournal();
      const droppedLine = (count: number): string => {
        const { caller } = this.#callers.of(LINES_DROPPED, this.#callers.of);
        return (
          (hasPriorities ? PRIORITIES.warn : '') + this.#lineOf('warn', caller, LINES_DROPPED, { count })
        );
      };
      const destination = destinationOf(name, options.rotation);
      const writer = new LogWriter(destination, { queueBytesMax: LOG_QUEUE_BYTES_MAX, droppedLine });
      return { writer, hasPriorities };
    });
    this.#writers = this.#outputs.map(({ writer }) => writer).concat(options.terminalWriter ?? []);
    process.once('exit', this.closeSync);
  }

  get droppedCount(): number {
    return this.#writers.reduce((sum, { droppedCount }) => sum + droppedCount, 0);
  }

  log(
    level: LogLevel,
    message: string,
    fields: Readonly<Record<string, unknown>> = {},
    logger?: string,
  ): void {
    if (SEVERITY[level] < this.#threshold) return;
    // A named logger's messages are built dynamically, so it is looked up by its name.
    const known = this.#callers.of(logger ?? message, this.log);
    if (logger === undefined && !mayRepeat(known, Date.now())) return;
    const { stacktrace } = fields;
    const shown =
      typeof stacktrace === 'string' ? { ...fields, stacktrace: sourceStackOf(stacktrace) } : fields;
    this.#terminal?.log(level, message, shown);
    const line = this.#mask(this.#lineOf(level, known.caller, message, shown, logger));
    for (const { writer, hasPriorities } of this.#outputs)
      writer.write(hasPriorities ? PRIORITIES[level] + line : line);
  }

  /** See {@link LogWriter.mayBlock}. */
  setMayBlock(mayBlock: boolean): void {
    for (const { writer } of this.#outputs) writer.mayBlock = mayBlock;
  }

  /** Waits up to a second for the last lines to be written. */
  async close(): Promise<void> {
    const deadline = performance.now() + LAST_LINES_MS;
    await Promise.all(this.#writers.map((writer) => writer.close(deadline)));
    process.off('exit', this.closeSync);
  }

  /** Like {@link close}, but blocks. It runs by itself when the process exits. */
  readonly closeSync = (): void => {
    const deadline = performance.now() + LAST_LINES_MS;
    for (const writer of this.#writers) writer.closeSync(deadline);
  };

  #lineOf(level: LogLevel, caller: string, message: string, fields: object, logger?: string): string {
    const ts = timestamp();
    if (this.#format === 'json')
      return `${JSON.stringify({ level, ts, logger, caller, msg: message, ...fields }, plain)}\n`;
    const names = logger === undefined ? [caller] : [logger, caller];
    return `${[ts, level, ...names, message, JSON.stringify(fields, plain)].join('\t')}\n`;
  }
}
