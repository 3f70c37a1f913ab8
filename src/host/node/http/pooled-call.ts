/** One short request of a pool. It uses the socket directly, because there may be thousands in a second. */

import type { Socket } from 'node:net';
import type { Failure, HttpCall, HttpCallHandlers, OutgoingRequest } from '../../../base/platform/index.ts';
import { assert, MalformedError } from '../../../base/stdx/index.ts';
import { ResponseReader } from '../../../rpc/transport/index.ts';
import { malformedResponse } from '../net/failure.ts';
import { headOf } from '../net/own-connection-call.ts';
import { hostOf } from './http-caller.ts';

export class PooledCall implements HttpCall {
  readonly request: OutgoingRequest;
  readonly bufferedBytes = 0;
  /** Called once when the call is over, before its handler. `isReusable` is about its connection. */
  onOver: (isReusable: boolean) => void = () => {};
  readonly #handlers: HttpCallHandlers;
  #response: ResponseReader | undefined;
  /** Defined while the connection serves this call. */
  #socket: Socket | undefined;
  #staysOpen = true;
  #isOver = false;

  constructor(request: OutgoingRequest, handlers: HttpCallHandlers) {
    assert(request.body !== undefined, 'a pooled request has a whole body');
    this.request = request;
    this.#handlers = handlers;
  }

  begin(socket: Socket, isNew: boolean): void {
    const { request } = this;
    this.#socket = socket;
    this.#response = new ResponseReader({
      onHead: (status, header) => {
        this.#staysOpen = !/\bclose\b/i.test(header('connection') ?? '');
        this.#handlers.onHead(status, header);
      },
      onData: (bytes) => {
        if (!this.#isOver) this.#handlers.onData(bytes);
      },
    });
    const head = headOf(request, { Host: hostOf(request.server), ...request.headers });
    socket.write(Buffer.concat([Buffer.from(head, 'latin1'), request.body!]));
    this.#handlers.onConnect?.(isNew);
  }

  read(chunk: Buffer): void {
    try {
      this.#response!.push(chunk);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      return this.fail(malformedResponse(error, chunk));
    }
    if (this.#response!.isOver && this.#finish(this.#staysOpen)) this.#handlers.onEnd(undefined);
  }

  /** The server has closed the connection, which completes a response without a length. */
  readEnd(): void {
    if (this.#response!.endsWithConnection && this.#finish(false)) this.#handlers.onEnd(undefined);
  }

  fail(failure: Failure): void {
    if (this.#finish(false)) this.#handlers.onEnd(failure);
  }

  pause(): void {
    this.#socket?.pause();
  }

  resume(): void {
    this.#socket?.resume();
  }

  destroy(): void {
    this.#finish(false);
  }

  write(): boolean {
    assert(false, 'a pooled request has a whole body');
  }

  endBody(): void {}

  #finish(isReusable: boolean): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.resume();
    this.#socket = undefined;
    this.onOver(isReusable);
    return true;
  }
}
