/** Options of a client connection. */
import type { Clock } from '../../platform/index.js';
import type { FlushQueue } from '../http2/flush-queue.js';
import type { KeepaliveOptions } from '../http2/keepalive.js';

export interface ClientOptions {
  readonly clock: Clock;
  /** `:authority` of the requests: host and port. */
  readonly authority: string;
  readonly scheme?: 'http' | 'https';
  readonly userAgent?: string;
  /** Largest answer message accepted; without it there is no limit. */
  readonly maxRecvMessageBytes?: number;
  /** Detects that a server is dead which was heard once; without it there are no pings. */
  readonly keepalive?: KeepaliveOptions;
  /** Takes the time that the answer to each ping of the keepalive took. */
  readonly onRoundTrip?: (ms: number) => void;
  /**
   * Deadlines are kept here and not sent: a call that is too late is reset, which says the same, and one header less is
   * encoded for each call.
   */
  readonly keepsDeadlines?: boolean;
  /** One for all connections of a program; without it the connection has its own. */
  readonly flushQueue?: FlushQueue;
  /** The server has spoken HTTP/2: it is there, and not only its system. */
  readonly onReady?: () => void;
  /** The connection is over, after its calls have ended. */
  readonly onClose?: (reason: string) => void;
}
