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
  /** The open responses of each connection that has had a request. */
  readonly #responses = new Map<Socket, Set<ServerResponse>>();
  /** The connections that serve a request without `node:http`. */
  readonly #busy = new Set<Socket>();
  #onSettled: (() => void) | undefined;

  /** Tracks the requests of a server whose own handler runs first. */
  follow(server: Server): void {
    server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
      if (response.destroyed || response.writableFinished) return;
      const open = this.#responses.get(socket) ?? this.#track(socket);
      open.add(response);
      response.once('close', () => {
        open.delete(response);
        if (this.#onSettled !== undefined) this.#settle([socket]);
      });
    });
  }

  /** All responses are forgotten with their socket, so that a shutdown does not depend on the close event of each pipelined one. */
  #track(socket: Socket): Set<ServerResponse> {
    const open = new Set<ServerResponse>();
    if (socket.destroyed) return open;
    this.#responses.set(socket, open);
    socket.once('close', () => {
      this.#responses.delete(socket);
      if (open.size > 0 && this.#onSettled !== undefined) this.#settle([]);
    });
    return open;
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
    for (const [socket, open] of this.#responses)
      for (const response of open) if (isOwed(response)) owed.add(socket);
    for (const socket of sockets) if (!owed.has(socket)) socket.destroySoon();
    if (owed.size === 0) this.#onSettled?.();
  }
}
