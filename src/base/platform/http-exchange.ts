/**
 * An HTTP request and its response, independent of the server. HTTP/1.1, HTTP/2 and WebSockets all map to
 * this.
 *
 * Bodies are streamed. A request body reaches its reader in pieces. A response body is text, bytes, or a
 * function that writes it incrementally.
 */
export interface HttpRequest {
  readonly method: string;
  /** Without the query. */
  readonly path: string;
  readonly query: QueryLike;
  /** Lower-case names. */
  header(name: string): string | undefined;
  /** All headers as they came, names as they were spelled. */
  readonly headers: readonly (readonly [string, string])[];
  readonly remoteAddress: string;
  /** The same object for all requests of a connection. */
  readonly connection?: object | undefined;
  /** When it arrived, if it may have waited before it was handled. */
  readonly arrivedAt?: number | undefined;
  /** True unless it came by HTTP/2, or from within the process. */
  readonly isHttp1?: boolean;
  /** True once the client has ended its side of an HTTP/1.1 connection. */
  readonly isHalfClosed?: boolean;
  /** True if it came by TLS. */
  readonly isSecure: boolean;
  /** The common name of the client's certificate, if it identifies the user; otherwise ''. */
  readonly certificateName: string;
  /** Starts reading the body. If the handler does not call this before it returns, the body is discarded. */
  readBody(reader: BodyReader): BodyFlow;
  /** Called once if the client disconnects before the response is complete. */
  onGone: (() => void) | undefined;
}

/** The query parameters. A `URLSearchParams` fits this interface. */
export interface QueryLike {
  get(name: string): string | null;
  getAll(name: string): string[];
  has(name: string): boolean;
}

/** Receives a request's body. Chunks are memory of their own. */
export interface BodyReader {
  onChunk(bytes: Uint8Array): void;
  onEnd(): void;
  /** The connection holds this many bytes that are not in a chunk yet. */
  onPending?(bytes: number): void;
}

/** Holds the sender of a body back. */
export interface BodyFlow {
  pause(): void;
  resume(): void;
}

/** Where a body is written to, piece by piece. */
export interface BodyWriter {
  /** Returns false when the client reads too slowly: wait for `onDrain`. Bytes must not change while any are buffered. */
  write(content: string | Uint8Array): boolean;
  /**
   * Streams by HTTP/1.1 have this, because each `write` is one chunk there. It writes the part at `offset` of a chunk of `chunkBytes`.
   * Nothing else may be written until the chunk is complete.
   */
  writePart?(part: Uint8Array, offset: number, chunkBytes: number): boolean;
  end(): void;
  /** Ends the response at once, if need be with its connection. What is buffered is lost. */
  destroy?(): void;
  /** Bytes that the client has not taken yet. */
  readonly bufferedBytes: number;
  onDrain: (() => void) | undefined;
}

/** Writes bytes to an endless HTTP/1.1 response. */
export interface BytesWriter {
  /** Pieces that leave together; they do not change while bytes are buffered. Returns false when the client reads too slowly. */
  writeAll(pieces: readonly Uint8Array[]): boolean;
  end(): void;
  /** Closes the connection; what is buffered is lost. */
  destroy(): void;
  /** Bytes that the client has not taken yet. */
  readonly bufferedBytes: number;
}

export interface HttpResponse<Writer = BodyWriter> {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** A function is called once the head has been written. */
  readonly body: string | Uint8Array | ((writer: Writer) => void);
}

export type Respond = (response: HttpResponse) => void;
