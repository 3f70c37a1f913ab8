/** Options of a server connection. */
import type { ClientCertificate, Clock, LogSink } from '../../../base/platform/index.ts';
import type { FlushQueue } from '../http2/flush-queue.ts';
import type { KeepaliveOptions } from '../http2/keepalive.ts';
import { ASSEMBLY_BYTES_MAX, STREAM_WINDOW_BYTES } from '../http2/limits.ts';
import type { Intake } from '../intake.ts';
import type { UnsentBytes } from '../unsent-bytes.ts';
import type { ServiceTable } from './call.ts';
import type { CallCounters } from './call-counters.ts';
import type { HttpCallHandler } from './http-call.ts';
import type { QueuePlaces } from './queue-places.ts';
import type { SlowCalls } from './slow-calls.ts';
import type { WriteProgress } from './write-progress.ts';

export interface ServerKeepaliveOptions extends Pick<KeepaliveOptions, 'toleratesSilence'> {
  /** A client that pings more often is disconnected. */
  readonly minTimeMs: number;
  /** Lets a client ping without a call. */
  readonly permitWithoutStream: boolean;
  /** Silence after which we ping, and then wait `timeoutMs`; 0 for never. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

export interface ServerOptions {
  /** Returns when the input that is being read arrived, if the connection was held then. */
  readonly heldSince?: (() => number | undefined) | undefined;
  /** Called when a handler has added to the connection's `heldBytes`. */
  readonly onHeld?: (() => void) | undefined;
  readonly services: ServiceTable;
  readonly clock: Clock;
  readonly maxRecvMessageBytes: number;
  /** Further streams are refused. */
  readonly maxConcurrentStreams: number;
  /** The calls that a client is asked to have open at most, apart from the open-ended ones. By default there is no such limit. */
  readonly ordinaryCallsMax?: (() => number) | undefined;
  /**
   * True for the path of a call that may last as long as its client wants. The service of such a gRPC call must count
   * `OPEN_ENDED_CALL_BYTES` for it, because the connection does not.
   */
  readonly isOpenEnded?: ((path: string) => boolean) | undefined;
  /** One for all connections of a server; without it a backlog of writes gets no extra streams. */
  readonly writes?: WriteProgress | undefined;
  /** The memory that is left for extra streams. It is negative if some must be taken back. */
  readonly spareBytes?: (() => number) | undefined;
  /** One for all connections of a server; without it the calls of Node.js clients wait in the client, like all others. */
  readonly queuePlaces?: QueuePlaces | undefined;
  readonly keepalive: ServerKeepaliveOptions;
  /** Decompresses gzip. Returns undefined if it is invalid, and 'too large' if it would exceed `maxBytes`. */
  readonly gunzip: (bytes: Uint8Array, maxBytes: number) => Uint8Array | undefined | 'too large';
  /** One for all connections of a server; without it the connection has its own. */
  readonly flushQueue?: FlushQueue;
  /** See `ByteStream`. */
  readonly certificate?: ClientCertificate | undefined;
  /** One for all connections of a server; without it each is bounded by itself. */
  readonly intake?: Intake;
  /** One for all connections of a server. It is told about the responses that the peer has yet to read. */
  readonly unsent?: UnsentBytes;
  /** One for all connections of a server; without it nothing is counted. */
  readonly counters?: CallCounters;
  /** Takes unary calls; without it they are not timed. */
  readonly slowCalls?: SlowCalls;
  /** Serves plain HTTP requests. Without it they are refused (415). */
  readonly onHttpCall?: HttpCallHandler | undefined;
  readonly log?: LogSink;
  /** Called with the reason when the peer rejects our certificate. */
  readonly onDistrusted?: (reason: string) => void;
  readonly onConnectionClose?: () => void;
  /** Carries out `CallSource.keepAway`. Is called at most once. */
  readonly onKeepAway?: () => void;
  /** Is called when a call or the connection is ended because it exceeds a limit of one connection. */
  readonly onFlood?: (reason: string) => void;
  /**
   * Called when a handler or callback throws anything but `MalformedError`, which is a bug. The call has
   * already failed with INTERNAL.
   */
  readonly onHandlerError?: (error: unknown, path: string) => void;
}

export function streamWindowBytesOf({ intake }: Pick<ServerOptions, 'intake'>): number {
  return intake?.windows.streamBytes ?? STREAM_WINDOW_BYTES;
}

/**
 * Bytes of messages begun or waiting that one connection may have: {@link ASSEMBLY_BYTES_MAX}, but never less
 * than one message of the largest size plus one stream window, so that any message within the size limit can
 * be received.
 */
export function assemblyBytesMaxOf(options: Pick<ServerOptions, 'maxRecvMessageBytes' | 'intake'>): number {
  return Math.max(ASSEMBLY_BYTES_MAX, options.maxRecvMessageBytes + streamWindowBytesOf(options));
}
