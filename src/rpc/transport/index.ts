/**
 * HTTP/2 and gRPC for servers and clients, implemented on a plain byte stream so that they also run in the simulator.
 * Messages pass through as bytes, which `src/rpc/wire` encodes and decodes.
 *
 * `http2` implements frames, HPACK and flow control, `grpc` implements calls on top of them, and `http1` parses
 * HTTP/1.1 responses and chunked bodies. `intake.ts` is the request memory budget that all connections of a server
 * share. Start with `grpc/call.ts`, which is what a handler sees, and then read `grpc/server-connection.ts` and
 * `http2/connection.ts`.
 */
export { Status } from '../../base/stdx/index.ts';
export type { Claim } from './claims.ts';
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
} from './grpc/call.ts';
export { CallCounters, type ClientCounter, type MethodCounters } from './grpc/call-counters.ts';
export type { OutcomeTimes } from './grpc/call-times.ts';
export type { ClientCall, ClientStream, UnaryDone } from './grpc/client-call.ts';
export { ClientConnection } from './grpc/client-connection.ts';
export type { ClientOptions } from './grpc/client-options.ts';
export type { HttpCall, HttpCallHandler } from './grpc/http-call.ts';
export { OPEN_ENDED_CALL_BYTES, RECV_MESSAGE_BYTES_DEFAULT, SMALL_REQUEST_BYTES_MAX } from './grpc/limits.ts';
export type { Metadata } from './grpc/metadata.ts';
export { QueuePlaces } from './grpc/queue-places.ts';
export { ServerConnection, type ShouldLeave } from './grpc/server-connection.ts';
export type { ServerKeepaliveOptions, ServerOptions } from './grpc/server-options.ts';
export { type SlowCallObserver, SlowCalls, type TimedCall } from './grpc/slow-calls.ts';
export { TIMEOUT_UNIT_MS } from './grpc/timeout.ts';
export { WriteProgress } from './grpc/write-progress.ts';
export { type ResponseHandlers, ResponseReader } from './http1/response-reader.ts';
export { refusalFrames } from './http2/control-frames.ts';
export { type Flushable, FlushQueue } from './http2/flush-queue.ts';
export type { KeepaliveOptions } from './http2/keepalive.ts';
export { SHARED_PIECE_BYTES, SharedPiece } from './http2/shared-piece.ts';
export { Intake, UNGRANTED_MESSAGE_BYTES_MAX } from './intake.ts';
export { type Outlet, UnsentBytes } from './unsent-bytes.ts';
