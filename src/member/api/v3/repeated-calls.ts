/** Recognizes a call that comes back after its refusals, which suggests that no other member serves it either. */
import type { ServerCall } from '../../../rpc/transport/index.js';
import { REFUSAL_DELAY_MS_MAX } from './limits.js';

/** The attempts of a call have the same deadline, except for the varying delay of the network. */
const DEADLINE_PRECISION_MS = 100;
/** Different calls can have the same deadline by chance, but rarely this many in a row. */
const ATTEMPTS_MIN = 4;
const CALLS_MAX = 10_000;

export class RepeatedCalls {
  readonly #calls = new Map<string, { count: number; countedAt: number }>();

  /** Counts an attempt, and returns true if the call keeps coming back. A call without a deadline cannot be recognized. */
  note(call: Pick<ServerCall, 'path' | 'timeoutMs' | 'remoteAddress'>, now: number): boolean {
    if (!Number.isFinite(call.timeoutMs)) return false;
    // The port changes with each GOAWAY.
    const host = call.remoteAddress?.replace(/:\d+$/, '');
    const key = `${host} ${call.path} ${Math.round((now + call.timeoutMs) / DEADLINE_PRECISION_MS)}`;
    const seen = this.#calls.get(key) ?? { count: 0, countedAt: Number.NEGATIVE_INFINITY };
    // What arrives before the last attempt was refused is another call.
    if (now - seen.countedAt >= REFUSAL_DELAY_MS_MAX) {
      seen.count++;
      seen.countedAt = now;
    }
    this.#calls.delete(key);
    this.#calls.set(key, seen);
    if (this.#calls.size > CALLS_MAX) this.#calls.delete(this.#calls.keys().next().value!);
    return seen.count >= ATTEMPTS_MIN;
  }
}
