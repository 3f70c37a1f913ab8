import type { ClientCertificate, PhaseRecorder } from '../../../base/platform/index.ts';
import type { Piece } from '../../../base/stdx/index.ts';

/** The connection of a call. Its calls have the same object. */
export interface CallSource {
  /** The response bytes that the peer has not read yet. */
  readonly unsentBytes?: number;
  /** Lets the peer send that much less, or with a negative count that much more again. */
  withhold?(bytes: number): void;
  /** True if a write that arrives now must be refused, because stalled writes would block the connection's other calls. */
  readonly refusesWrites?: boolean;
  /** Asks the peer to connect again, and lets its next connection wait for a moment. Open calls go on. */
  keepAway?(): void;
}

export interface CallOrigin {
  readonly via: 'gateway' | 'console';
  readonly address: string;
  readonly certificateName?: string;
}

/** Keys are passed as bytes, and IDs as `bigint`. */
export type SpanAttributes = Readonly<Record<string, string | number | bigint | boolean | Uint8Array>>;

/** The trace of a call that was sampled. */
export interface CallTrace {
  readonly id: string;
  /** Begins a span for a part of a stream, and returns the function that ends it. It ends with the stream at the latest. */
  child(name: string, attributes: SpanAttributes): () => void;
  end(code: number, message: string): void;
}

/**
 * One RPC as a service sees it on the server side.
 *
 * Message bytes are passed as (buffer, start, end) so that no view object is made per request. A handler may keep the
 * buffer it is given (it does not change any more) but must not write to it. Bytes passed to `reply` and `send` are
 * copied before the call returns: the caller reuses its scratch buffer at once.
 */
export interface ServerCall extends PhaseRecorder {
  /** `/package.Service/Method`. */
  readonly path: string;
  /** The rest of the caller's `grpc-timeout`, in milliseconds; Infinity without one. */
  readonly timeoutMs: number;
  /** When that timeout ends, counted from the request's headers. */
  readonly deadlineAt?: number | undefined;
  /** True for a call over HTTP/1.1 without a timeout. A proxy may not tell the server that such a caller has left. */
  readonly mayLeaveUnseen?: boolean | undefined;
  /** When the request of a unary call arrived, if known. */
  readonly arrivedAt?: number | undefined;
  /** Where the caller is, for logs. */
  readonly remoteAddress: string;
  /** Undefined for a call from within the process. */
  readonly source?: CallSource | undefined;
  /** The certificate by which the caller's connection logs in, if any. */
  readonly certificate?: ClientCertificate | undefined;
  /** Where a call comes from that did not arrive by gRPC. Its certificate names no user. */
  readonly origin?: CallOrigin | undefined;
  /** True if the request counts against the request memory budget until it is answered, which slows its sender down. */
  readonly isMetered?: boolean;
  /** True once the call was finished, cancelled, or its connection is gone; replies are then ignored. */
  readonly finished: boolean;
  /** Set before the handler runs, if the call is traced. The transport ends it. */
  trace?: CallTrace | undefined;
  /** Tells the audit log that the call has put a key with this lease, although it has no response yet. */
  notePut?(lease: bigint): void;
  /** The first value of a metadata key (lower case), or undefined. */
  metadata(name: string): string | undefined;
  /** Sends a unary response and the status OK together. */
  reply(message: Uint8Array, start: number, end: number): void;
  /** {@link reply} of a long message in pieces, which are not copied: they must not change any more. */
  replyPieces(pieces: readonly Piece[]): void;
  /** True if the caller joins the pieces, so that a file would save no memory. */
  readonly joinsPieces?: boolean;
  /** True if the connection can accept a large response, that is, if little earlier data is still unsent. */
  readonly hasRoom: boolean;
  /** Calls `next` once `hasRoom` is true. It is not called if the call ends first. */
  whenRoom(next: () => void): void;
  /**
   * Sends one message of a response stream. Returns false when the caller reads too slowly: wait for
   * `onDrain`.
   */
  send(message: Uint8Array, start: number, end: number): boolean;
  /** Bytes sent with `send` that the connection has not been able to hand over yet. */
  readonly bufferedBytes: number;
  /** Ends the call with a status (0 is OK). The message is plain text; it is percent-encoded on the wire. */
  finish(code: number, message: string): void;
  /** Called once if the call ends from outside: caller's cancel, lost connection, deadline (`finished` is true then). */
  onCancel: (() => void) | undefined;
}

/** Streaming calls also deliver messages as they arrive. */
export interface StreamCall extends ServerCall {
  onMessage: ((message: Uint8Array, start: number, end: number) => void) | undefined;
  /** The caller sends no more messages. */
  onHalfClose: (() => void) | undefined;
  /** {@link send} of a long message in pieces, which are not copied: they must not change any more. */
  sendPieces(pieces: readonly Piece[]): boolean;
  /**
   * `send` returns false once this many bytes are unsent. Set by senders that can hold their data more
   * cheaply.
   */
  queueBytesHigh?: number;
  /** The number of bytes that could be sent immediately; undefined if unknown. */
  readonly roomBytes?: number | undefined;
  /** Called when the call can accept more responses, after `send` has returned false. */
  onDrain: (() => void) | undefined;
  /** Counts what the handler keeps of the caller's messages, or with a negative count has dropped, until the call ends. */
  noteKept?(bytes: number): void;
  /** Frees a call whose caller has ended its side, and does not tell the caller, for which it stays open. */
  finishSilently?(): void;
  /** Lets a call that has sent nothing end with REFUSED_STREAM instead of its status, so that gRPC itself repeats it. */
  markUnprocessed?(): void;
  /** Stops and resumes reading the caller's messages (flow control holds the caller back). */
  pause(): void;
  resume(): void;
}

/** Answers by `reply` or `finish`, at once or later. A throw becomes status 13 (INTERNAL). */
export type UnaryHandler = (call: ServerCall, message: Uint8Array, start: number, end: number) => void;

/** Sets the call's callbacks, and answers by `send` and `finish`. */
export type StreamHandler = (call: StreamCall) => void;

export type MethodHandler =
  | { readonly kind: 'unary'; readonly handle: UnaryHandler }
  | { readonly kind: 'stream'; readonly handle: StreamHandler };

/** Path (`/package.Service/Method`) to handler. A server-streaming method is a stream that takes one message. */
export type ServiceTable = ReadonlyMap<string, MethodHandler>;
