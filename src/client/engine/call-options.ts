/** Options of every request. */
import type { Metadata } from '../../transport/index.js';

export interface CallOptions {
  /** Gives the request up; it rejects with a `CancelledError`. */
  readonly signal?: AbortSignal | undefined;
  /** For the whole request, waiting for a connection and repetition included. 0 or `Infinity`: none. */
  readonly timeoutMs?: number | undefined;
  /** Sent with the request. */
  readonly metadata?: Metadata | undefined;
  /**
   * Has a member without a leader refuse the request at once, so that another one is asked. By default all requests ask
   * for it that a member cannot answer alone.
   */
  readonly requireLeader?: boolean | undefined;
  /** This endpoint alone, listed or not. */
  readonly endpoint?: string | undefined;
}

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
