/** Options of every request. */
import type { Metadata } from '../../../rpc/transport/index.ts';
import { OptionRules } from '../checks/options.ts';
import { BOOLEAN, isObject, MILLISECONDS, rule, SIGNAL, STRING } from '../checks/values.ts';

/** The options that every request takes. */
export interface CallOptions {
  /** Cancels the request, which then rejects with a `CancelledError`. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The time limit for the whole request, including connecting and retries. With 0 or `Infinity`, only the wait for a
   * connection is limited, by the client's `offlineMs`.
   */
  readonly timeoutMs?: number | undefined;
  /** gRPC metadata to send with the request, as an object or as pairs of name and value. */
  readonly metadata?: Metadata | Readonly<Record<string, string>> | undefined;
  /**
   * Makes a member that has no leader reject the request at once, so that the client can try another one. Default: true for
   * every request that a member cannot answer alone.
   */
  readonly requireLeader?: boolean | undefined;
  /** Sends the request to this endpoint only. It need not be one of the client's endpoints. */
  readonly endpoint?: string | undefined;
}

export function hasTimeLimit({ timeoutMs = 0 }: CallOptions): boolean {
  return timeoutMs > 0 && timeoutMs !== Number.POSITIVE_INFINITY;
}

export function pairsOf(metadata: CallOptions['metadata']): Metadata | undefined {
  if (metadata === undefined || Array.isArray(metadata)) return metadata as Metadata | undefined;
  return Object.entries(metadata as Record<string, string>).map(([name, value]) => [
    name.toLowerCase(),
    value,
  ]);
}

const isPair = (pair: unknown): boolean =>
  Array.isArray(pair) && pair.length === 2 && pair.every(STRING.accepts);

export const CALL_RULES = {
  signal: SIGNAL,
  timeoutMs: MILLISECONDS,
  metadata: rule(
    'an object of strings, or an array of [name, value] pairs',
    (value) => isObject(value) && pairsOf(value as Record<string, string>)!.every(isPair),
  ),
  requireLeader: BOOLEAN,
  endpoint: STRING,
};

export const CALL_OPTIONS = new OptionRules(CALL_RULES, ['fence', 'dryRun', /^if-/]);

/** A method as the client needs it for a call. */
export interface MethodTraits {
  /** `/package.Service/Method`. */
  readonly path: string;
  /** Making the request twice does what making it once does: it is repeated when its fate is unknown. */
  readonly isRepeatable: boolean;
  /** No member can answer it alone. */
  readonly needsLeader: boolean;
  /** It takes as long as it takes: there is no deadline but the caller's. */
  readonly isOpenEnded: boolean;
}
