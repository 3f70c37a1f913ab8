/**
 * HTTP/2 and gRPC for servers and clients, implemented on a plain byte stream so that they also run in the simulator.
 * Messages pass through as bytes, which `src/rpc/wire` encodes and decodes.
 *
 * `http2` implements frames, HPACK and flow control, `grpc` implements calls on top of them, and `http1` parses
 * HTTP/1.1 responses and chunked bodies. `intake.ts` is the request memory budget that all connections of a server
 * share. Start with `grpc/call.ts`, which is what a handler sees, and then read `grpc/server-connection.ts` and
 * `http2/connection.ts`.
 */
export { Status } from '../../base/stdx/index.js';
export type {
  CallSource,
  CallTrace,
  MethodHandler,
  ServerCall,
  ServiceTable,
  SpanAttributes,
  StreamCall,
  StreamHandler,
  UnaryHandler,
} from './grpc/call.js';
export { CallCounters, type ClientCounter, type MethodCounters } from './grpc/call-counters.js';
export type { OutcomeTimes } from './grpc/call-times.js';
export type { ClientCall, ClientStream, UnaryDone } from './grpc/client-call.js';
export { ClientConnection } from './grpc/client-connection.js';
export type { ClientOptions } from './grpc/client-options.js';
export type { HttpCall, HttpCallHandler } from './grpc/http-call.js';
export { OPEN_ENDED_CALL_BYTES, RECV_MESSAGE_BYTES_DEFAULT, SMALL_REQUEST_BYTES_MAX } from './grpc/limits.js';
export type { Metadata } from './grpc/metadata.js';
export { ServerConnection, type ShouldLeave } from './grpc/server-connection.js';
export type { ServerKeepaliveOptions, ServerOptions } from './grpc/server-options.js';
export { type SlowCallObserver, SlowCalls, type TimedCall } from './grpc/slow-calls.js';
export { TIMEOUT_UNIT_MS } from './grpc/timeout.js';
export { WriteProgress } from './grpc/write-progress.js';
export { type ResponseHandlers, ResponseReader } from './http1/response-reader.js';
export { refusalFrames } from './http2/control-frames.js';
export { type Flushable, FlushQueue } from './http2/flush-queue.js';
export type { KeepaliveOptions } from './http2/keepalive.js';
export { SHARED_PIECE_BYTES, SharedPiece } from './http2/shared-piece.js';
export { type Claim, Intake, UNGRANTED_MESSAGE_BYTES_MAX } from './intake.js';
export { type Outlet, UnsentBytes } from './unsent-bytes.js';
