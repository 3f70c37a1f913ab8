/**
 * The requests of one `node:http` connection. They are served one after another, as by etcd, because Node.js would begin
 * thousands of pipelined ones at once and keep all their responses. What they hold is counted.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import {
  bufferedBytesOf,
  CHUNK_BYTES,
  type ClientInput,
  clientInputOf,
  unsentBytesOf,
} from '../net/client-input.ts';
import { inputTurns } from '../net/input-turns.ts';

/** Maximum total size of a request's headers, the same as for HTTP/2. */
export const HEADER_BYTES_MAX = 65_536;
/** The memory of a request with its response and its call, and that of a header's name or value in addition to its text. */
const REQUEST_BYTES = 5000;
const STRING_BYTES = 80;
/** A head of tiny headers takes this multiple of its text, up to Node.js's limit on their number. */
const HEAD_FACTOR = 10;
/** No further request is parsed while so many are open. Until then, it is noticed if the client leaves. */
const OPEN_MAX = 16;
/** The parser gets pipelined requests in slices of about this size, because it cannot be stopped within one. */
const SLICE_BYTES = 256;
/** Node.js ends a connection when its input ends, so that waits this long for the requests that came before it. */
const END_WAIT_MS = 1000;
const HEAD_END = Buffer.from('\r\n\r\n');

function textBytesOf({ method, url, rawHeaders }: IncomingMessage): number {
  const lineBytes = `${method}  HTTP/1.1\r\n\r\n`.length + url!.length;
  return rawHeaders.reduce((bytes, text) => bytes + text.length + 2, lineBytes);
}

export function headBytesOf(request: IncomingMessage): number {
  return REQUEST_BYTES + 2 * textBytesOf(request) + request.rawHeaders.length * STRING_BYTES;
}

export class OpenRequests {
  readonly #socket: Socket;
  readonly #input: ClientInput | undefined;
  /** With the memory of their heads. */
  readonly #open = new Map<IncomingMessage, number>();
  #newest: IncomingMessage | undefined;
  /** The bytes that have arrived, less those that the requests so far account for. The rest is an unfinished head. */
  #unparsedBytes = 0;
  /** The listener by which `node:http` reads, and the chunks that it has not been given yet. */
  #parse: ((chunk: Buffer) => void) | undefined;
  readonly #chunks: Buffer[] = [];
  /** The listener by which `node:http` learns of the end of the input, while that is held back. */
  #end: (() => void) | undefined;
  #unservedCount = 0;

  /** Call this after `node:http` has taken the socket. */
  constructor(socket: Socket) {
    this.#socket = socket;
    this.#input = clientInputOf(socket);
    if (this.#input === undefined) return;
    this.#input.measure = () => this.#heldBytes;
    // With a listener for data, the parser reads through the socket's stream.
    this.#parse = socket.listeners('data').at(-1) as (chunk: Buffer) => void;
    socket.on('data', this.#onChunk).off('data', this.#parse).on('resume', this.#feed);
    this.#end = socket.listeners('end').at(-1) as () => void;
    socket.off('end', this.#end).on('end', this.#onEnd);
    socket.allowHalfOpen = true;
  }

  /** `serve` is called once the earlier responses have been sent. */
  add(request: IncomingMessage, response: ServerResponse, serve: () => void): void {
    this.#newest = request;
    this.#open.set(request, headBytesOf(request));
    this.#unparsedBytes -= textBytesOf(request) + Number(request.headers['content-length'] ?? 0);
    response.once('close', () => {
      this.#open.delete(request);
      if (this.#newest === request && request.complete) this.#newest = undefined;
      if (this.#open.size === OPEN_MAX - 1) this.#feed();
      if (this.#socket.readableEnded && this.#open.size === 0) this.#passEnd();
    });
    if (response.socket !== null) return serve();
    this.#unservedCount++;
    const takeTurn = (): void => {
      this.#unservedCount--;
      if (!this.#socket.destroyed) serve();
    };
    response.once('socket', () => inputTurns.wait({ takeTurn }));
  }

  /** A body without a length is accounted for as it is read. */
  noteChunked(bytes: number): void {
    this.#unparsedBytes -= bytes + `${bytes.toString(16)}\r\n\r\n`.length;
  }

  /** The parser has let go of the socket, because `request` offers an upgrade. Returns the input that it has not seen. */
  detach(request: IncomingMessage): Buffer[] {
    this.#socket.off('data', this.#onChunk).off('resume', this.#feed).off('end', this.#onEnd);
    this.#socket.allowHalfOpen = false;
    this.#end = undefined;
    this.#open.set(request, headBytesOf(request) + HEADER_BYTES_MAX);
    this.#input?.stop(false);
    this.#parse = undefined;
    return this.#chunks.splice(0);
  }

  readonly #onChunk = (chunk: Buffer): void => {
    this.#chunks.push(chunk);
    this.#feed();
  };

  readonly #onEnd = (): void => {
    if (this.#unservedCount === 0 && this.#chunks.length === 0) this.#passEnd();
    else setTimeout(() => this.#passEnd(), END_WAIT_MS).unref();
  };

  #passEnd(): void {
    const end = this.#end;
    this.#end = undefined;
    if (!this.#socket.destroyed) end?.();
  }

  readonly #feed = (): void => {
    const [socket, chunks] = [this.#socket, this.#chunks];
    while (
      chunks.length > 0 &&
      this.#open.size < OPEN_MAX &&
      this.#end !== undefined &&
      !socket.destroyed &&
      !socket.isPaused()
    ) {
      const chunk = chunks.shift()!;
      const at = chunk.indexOf(HEAD_END, SLICE_BYTES);
      const slice = at < 0 ? chunk : chunk.subarray(0, at + HEAD_END.length);
      if (slice.length < chunk.length) chunks.unshift(chunk.subarray(slice.length));
      this.#unparsedBytes += slice.length;
      this.#parse!(slice);
      const endsHead = slice.subarray(-HEAD_END.length).equals(HEAD_END);
      if (this.#newest?.complete !== false && (this.#unparsedBytes < 0 || endsHead)) this.#unparsedBytes = 0;
    }
    if (this.#parse !== undefined) this.#input!.stop(chunks.length > 0);
    this.#input?.note();
  };

  get #heldBytes(): number {
    const headBytes = Math.max(0, Math.min(HEADER_BYTES_MAX, this.#unparsedBytes));
    let bytes = headBytes + Math.min(HEADER_BYTES_MAX, HEAD_FACTOR * headBytes) + unsentBytesOf(this.#socket);
    for (const [request, each] of this.#open) bytes += each + bufferedBytesOf(request);
    for (const chunk of this.#chunks) bytes += chunk.buffer.byteLength + CHUNK_BYTES;
    // The parser keeps a request whose body is still arriving, even if it has been answered.
    const newest = this.#newest;
    return newest === undefined || this.#open.has(newest) ? bytes : bytes + headBytesOf(newest);
  }
}
