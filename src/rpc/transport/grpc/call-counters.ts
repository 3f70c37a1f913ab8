/**
 * A server's counters of its calls: one object for each method, reached from the parsed request head, so that a call
 * costs a few increments and no look-up. The metrics read them.
 */
import { BucketHistogram, Status } from '../../../base/stdx/index.ts';
import { CallTimes } from './call-times.ts';
import { CLIENT_VERSION_CHARACTERS_MAX, CLIENT_VERSIONS_MAX } from './limits.ts';

/** Status codes are 0 to 16. */
const STATUS_CODES = 17;

/** grpc-go's monitoring library has these. */
const HANDLING_SECONDS_BOUNDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** grpc-go's texts for a message that it cannot read. */
const UNREADABLE = /^grpc: (?!trying to send)|^(unexpected )?EOF$/;

export class MethodCounters {
  started = 0;
  /** Messages and their bytes, without the frames around them. */
  received = 0;
  receivedBytes = 0;
  sent = 0;
  sentBytes = 0;
  /** Ended calls by status code. */
  readonly handled = new Float64Array(STATUS_CODES);
  readonly times: CallTimes;
  /** The durations of calls, or undefined if they are not recorded. */
  readonly handlingSeconds: BucketHistogram | undefined;

  constructor(isTimed: boolean, path = '') {
    this.times = new CallTimes(path);
    this.handlingSeconds = isTimed ? new BucketHistogram(HANDLING_SECONDS_BOUNDS) : undefined;
  }

  /** A call that the caller's own deadline or unreadable input has ended counts as canceled, as in etcd, and so raises no alert. */
  countEnd(code: number, message: string, timeoutMs: number): void {
    const isTimedOut = code === Status.DEADLINE_EXCEEDED && timeoutMs !== Number.POSITIVE_INFINITY;
    const isUnreadable = code !== Status.OK && UNREADABLE.test(message);
    this.handled[isTimedOut || isUnreadable ? Status.CANCELLED : code]!++;
  }
}

/** Counts the calls of clients that report the same API version. */
export interface ClientCounter {
  readonly kind: 'unary' | 'stream';
  /** The value of `client-api-version`. */
  readonly version: string;
  count: number;
}

export class CallCounters {
  readonly #isTimed: boolean;
  readonly #methods = new Map<string, MethodCounters>();
  readonly #clients = new Map<string, ClientCounter>();
  /** Counters for calls that never reached a method. */
  readonly unserved = new MethodCounters(false);

  /** If `isTimed`, call durations are measured, at the cost of two clock reads per call. */
  constructor(isTimed = false) {
    this.#isTimed = isTimed;
  }

  /** The counters of the method at a path, made at their first use. */
  of(path: string): MethodCounters {
    let counters = this.#methods.get(path);
    if (counters === undefined) {
      counters = new MethodCounters(this.#isTimed, path);
      this.#methods.set(path, counters);
    }
    return counters;
  }

  /** Clients choose their version strings, so their number is limited; further ones count as unknown. */
  client(kind: ClientCounter['kind'], version: string | undefined): ClientCounter {
    if (version !== undefined && version.length > CLIENT_VERSION_CHARACTERS_MAX)
      return this.client(kind, undefined);
    const key = `${kind} ${version ?? 'unknown'}`;
    let counter = this.#clients.get(key);
    if (counter !== undefined) return counter;
    if (this.#clients.size >= CLIENT_VERSIONS_MAX && version !== undefined) {
      return this.client(kind, undefined);
    }
    counter = { kind, version: version ?? 'unknown', count: 0 };
    this.#clients.set(key, counter);
    return counter;
  }

  /** Path and counters of each method that was used or asked for. */
  methods(): IterableIterator<[string, MethodCounters]> {
    return this.#methods.entries();
  }

  clients(): IterableIterator<ClientCounter> {
    return this.#clients.values();
  }
}
