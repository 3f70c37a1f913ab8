/**
 * Where a log line comes from, as `folder/file:line` (etcd's `caller`). A stack costs tens of microseconds, more than the
 * line itself, so it is taken once for each message.
 */
import { sourceLineOf } from './source-lines.ts';

/** Far more than the messages in the source, so only dynamically built texts reach this limit. */
const MESSAGES_MAX = 1000;

/** Files that only pass lines on. */
const PASSES_ON = /(?:json|peer|terminal)-log\.[a-z]+$/;

const FRAMES_MAX = 4;

/** zap's sampling: the first 100 lines of a message in each second are written, and then every 100th. */
const REPEATS_MAX = 100;
const REPEATS_EACH = 100;
const SECOND_MS = 1000;

/** Statistics of a message. */
export interface KnownMessage {
  readonly caller: string;
  second: number;
  /** Its lines in that second. */
  count: number;
}

/**
 * True if this line may be written. Repeated messages, which an attacker can trigger, must not fill the disk.
 */
export function mayRepeat(message: KnownMessage, now: number): boolean {
  const second = Math.floor(now / SECOND_MS);
  if (message.second !== second) {
    message.second = second;
    message.count = 0;
  }
  const before = message.count++;
  return before < REPEATS_MAX || (before - REPEATS_MAX) % REPEATS_EACH === REPEATS_EACH - 1;
}

/** The frames above `below`, the nearest first. */
function framesAbove(below: (...args: never[]) => unknown): readonly NodeJS.CallSite[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  const holder: { stack?: readonly NodeJS.CallSite[] } = {};
  Error.stackTraceLimit = FRAMES_MAX;
  Error.prepareStackTrace = (_error, frames) => frames;
  Error.captureStackTrace(holder, below);
  const frames = holder.stack ?? [];
  Error.stackTraceLimit = stackTraceLimit;
  Error.prepareStackTrace = prepareStackTrace;
  return frames;
}

export class LogCallers {
  readonly #known = new Map<string, KnownMessage>();

  /** The message, with the first caller of `log` that had it. */
  of(message: string, log: (...args: never[]) => unknown): KnownMessage {
    const known = this.#known.get(message);
    if (known !== undefined) return known;
    const frames = framesAbove(log).map((each) =>
      sourceLineOf(each.getFileName() ?? 'unknown', each.getLineNumber() ?? 0),
    );
    const { file = 'unknown', line = 0 } =
      frames.find((each) => !PASSES_ON.test(each.file)) ?? frames[0] ?? {};
    const made = { caller: `${file.split(/[/\\]/).slice(-2).join('/')}:${line}`, second: 0, count: 0 };
    if (this.#known.size >= MESSAGES_MAX) this.#known.clear();
    this.#known.set(message, made);
    return made;
  }
}
