/** One end of a connection, and the process that holds it. */
import type { Failure } from '../../../base/platform/index.ts';
import type { IncomingRequest, Respond } from '../../../member/peer/index.ts';
import type { FailoverReceiver } from '../../../member/server/index.ts';
import type { Machine } from '../network/machine.ts';

/** One member process and its connection ends. */
export interface WebProcess {
  readonly machine: Machine;
  readonly ends: Set<ConnectionEnd>;
  /** Lets a fault deceive the member. */
  failover?: FailoverReceiver | undefined;
  serve(request: IncomingRequest, respond: Respond): void;
}

export interface ConnectionEnd {
  readonly address: number;
  readonly peerAddress: number;
  /** Undefined until a server has accepted the connection. */
  process: WebProcess | undefined;
  /** True if the process closed it, or knows that the connection is lost. */
  isClosed: boolean;
  onLost: ((failure: Failure) => void) | undefined;
  /** Resets the whole connection. */
  reset(): void;
  /** Nothing passes any more, and neither end is told. */
  hang(): void;
  /** Called when the process dies. Its kernel closes this end, unless the power has failed. */
  abandon(hasPower: boolean): void;
}

/** What the errors of a socket mean to a member. */
export const FAILURES = {
  ECONNREFUSED: { kind: 'refused', text: 'ECONNREFUSED' },
  ECONNRESET: { kind: 'other', text: 'ECONNRESET' },
  ENOTFOUND: { kind: 'unknown-host', text: 'ENOTFOUND' },
  ETIMEDOUT: { kind: 'silent', text: 'ETIMEDOUT' },
} as const satisfies Record<string, Failure>;
