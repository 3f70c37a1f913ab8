/** Options of a client connection. */
import type { Clock } from '../../../base/platform/index.ts';
import type { FlushQueue } from '../http2/flush-queue.ts';
import type { KeepaliveOptions } from '../http2/keepalive.ts';

export interface ClientOptions {
  readonly clock: Clock;
  /** `:authority` of the requests: host and port. */
  readonly authority: string;
  readonly scheme?: 'http' | 'https';
  readonly userAgent?: string;
  /** The largest response message accepted. Default: no limit. */
  readonly maxRecvMessageBytes?: number;
  /** What the server may send on a stream that is paused. Default: enough for a long and fast link. */
  readonly streamWindowBytes?: number | undefined;
  /** Detects a server that dies after its first response. Without this option no pings are sent. */
  readonly keepalive?: KeepaliveOptions;
  /** Receives the round-trip time of each keepalive ping. */
  readonly onRoundTrip?: (ms: number) => void;
  /** One for all connections of a program; without it the connection has its own. */
  readonly flushQueue?: FlushQueue;
  /**
   * Called once the server has sent HTTP/2, which shows that the process is alive and not only its kernel.
   */
  readonly onReady?: () => void;
  /** The connection is over, after its calls have ended. */
  readonly onClose?: (reason: string) => void;
}
