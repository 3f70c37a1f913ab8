/**
 * Serves the short requests of an HTTP/1.1 connection without `node:http`, whose streams cost more than the requests
 * themselves. At the first request of another kind the connection goes to `node:http` for good.
 */
import { STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import type {
  BodyFlow,
  BodyReader,
  BodyWriter,
  HttpRequest,
  HttpResponse,
  Respond,
} from '../../../base/platform/index.ts';
import { noteActivity } from '../../../base/stdx/index.ts';
import { systemClock } from '../clock.ts';
import { certificateOf } from '../net/certified-socket.ts';
import { type ClientInput, clientInputOf, unsentBytesOf } from '../net/client-input.ts';
import { heldSince } from '../net/held-input.ts';
import { noteIdle } from '../net/idle-connections.ts';
import { addressOf } from '../net/socket-address.ts';
import { SocketWriter } from '../net/socket-writer.ts';
import { writeChunk } from '../write-chunk.ts';
import { HEAD_TIMEOUT_MS } from './http-server.ts';
import { parseShortHead, SHORT_BODY_BYTES_MAX, SHORT_HEAD_BYTES_MAX, type ShortHead } from './short-head.ts';

export interface ShortRequestsOwner {
  handle(request: HttpRequest, respond: Respond): void;
  /** Called when a request has begun to be served, and when its response has been written or cannot be. */
  onBusy(isBusy: boolean): void;
  /** Takes the socket, which is paused and has its unread bytes back. */
  handOver(): void;
}

/** The memory of a parsed header in addition to its text. */
const HEADER_BYTES = 200;

const NOTHING = Buffer.alloc(0);
const HEAD_END = Buffer.from('\r\n\r\n');
const LAST_CHUNK = Buffer.from('0\r\n\r\n');
const NO_FLOW: BodyFlow = { pause() {}, resume() {} };

let date = { second: 0, text: '' };

function headOf({ status, headers }: HttpResponse, framing: string): string {
  const second = Math.floor(Date.now() / 1000);
  if (second !== date.second) date = { second, text: new Date().toUTCString() };
  let head = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'unknown'}\r\n`;
  for (const name in headers) head += `${name}: ${headers[name]}\r\n`;
  const connection = headers.Connection === undefined ? 'Connection: keep-alive\r\n' : '';
  return `${head}${framing}\r\nDate: ${date.text}\r\n${connection}\r\n`;
}

class ShortRequest implements HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: ShortHead['headers'];
  readonly connection: ShortRequests;
  readonly arrivedAt: number;
  onGone: (() => void) | undefined = undefined;
  reader: BodyReader | undefined = undefined;
  readonly head: ShortHead;

  constructor(connection: ShortRequests, head: ShortHead) {
    this.connection = connection;
    this.arrivedAt = connection.inputArrivedAt;
    this.method = head.method;
    this.path = head.path;
    this.headers = head.headers;
    this.head = head;
  }

  get query(): URLSearchParams {
    return new URLSearchParams(this.head.query);
  }

  get remoteAddress(): string {
    return this.connection.remoteAddress;
  }

  get isHttp1(): boolean {
    return true;
  }

  get isHalfClosed(): boolean {
    return this.connection.isHalfClosed;
  }

  get isSecure(): boolean {
    return this.connection.isSecure;
  }

  get certificateName(): string {
    return this.connection.certificateName;
  }

  header(name: string): string | undefined {
    return this.head.values.get(name);
  }

  readBody(reader: BodyReader): BodyFlow {
    this.reader = reader;
    return NO_FLOW;
  }
}

export class ShortRequests {
  readonly remoteAddress: string;
  readonly isSecure: boolean;
  readonly certificateName: string;
  /** When the latest chunk arrived. A pipelined request is handled later. */
  inputArrivedAt = 0;
  readonly #socket: Socket;
  readonly #owner: ShortRequestsOwner;
  readonly #writer: SocketWriter;
  readonly #meter: ClientInput | undefined;
  #input: Buffer = NOTHING;
  /** Clients repeat their heads byte for byte. */
  #last: { readonly text: string; readonly head: ShortHead } | undefined;
  #request: ShortRequest | undefined;
  #body: BodyWriter | undefined;
  #isReading = false;
  readonly #listeners = Object.entries({
    data: (chunk: Buffer) => this.#onData(chunk),
    drain: () => (this.#body === undefined ? this.#read() : this.#body.onDrain?.()),
    // As with `node:http`, a client that ends its side has given up.
    end: () => this.#onEnd(),
    close: () => this.#onEnd(),
    timeout: () => {
      if (this.#request === undefined) noteIdle(this.#socket);
    },
  });

  constructor(socket: Socket, owner: ShortRequestsOwner) {
    this.#socket = socket;
    this.#owner = owner;
    this.#writer = new SocketWriter(socket);
    this.#meter = clientInputOf(socket);
    if (this.#meter !== undefined) this.#meter.measure = () => this.#heldBytes;
    this.remoteAddress = addressOf(socket);
    this.isSecure = 'encrypted' in socket;
    this.certificateName = certificateOf(socket)?.name ?? '';
    for (const [event, listener] of this.#listeners) socket.on(event, listener);
    socket.setNoDelay(true).setTimeout(HEAD_TIMEOUT_MS).resume();
  }

  get isHalfClosed(): boolean {
    return this.#socket.readableEnded;
  }

  get #heldBytes(): number {
    const inputBytes = this.#input.length === 0 ? 0 : this.#input.buffer.byteLength;
    const last = this.#last;
    const headBytes = last === undefined ? 0 : last.text.length + last.head.headers.length * HEADER_BYTES;
    return inputBytes + headBytes + unsentBytesOf(this.#socket);
  }

  #onData(chunk: Buffer): void {
    this.inputArrivedAt = heldSince(this.#socket) ?? systemClock.now();
    noteActivity(chunk.length);
    this.#input = this.#input.length === 0 ? chunk : Buffer.concat([this.#input, chunk]);
    this.#read();
  }

  #onEnd(): void {
    const request = this.#request;
    this.#input = NOTHING;
    this.#socket.destroySoon();
    if (request === undefined) return;
    this.#finish();
    request.onGone?.();
  }

  /** Serves one request at a time, so that the responses are in order. */
  #read(): void {
    if (this.#isReading) return;
    const socket = this.#socket;
    this.#isReading = true;
    let isShort = true;
    while (this.#request === undefined && this.#input.length > 0 && socket.writable && this.#writer.hasRoom) {
      const headBytes = this.#input.indexOf(HEAD_END);
      const head = headBytes < 0 || headBytes > SHORT_HEAD_BYTES_MAX ? undefined : this.#parse(headBytes);
      isShort = head !== undefined;
      if (head === undefined || !this.#begin(head, headBytes + HEAD_END.length)) break;
    }
    this.#isReading = false;
    if (!isShort) this.#handOver();
    else if (this.#input.length > SHORT_HEAD_BYTES_MAX + HEAD_END.length + SHORT_BODY_BYTES_MAX)
      socket.pause();
    else if (socket.isPaused()) socket.resume();
    this.#meter?.note();
  }

  #parse(bytes: number): ShortHead | undefined {
    const text = this.#input.toString('latin1', 0, bytes);
    if (text === this.#last?.text) return this.#last.head;
    const head = parseShortHead(text);
    this.#last = head && { text, head };
    return head;
  }

  /** Returns false if the body has not arrived yet. */
  #begin(head: ShortHead, bodyAt: number): boolean {
    const input = this.#input;
    const end = bodyAt + head.bodyBytes;
    if (input.length < end) return false;
    this.#input = input.length === end ? NOTHING : input.subarray(end);
    const request = new ShortRequest(this, head);
    this.#request = request;
    this.#owner.onBusy(true);
    this.#owner.handle(request, (response) => this.#request === request && this.#respond(response));
    request.reader?.onChunk(new Uint8Array(input.buffer, input.byteOffset + bodyAt, head.bodyBytes));
    request.reader?.onEnd();
    return true;
  }

  #respond(given: HttpResponse): void {
    const { body } = given;
    const response = this.#request!.head.isLast
      ? { ...given, headers: { ...given.headers, Connection: 'close' } }
      : given;
    if (typeof body === 'function') return body(this.#beginChunks(response));
    const bytes = typeof body === 'string' ? Buffer.from(body) : body;
    const head = headOf(response, `Content-Length: ${bytes.length}`);
    const whole = Buffer.allocUnsafe(head.length + bytes.length);
    whole.set(bytes, whole.write(head, 'latin1'));
    this.#writer.write(whole);
    this.#finish(response);
  }

  #beginChunks(response: HttpResponse): BodyWriter {
    const socket = this.#socket;
    this.#writer.write(Buffer.from(headOf(response, 'Transfer-Encoding: chunked'), 'latin1'));
    const body: BodyWriter = {
      onDrain: undefined,
      get bufferedBytes(): number {
        return socket.writableLength;
      },
      write: (content) =>
        content.length === 0 ||
        this.#body !== body ||
        writeChunk(this.#writer, [typeof content === 'string' ? Buffer.from(content) : content]),
      end: () => {
        if (this.#body !== body) return;
        this.#writer.write(LAST_CHUNK);
        this.#finish(response);
      },
      destroy: () => void socket.destroy(),
    };
    this.#body = body;
    return body;
  }

  #finish(response?: HttpResponse): void {
    if (response?.headers.Connection === 'close') this.#socket.destroySoon();
    this.#request = undefined;
    this.#body = undefined;
    this.#owner.onBusy(false);
    // The response may come from within the store, which must not be entered again.
    if (this.#input.length > 0 && !this.#isReading) setImmediate(() => this.#read());
  }

  #handOver(): void {
    const socket = this.#socket;
    for (const [event, listener] of this.#listeners) socket.off(event, listener);
    socket.pause().setTimeout(0).unshift(this.#input);
    this.#input = NOTHING;
    this.#last = undefined;
    this.#isReading = true;
    this.#owner.handOver();
  }
}
