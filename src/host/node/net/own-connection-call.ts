/**
 * One HTTP/1.1 request on its own connection, for bodies that stream as long as the connection lasts. It uses
 * the socket directly, because `node:http` would double the time spent on each message.
 */

import type { Socket } from 'node:net';
import {
  CONNECTION_CLOSED,
  type Failure,
  type HttpCall,
  type HttpCallHandlers,
  type OutgoingRequest,
} from '../../../base/platform/index.ts';
import { MalformedError } from '../../../base/stdx/index.ts';
import { ResponseReader } from '../../../rpc/transport/index.ts';
import { LAST_CHUNK, writeChunk } from '../write-chunk.ts';
import { failureOf, malformedResponse } from './failure.ts';
import { SocketWriter } from './socket-writer.ts';
import { takeChunks } from './take-chunks.ts';

/** Visible characters, spaces, and what ISO-8859-1 has beyond ASCII. */
const HEADER_VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;

export function headOf(
  { method, path, body }: OutgoingRequest,
  headers: Readonly<Record<string, string>>,
): string {
  const length: Record<string, string> =
    body === undefined ? { 'Transfer-Encoding': 'chunked' } : { 'Content-Length': `${body.length}` };
  // Without a body a GET has no length either.
  const framing = method === 'GET' && body?.length === 0 ? {} : length;
  const lines = Object.entries({ ...headers, ...framing }).map(([name, value]) => {
    if (!HEADER_VALUE.test(value)) throw new Error(`invalid character in header ${name}`);
    return `${name}: ${value}\r\n`;
  });
  return `${method} ${path} HTTP/1.1\r\n${lines.join('')}\r\n`;
}

export class OwnConnectionCall implements HttpCall {
  readonly #handlers: HttpCallHandlers;
  readonly #givenUp = new AbortController();
  readonly #response: ResponseReader;
  #socket: Socket | undefined;
  #writer: SocketWriter | undefined;
  /** Pieces of the body that wait for the connection. */
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #isBodyOver: boolean;
  #isOver = false;

  /** `dial` rejects if it cannot connect, or when its signal aborts. */
  constructor(
    dial: (signal: AbortSignal) => Promise<Socket>,
    request: OutgoingRequest,
    headers: Readonly<Record<string, string>>,
    handlers: HttpCallHandlers,
  ) {
    this.#handlers = handlers;
    this.#isBodyOver = request.body !== undefined;
    this.#response = new ResponseReader({
      onHead: (status, header) => handlers.onHead(status, header),
      onData: (bytes) => {
        if (!this.#isOver) handlers.onData(bytes);
      },
    });
    const connect = async (): Promise<readonly [Socket, string]> => {
      const head = headOf(request, { ...headers, Connection: 'close' });
      return [await dial(this.#givenUp.signal), head];
    };
    connect().then(
      ([socket, head]) => this.#begin(socket, head, request.body),
      (error: Error) => this.#end(failureOf(error)),
    );
  }

  get bufferedBytes(): number {
    return this.#waitingBytes + (this.#socket?.writableLength ?? 0);
  }

  write(bytes: Uint8Array): boolean {
    if (this.#isOver) return true;
    if (this.#writer !== undefined) return writeChunk(this.#writer, [bytes]);
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    return false;
  }

  endBody(): void {
    this.#isBodyOver = true;
    if (!this.#isOver) this.#socket?.write(LAST_CHUNK);
  }

  pause(): void {
    this.#socket?.pause();
  }

  resume(): void {
    this.#socket?.resume();
  }

  destroy(): void {
    this.#isOver = true;
    this.#givenUp.abort();
    this.#socket?.destroy();
  }

  #begin(socket: Socket, head: string, body: Uint8Array | undefined): void {
    socket.on('error', (error) => this.#end(failureOf(error)));
    if (this.#isOver) {
      socket.destroy();
      return;
    }
    this.#socket = socket;
    this.#writer = new SocketWriter(socket);
    takeChunks(socket, (chunk) => this.#read(chunk));
    socket.on('end', () => this.#end(this.#response.endsWithConnection ? undefined : CONNECTION_CLOSED));
    socket.on('close', () => this.#end(CONNECTION_CLOSED));
    socket.on('drain', () => this.#drained());
    socket.cork();
    socket.write(head, 'latin1');
    if (body !== undefined && body.length > 0) socket.write(body);
    if (this.#waitingBytes > 0) writeChunk(this.#writer, this.#waiting);
    if (body === undefined && this.#isBodyOver) socket.write(LAST_CHUNK);
    socket.uncork();
    const hasWaited = this.#waitingBytes > 0;
    this.#waiting = [];
    this.#waitingBytes = 0;
    if (hasWaited && !socket.writableNeedDrain) this.#drained();
  }

  #drained(): void {
    if (!this.#isOver) this.#handlers.onDrain?.();
  }

  #read(chunk: Buffer): void {
    if (this.#isOver) return;
    try {
      this.#response.push(chunk);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      this.#end(malformedResponse(error, chunk));
      return;
    }
    if (this.#response.isOver) this.#end(undefined);
  }

  #end(failure: Failure | undefined): void {
    if (this.#isOver) return;
    this.destroy();
    this.#handlers.onEnd(failure);
  }
}
