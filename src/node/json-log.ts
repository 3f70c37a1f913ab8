/**
 * etcd's log line: one JSON object with `level`, `ts`, `caller`, `msg` and then the fields in order (zap's production encoder).
 * Identifiers are expected as lower-case hexadecimal text; a bigint is written that way.
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import type { LogLevel, LogSink, Progress } from '../platform/index.js';
import { type LogRotation, RotatingFile } from './fs/rotating-file.js';
import { LogCallers, mayRepeat } from './log-caller.js';

const SEVERITY: Record<LogLevel, number> = { debug: 0, info: 1, warn: 2, error: 3, fatal: 6 };

/** A file that cannot be opened. `message` is for the operator. */
export class LogOutputError extends Error {
  override readonly name = 'LogOutputError';
}

export interface LogOptions {
  readonly level: LogLevel;
  readonly format: 'json' | 'console';
  /** `stderr`, `stdout`, or file paths. */
  readonly outputs: readonly string[];
  /** Applies to files. If undefined, they grow without limit. */
  readonly rotation?: LogRotation | undefined;
  /** Also receives each line that is written, and formats it by itself. */
  readonly terminal?: LogSink;
}

/** Where lines go. */
interface Output {
  write(text: string): void;
  close(): void;
}

/** One of the process's streams, or a file that grows. */
class DescriptorOutput implements Output {
  readonly #descriptor: number;
  readonly #isOwn: boolean;

  constructor(descriptor: number, isOwn: boolean) {
    this.#descriptor = descriptor;
    this.#isOwn = isOwn;
  }

  write(text: string): void {
    writeSync(this.#descriptor, text);
  }

  close(): void {
    if (this.#isOwn) closeSync(this.#descriptor);
  }
}

function outputOf(name: string, rotation: LogRotation | undefined): Output {
  if (name === 'stdout') return new DescriptorOutput(1, false);
  if (name === 'stderr' || name === 'default' || name === 'systemd/journal') {
    return new DescriptorOutput(2, false);
  }
  try {
    if (rotation !== undefined) return new RotatingFile(name, rotation);
    return new DescriptorOutput(openSync(name, 'a', 0o600), true);
  } catch (error) {
    throw new LogOutputError(`cannot write the log to ${name}: ${(error as Error).message}`);
  }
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
  readonly #outputs: Output[];
  readonly #callers = new LogCallers();
  readonly #terminal: LogSink | undefined;
  readonly progress: Progress | undefined;

  /** Throws {@link LogOutputError}. */
  constructor(options: LogOptions) {
    this.#threshold = SEVERITY[options.level];
    this.#format = options.format;
    this.#terminal = options.terminal;
    this.progress = options.terminal?.progress;
    this.#outputs = options.outputs.map((name) => outputOf(name, options.rotation));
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
    this.#terminal?.log(level, message, fields);
    const { caller } = known;
    const ts = timestamp();
    const line =
      this.#format === 'json'
        ? JSON.stringify({ level, ts, logger, caller, msg: message, ...fields }, plain)
        : [
            ts,
            level,
            ...(logger === undefined ? [] : [logger]),
            caller,
            message,
            JSON.stringify(fields, plain),
          ].join('\t');
    for (const output of this.#outputs) {
      try {
        output.write(`${line}\n`);
      } catch {
        // A log that cannot be written (a closed pipe, a full disk) must not stop the store.
      }
    }
  }

  close(): void {
    for (const output of this.#outputs.splice(0)) output.close();
  }
}
