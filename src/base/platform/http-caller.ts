import type { Failure } from './failure.ts';

/** Outgoing HTTP/1.1 requests with streaming request and response bodies. */
export interface HttpCaller {
  /**
   * Begins a request. `handlers.onEnd` is called once, later than this returns, whatever happens, unless the call is
   * destroyed.
   */
  call(request: OutgoingRequest, handlers: HttpCallHandlers): HttpCall;
  /** Closes the connections that are kept for later requests. */
  close(): void;
}

export interface OutgoingRequest {
  readonly method: 'GET' | 'POST';
  /** Where the server is: a URL without a path. */
  readonly server: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** If omitted, the body is streamed through the call and has no declared length. */
  readonly body?: Uint8Array;
  /** For short requests: reuse an idle connection, or open one and keep it. */
  readonly sharesConnection: boolean;
}

export interface HttpCallHandlers {
  /**
   * The server is there, though it may be slow. `isNew`: it has accepted a connection, or finished the TLS handshake on it.
   * Otherwise the request was given a shared connection.
   */
  onConnect?(isNew: boolean): void;
  /** Names of headers in lower case. */
  onHead(status: number, header: (name: string) => string | undefined): void;
  /** The chunk belongs to the receiver. */
  onData(chunk: Uint8Array): void;
  /** Called when the request can accept more data, after {@link HttpCall.write} has returned false. */
  onDrain?(): void;
  /** `failure` is undefined if the whole response has arrived. */
  onEnd(failure: Failure | undefined): void;
}

export interface HttpCall {
  /** False when the server reads too slowly. The bytes must not change any more. */
  write(bytes: Uint8Array): boolean;
  endBody(): void;
  /** Bytes of the body that the system has not taken yet. */
  readonly bufferedBytes: number;
  /** Stops reading the response, and goes on. What has been read already is still delivered. */
  pause(): void;
  resume(): void;
  /** Closes the connection; no handler is called any more. */
  destroy(): void;
}
