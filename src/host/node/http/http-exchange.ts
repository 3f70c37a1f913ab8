/** A `node:http` request and its response, as the endpoints see them. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type {
  BodyFlow,
  BodyReader,
  BodyWriter,
  BytesWriter,
  HttpRequest,
  HttpResponse,
} from '../../../base/platform/index.ts';
import { noteActivity } from '../../../base/stdx/index.ts';
import { certificateOf } from '../net/certified-socket.ts';
import { heldSince } from '../net/held-input.ts';
import { addressOf } from '../net/socket-address.ts';
import { SocketWriter } from '../net/socket-writer.ts';
import { framePart, writeChunk } from '../write-chunk.ts';
import type { OpenRequests } from './open-requests.ts';

/** Writes an HTTP/1.1 response body. */
export type HttpBodyWriter = BodyWriter & BytesWriter;

export type HttpReply = HttpResponse<HttpBodyWriter>;

/**
 * Servers must accept an absolute URL as the target, although only proxies are sent one (RFC 9112, section
 * 3.2.2).
 */
const ORIGIN = /^https?:\/\/[^/?]*/i;

export class HttpExchange implements HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly remoteAddress: string;
  readonly isSecure: boolean;
  readonly arrivedAt: number | undefined;
  onGone: (() => void) | undefined;
  readonly #queryText: string;
  readonly #request: IncomingMessage;
  readonly #others: OpenRequests | undefined;
  #isTaken = false;

  constructor(request: IncomingMessage, others?: OpenRequests) {
    this.#others = others;
    this.#request = request;
    const url = (request.url ?? '').replace(ORIGIN, '') || '/';
    const question = url.indexOf('?');
    const { socket } = request;
    this.method = request.method ?? 'GET';
    this.path = question < 0 ? url : url.slice(0, question);
    this.#queryText = question < 0 ? '' : url.slice(question + 1);
    this.remoteAddress = addressOf(socket);
    this.arrivedAt = heldSince(socket);
    this.isSecure = isTls(socket);
  }

  /** It is not kept, because it can take many times the memory of its text. */
  get query(): URLSearchParams {
    return new URLSearchParams(this.#queryText);
  }

  get headers(): readonly (readonly [string, string])[] {
    const { rawHeaders } = this.#request;
    const pairs: (readonly [string, string])[] = [];
    for (let i = 0; i + 1 < rawHeaders.length; i += 2) pairs.push([rawHeaders[i]!, rawHeaders[i + 1]!]);
    return pairs;
  }

  get isHttp1(): boolean {
    return true;
  }

  get isHalfClosed(): boolean {
    return this.#request.socket.readableEnded;
  }

  get connection(): object {
    return this.#request.socket;
  }

  get certificateName(): string {
    return certificateOf(this.#request.socket)?.name ?? '';
  }

  header(name: string): string | undefined {
    const value = this.#request.headers[name];
    return Array.isArray(value) ? value[0] : value;
  }

  readBody(reader: BodyReader): BodyFlow {
    this.#isTaken = true;
    const request = this.#request;
    const isChunked = request.headers['content-length'] === undefined;
    request.on('data', (chunk: Buffer) => {
      noteActivity(chunk.length);
      if (isChunked) this.#others?.noteChunked(chunk.length);
      reader.onChunk(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
    });
    request.on('end', () => reader.onEnd());
    return { pause: () => void request.pause(), resume: () => void request.resume() };
  }

  /** Called after the handler has seen the request. An unread body would block the next request. */
  dropBodyUnlessTaken(): void {
    if (!this.#isTaken) this.#request.resume();
  }
}

function isTls(socket: Socket): boolean {
  return 'encrypted' in socket && socket.encrypted === true;
}

class ResponseWriter implements HttpBodyWriter {
  onDrain: (() => void) | undefined;
  readonly #response: ServerResponse;
  #writer: SocketWriter | undefined;

  constructor(response: ServerResponse) {
    this.#response = response;
    response.on('drain', () => this.onDrain?.());
  }

  get bufferedBytes(): number {
    return this.#response.writableLength;
  }

  /**
   * Writes one chunk, because some clients of the JSON gateway parse each chunk as one message. Node.js joins the writes of
   * a tick unless the socket is corked already.
   */
  write(content: string | Uint8Array): boolean {
    const { socket, destroyed } = this.#response;
    if (destroyed) return true;
    if (socket?.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    return this.#response.write(content);
  }

  /** Node.js would make a chunk of each part, so its encoding is off meanwhile. A response by HTTP/1.0 has no chunks. */
  writePart(part: Uint8Array, offset: number, chunkBytes: number): boolean {
    const response = this.#response;
    if (!response.chunkedEncoding) return this.write(part);
    let hasRoom = true;
    response.chunkedEncoding = false;
    for (const piece of framePart(part, offset, chunkBytes)) hasRoom = this.write(piece);
    response.chunkedEncoding = true;
    return hasRoom;
  }

  writeAll(pieces: readonly Uint8Array[]): boolean {
    const response = this.#response;
    const { socket } = response;
    if (response.destroyed) return true;
    // A response that is queued after an earlier one on the connection has no socket yet.
    if (socket !== null && response.chunkedEncoding) {
      this.#writer ??= new SocketWriter(socket);
      return writeChunk(this.#writer, pieces);
    }
    let hasRoom = true;
    response.cork();
    for (const piece of pieces) hasRoom = response.write(piece);
    response.uncork();
    return hasRoom;
  }

  end(): void {
    this.#response.end();
  }

  destroy(): void {
    this.#response.destroy();
  }
}

export function writeResponse(method: string, response: ServerResponse, answer: HttpReply): void {
  if (response.destroyed) return;
  const { status, headers, body } = answer;
  if (typeof body === 'function') {
    response.writeHead(status, headers);
    // Send the headers now, so that the client knows it is being served before any content arrives.
    response.flushHeaders();
    if (method === 'HEAD') response.end();
    else body(new ResponseWriter(response));
    return;
  }
  if (status === 204) {
    // A 204 response has no body, not even an empty one.
    response.writeHead(status, headers).end();
    return;
  }
  const bytes = typeof body === 'string' ? Buffer.from(body, 'utf8') : body;
  response.writeHead(status, { ...headers, 'Content-Length': bytes.length });
  const { req: request } = response;
  if (method === 'HEAD') response.end();
  else if (request.complete || response.shouldKeepAlive) response.end(bytes);
  else {
    // A client that is still sending would see the close as a broken pipe, and never read this response.
    response.write(bytes);
    request.once('end', () => response.end()).resume();
  }
}
