/** The client's end of a request. */
import type { Failure, HttpCall, HttpCallHandlers, OutgoingRequest } from '../../../base/platform/index.ts';
import type { Connection } from './connection.ts';
import { headerOf, type ResponseReader, ServedRequest } from './served-request.ts';

const HEAD_BYTES = 400;
/** A body that breaks off does so within so many pieces. */
const BREAK_PIECES_MAX = 8;

export class SimHttpCall implements HttpCall, ResponseReader {
  readonly request: OutgoingRequest;
  readonly #handlers: HttpCallHandlers;
  /** `isWhole` means that the response is complete and the connection may be reused. */
  readonly #onOver: (connection: Connection | undefined, isWhole: boolean) => void;
  #connection: Connection | undefined;
  #server: ServedRequest | undefined;
  #isSent: boolean;
  #isOver = false;
  /** Pieces of the body until it breaks off. */
  #piecesLeft = Number.POSITIVE_INFINITY;

  constructor(
    request: OutgoingRequest,
    handlers: HttpCallHandlers,
    onOver: (connection: Connection | undefined, isWhole: boolean) => void,
  ) {
    this.request = request;
    this.#handlers = handlers;
    this.#onOver = onOver;
    this.#isSent = request.body !== undefined;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  begin(connection: Connection): void {
    this.#connection = connection;
    connection.client.onLost = (failure) => this.end(failure);
    const server = new ServedRequest(this.request, connection, this);
    this.#server = server;
    const { prng, options, isHealthy } = connection.network;
    const { body } = this.request;
    if (body === undefined && !isHealthy && prng.chance(options.snapshotBreakChance)) {
      this.#piecesLeft = prng.below(BREAK_PIECES_MAX);
    }
    connection.send(connection.client, HEAD_BYTES + (body?.length ?? 0), () => server.arrive());
  }

  head(status: number, headers: Readonly<Record<string, string>>): void {
    if (!this.#isOver) this.#handlers.onHead(status, (name) => headerOf(headers, name));
  }

  data(chunk: Uint8Array): void {
    if (!this.#isOver) this.#handlers.onData(chunk);
  }

  /** `failure` is undefined after a complete response. */
  end(failure: Failure | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.resume();
    this.#onOver(this.#connection, failure === undefined && this.#isSent);
    this.#handlers.onEnd(failure);
  }

  get bufferedBytes(): number {
    return this.#connection?.up.bufferedBytes ?? 0;
  }

  write(bytes: Uint8Array): boolean {
    const connection = this.#connection;
    if (this.#isOver || connection === undefined) return true;
    if (this.#piecesLeft-- <= 0) connection.cut();
    const copy = bytes.slice();
    const { prng, options, isHealthy } = connection.network;
    const isStalled = !isHealthy && prng.chance(options.snapshotStallChance);
    const stallMs = isStalled ? prng.float() * options.snapshotStallMsMax : 0;
    connection.send(connection.client, copy.length, () => this.#server!.chunk(copy), stallMs);
    const { up } = connection;
    if (up.hasRoom) return true;
    up.onDrain = () => {
      if (!this.#isOver) this.#handlers.onDrain?.();
    };
    return false;
  }

  endBody(): void {
    const connection = this.#connection;
    if (this.#isOver || connection === undefined) return;
    this.#isSent = true;
    connection.send(connection.client, 0, () => this.#server!.endOfBody());
  }

  pause(): void {
    if (!this.#isOver) this.#connection?.down.pause();
  }

  resume(): void {
    this.#connection?.down.resume();
  }

  destroy(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#connection?.close(this.#connection.client);
    this.#onOver(this.#connection, false);
  }
}
