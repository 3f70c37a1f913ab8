/**
 * An HTTP request and its answer, without a server: HTTP/1.1, HTTP/2 and WebSockets all become this.
 *
 * Bodies flow. A request's body comes in pieces to its reader; an answer's body is text, bytes, or a function that writes it
 * as it comes about.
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
  /** True if it came by TLS. */
  readonly isSecure: boolean;
  /** The common name of the client's certificate, if that speaks for its user; '' without one. */
  readonly certificateName: string;
  /** Takes the body over. A body that is not taken while the request is handed in is read and dropped. */
  readBody(reader: BodyReader): BodyFlow;
  /** Called once if the client goes away before its answer was complete. */
  onGone: (() => void) | undefined;
}

/** The parameters behind the question mark (a `URLSearchParams` is one). */
export interface QueryLike {
  get(name: string): string | null;
  getAll(name: string): string[];
  has(name: string): boolean;
}

/** Receives a request's body. Chunks are memory of their own. */
export interface BodyReader {
  onChunk(bytes: Uint8Array): void;
  onEnd(): void;
}

/** Holds the sender of a body back. */
export interface BodyFlow {
  pause(): void;
  resume(): void;
}

/** Where a body is written to, piece by piece. */
export interface BodyWriter {
  /** Returns false when the client reads too slowly: wait for `onDrain`. */
  write(text: string): boolean;
  end(): void;
  /** Bytes that the client has not taken yet. */
  readonly bufferedBytes: number;
  onDrain: (() => void) | undefined;
}

/** Where pieces of bytes are written to, in an endless answer by HTTP/1.1. */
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
