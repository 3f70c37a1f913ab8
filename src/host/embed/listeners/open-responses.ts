/**
 * Tracks HTTP/1.1 requests in progress. A shutdown waits for pending responses, but closes idle connections and those
 * with an endless response (a watch).
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** True if the response has not started, or is complete but not fully sent. */
function isOwed(response: ServerResponse): boolean {
  return !response.headersSent || response.writableEnded;
}

export class OpenResponses {
  /** The socket of each response. A pipelined response does not reference its socket yet. */
  readonly #sockets = new Map<ServerResponse, Socket>();
  /** The connections that serve a request without `node:http`. */
  readonly #busy = new Set<Socket>();
  #onSettled: (() => void) | undefined;

  /** Tracks the requests of a server whose own handler runs first. */
  follow(server: Server): void {
    server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
      if (response.destroyed || response.writableFinished) return;
      this.#sockets.set(response, socket);
      response.once('close', () => {
        this.#sockets.delete(response);
        if (this.#onSettled !== undefined) this.#settle([socket]);
      });
    });
  }

  noteBusy(socket: Socket, isBusy: boolean): void {
    if (isBusy) return void this.#busy.add(socket);
    this.#busy.delete(socket);
    if (this.#onSettled !== undefined) this.#settle([socket]);
  }

  isOwedOn(socket: Socket): boolean {
    const { _httpMessage: response } = socket as { _httpMessage?: ServerResponse | null };
    return this.#busy.has(socket) || (response ? isOwed(response) : false);
  }

  /** Closes each connection once it has no pending response. Resolves when none is pending. */
  settled(sockets: Iterable<Socket>): Promise<void> {
    return new Promise((resolve) => {
      this.#onSettled = resolve;
      this.#settle(sockets);
    });
  }

  #settle(sockets: Iterable<Socket>): void {
    const owed = new Set(this.#busy);
    for (const [response, socket] of this.#sockets) if (isOwed(response)) owed.add(socket);
    for (const socket of sockets) if (!owed.has(socket)) socket.destroySoon();
    if (owed.size === 0) this.#onSettled?.();
  }
}
