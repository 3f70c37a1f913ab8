/** The log for a person at a terminal: short lines, with errors and remedies on lines of their own. */
import { isatty } from 'node:tty';
import { type LogLevel, type LogSink, Reworded } from '../../base/platform/index.ts';
import { printable } from '../../base/stdx/index.ts';
import { JsonLog, LINES_DROPPED, LOG_QUEUE_BYTES_MAX, type LogOptions } from '../../host/node/json-log.ts';
import { openStandardStream } from '../../host/node/log-destination.ts';
import { LogWriter } from '../../host/node/log-writer.ts';
import { briefLine, type Fields, type Line } from './log-wording.ts';
import { StepProgress, type TextOutput } from './step-progress.ts';

const LABELS: Readonly<Record<LogLevel, readonly [text: string, colour: number] | undefined>> = {
  debug: ['debug:', 2],
  info: undefined,
  warn: ['warning:', 33],
  error: ['error:', 31],
  fatal: ['fatal:', 31],
};

/** Fields that hold sentences, in the order in which they are shown. */
const PROSE = ['error', 'reason', 'because', 'remedy', 'stacktrace'];
/** Starts a sentence in an error that says what to do. */
const ADVICE = /(?<=\.) (?=To (?:repair it|use this data anyway), )/;
/** As wide as the time. */
const INDENT = ' '.repeat(9);

/** An identical warning is shown again only after this time. */
const REPEAT_MS = 30_000;
const WARNINGS_REMEMBERED_MAX = 1000;

const DESCRIPTORS: Readonly<Record<string, number>> = { default: 2, stderr: 2, stdout: 1 };

export interface TerminalOptions {
  /** Shows every line as it is worded in the log. Otherwise routine lines and repeated warnings are left out. */
  readonly isComplete: boolean;
  readonly usesColour?: boolean;
}

export class TerminalLog implements LogSink {
  readonly progress: StepProgress;
  readonly #output: TextOutput;
  readonly #options: TerminalOptions;
  readonly #warnedAt = new Map<string, number>();
  #hasStarted = false;
  #consoleLink: string | undefined;

  constructor(output: TextOutput, options: TerminalOptions) {
    this.#output = output;
    this.#options = options;
    this.progress = new StepProgress(output);
  }

  /** The link that was logged last. */
  get consoleLink(): string | undefined {
    return this.#consoleLink;
  }

  log(level: LogLevel, message: string, fields: Fields = {}): void {
    if (message === Reworded.CONSOLE_LINK) this.#consoleLink = String(fields['link']);
    const line = this.#options.isComplete ? { message, fields } : this.#brief(level, { message, fields });
    if (line === undefined) return;
    const [head, ...details] = linesOf(line).map(printable);
    const text = [this.#labelOf(level) + head, ...details].join(`\n${INDENT}`);
    if (level === 'warn' && !this.#options.isComplete && this.#isRepeated(text)) return;
    this.#write(`${this.#paint(2, new Date().toTimeString().slice(0, 8))} ${text}`);
  }

  /** Prints the lines that end a start. From then on, changes of the member's state are shown. */
  started(lines: readonly string[]): void {
    this.#hasStarted = true;
    if (lines.length > 0) this.#write(lines.map(printable).join('\n'));
  }

  #brief(level: LogLevel, line: Line): Line | undefined {
    if (line.message === Reworded.CONSOLE_LINK && this.#hasStarted)
      return { message: `Console: ${this.#consoleLink}`, fields: {} };
    const brief = briefLine(level !== 'info' && level !== 'debug', line, this.#hasStarted);
    // The console explains why a member waits, so its link cannot wait for the start lines.
    if (brief === undefined || line.message !== Reworded.NOT_PUBLISHED || this.#consoleLink === undefined)
      return brief;
    return { ...brief, fields: { ...brief.fields, remedy: `open the console at ${this.#consoleLink}` } };
  }

  #isRepeated(text: string): boolean {
    const now = performance.now();
    if (now - (this.#warnedAt.get(text) ?? -REPEAT_MS) < REPEAT_MS) return true;
    if (this.#warnedAt.size >= WARNINGS_REMEMBERED_MAX) this.#warnedAt.clear();
    this.#warnedAt.set(text, now);
    return false;
  }

  #labelOf(level: LogLevel): string {
    const label = LABELS[level];
    return label === undefined ? '' : `${this.#paint(label[1], label[0])} `;
  }

  #paint(code: number, text: string): string {
    return this.#options.usesColour === true ? `\x1b[${code}m${text}\x1b[0m` : text;
  }

  #write(text: string): void {
    this.progress.clear();
    this.#output.write(`${text}\n`);
  }
}

/** Returns the message with its short fields, and then the sentences. */
export function linesOf({ message, fields }: Line): string[] {
  // Some sizes are logged twice, as `NAME-bytes` and rounded as `NAME`.
  const isRepeated = (name: string): boolean =>
    name.endsWith('-bytes') && name.replace(/-bytes$/, '') in fields;
  const short = Object.entries(fields)
    .filter(([name, value]) => !PROSE.includes(name) && value !== undefined && !isRepeated(name))
    .map(([name, value]) => `${name}: ${textOf(value)}`);
  const sentences = PROSE.filter((name) => fields[name] !== undefined).flatMap((name) => {
    const text = `${name === 'remedy' ? 'What to do: ' : ''}${textOf(fields[name])}`;
    return text.split('\n').flatMap((part) => part.split(ADVICE));
  });
  return [short.length === 0 ? message : `${message.trimEnd()} (${short.join(', ')})`, ...sentences];
}

function textOf(value: unknown): string {
  if (typeof value === 'bigint') return BigInt.asUintN(64, value).toString(16);
  if (value instanceof Error) return value.message;
  if (Array.isArray(value)) return value.map(textOf).join(' ');
  if (typeof value !== 'object' || value === null) return String(value);
  const entries = Object.entries(value).map(([name, each]) => `${name}: ${textOf(each)}`);
  return `{${entries.join(', ')}}`;
}

export function usesColour(): boolean {
  return !process.env['NO_COLOR'] && process.env['TERM'] !== 'dumb';
}

/**
 * Opens a log in which a terminal gets readable lines, and all other outputs get `options.format`. Throws
 * LogOutputError.
 */
export function openReadableLog(
  options: LogOptions,
  isComplete: boolean,
): { readonly log: JsonLog; readonly terminal: TerminalLog | undefined } {
  const isTerminal = (name: string): boolean =>
    Object.hasOwn(DESCRIPTORS, name) && isatty(DESCRIPTORS[name]!);
  const name = options.outputs.find(isTerminal);
  if (name === undefined) return { log: new JsonLog(options), terminal: undefined };
  const terminalWriter = new LogWriter(openStandardStream(DESCRIPTORS[name]!), {
    queueBytesMax: LOG_QUEUE_BYTES_MAX,
    droppedLine: (count) => `warning: ${LINES_DROPPED} (count: ${count})\n`,
  });
  const write = (text: string): void => terminalWriter.write(options.mask?.(text) ?? text);
  const terminal = new TerminalLog({ isTTY: true, write }, { isComplete, usesColour: usesColour() });
  const outputs = options.outputs.filter((each) => !isTerminal(each));
  return { log: new JsonLog({ ...options, outputs, terminal, terminalWriter }), terminal };
}
