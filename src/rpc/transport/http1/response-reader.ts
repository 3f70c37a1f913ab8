/** Reads one HTTP/1.1 response (RFC 9112) from a connection that carries no other. */
import { concatBytes, decodeLatin1, EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.ts';
import { ChunkedBody } from './chunked-body.ts';

/** Maximum size of the status line and headers. */
const HEAD_BYTES_MAX = 16_384;

const CR = 13;
const LF = 10;

const STATUS_LINE = /^HTTP\/1\.[01] ([1-9]\d\d)(?: |$)/;
const HEADER_NAME = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;

export interface ResponseHandlers {
  /** Names of headers in lower case. */
  onHead(status: number, header: (name: string) => string | undefined): void;
  /** Views of the bytes that were read. */
  onData(bytes: Uint8Array): void;
}

/** Returns the end of the empty line after the headers, or -1 if it has not arrived. */
function endOfHead(bytes: Uint8Array, from: number): number {
  for (let at = bytes.indexOf(LF, from); at >= 0; at = bytes.indexOf(LF, at + 1)) {
    if (at >= 3 && bytes[at - 1] === CR && bytes[at - 2] === LF && bytes[at - 3] === CR) return at + 1;
  }
  return -1;
}

/** Quotes enough of a line to identify it. */
function quoted(line: string): string {
  return JSON.stringify(line.slice(0, 300));
}

function linesOf(head: Uint8Array): readonly string[] {
  const lines = decodeLatin1(head).split('\r\n');
  if (lines.some((line) => /[\r\n\0]/.test(line))) throw new MalformedError('a line does not end with CRLF');
  return lines;
}

function headersOf(lines: readonly string[]): ReadonlyMap<string, string> {
  const headers = new Map<string, string>();
  for (const line of lines) {
    const colon = line.indexOf(':');
    const key = line.slice(0, Math.max(0, colon)).toLowerCase();
    const value = line.slice(colon + 1).trim();
    if (!HEADER_NAME.test(key)) throw new MalformedError('a header line is malformed');
    const before = headers.get(key);
    headers.set(key, before === undefined ? value : `${before},${value}`);
  }
  return headers;
}

export class ResponseReader {
  readonly #handlers: ResponseHandlers;
  /** The head so far. */
  #head: Uint8Array = EMPTY_BYTES;
  #isBody = false;
  #chunks: ChunkedBody | undefined;
  /**
   * The bytes left in an unchunked body; Infinity if it has no length and runs until the connection closes.
   */
  #left = Number.POSITIVE_INFINITY;

  constructor(handlers: ResponseHandlers) {
    this.#handlers = handlers;
  }

  /**
   * True once the whole response has arrived. Never true for a body that is delimited by the connection's
   * close.
   */
  get isOver(): boolean {
    return this.#isBody && (this.#chunks?.isOver ?? this.#left === 0);
  }

  /** True if the response ends when the connection closes. */
  get endsWithConnection(): boolean {
    return this.#isBody && this.#chunks === undefined && this.#left === Number.POSITIVE_INFINITY;
  }

  /** Reads the next bytes, and drops anything after the response. Throws MalformedError. */
  push(bytes: Uint8Array): void {
    const start = this.#isBody ? 0 : this.#readHeads(bytes);
    if (start === undefined) return;
    if (this.#chunks !== undefined) {
      this.#chunks.read(bytes, start, (from, to) => this.#give(bytes, from, to));
    } else if (this.#left > 0 && start < bytes.length) {
      const end = Math.min(bytes.length, start + this.#left);
      this.#left -= end - start;
      this.#give(bytes, start, end);
    }
  }

  #give(bytes: Uint8Array, from: number, to: number): void {
    this.#handlers.onData(new Uint8Array(bytes.buffer, bytes.byteOffset + from, to - from));
  }

  /** Where the body begins in `bytes`; undefined if its head is not there yet. */
  #readHeads(bytes: Uint8Array): number | undefined {
    for (let start = 0; ;) {
      const before = this.#head.length;
      const head = concatBytes([this.#head, bytes.subarray(start, start + HEAD_BYTES_MAX)]);
      const end = endOfHead(head, Math.max(0, before - 3));
      if (end < 0) {
        if (head.length >= HEAD_BYTES_MAX) throw new MalformedError('the headers are too long');
        this.#head = head;
        return undefined;
      }
      this.#head = EMPTY_BYTES;
      start += end - before;
      // A 1xx response is followed by another response.
      if (this.#begin(linesOf(head.subarray(0, end - 4)))) return start;
    }
  }

  #begin([first = '', ...lines]: readonly string[]): boolean {
    const status = Number(STATUS_LINE.exec(first)?.[1] ?? 0);
    if (status === 0)
      throw new MalformedError(`expected an HTTP/1.1 response, but received ${quoted(first)}`);
    const headers = headersOf(lines);
    if (status === 101) throw new MalformedError('unexpected switch of protocols');
    if (status < 200) return false;
    this.#isBody = true;
    this.#measure(status, headers.get('transfer-encoding'), headers.get('content-length'));
    this.#handlers.onHead(status, (name) => headers.get(name));
    return true;
  }

  #measure(status: number, coding: string | undefined, length: string | undefined): void {
    if (status === 204 || status === 304) {
      this.#left = 0;
    } else if (coding !== undefined) {
      if (coding.toLowerCase() !== 'chunked' || length !== undefined)
        throw new MalformedError('the transfer encoding is not supported');
      this.#chunks = new ChunkedBody();
    } else if (length !== undefined) {
      if (!/^\d{1,15}$/.test(length)) throw new MalformedError('the content length is not a number');
      this.#left = Number(length);
    }
  }
}
