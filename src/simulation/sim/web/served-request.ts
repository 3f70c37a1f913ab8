/** The server's end of a request, and its response. */

import type { BodyFlow, BodyReader, Failure, OutgoingRequest } from '../../../base/platform/index.ts';
import { concatBytes, encodeUtf8 } from '../../../base/stdx/index.ts';
import type { IncomingRequest, PeerResponse, PeerWriter } from '../../../member/peer/index.ts';
import type { Connection } from './connection.ts';

/** The client's end, which receives the response. */
export interface ResponseReader {
  head(status: number, headers: Readonly<Record<string, string>>): void;
  data(chunk: Uint8Array): void;
  end(failure: Failure | undefined): void;
}

const HEAD_BYTES = 300;
/** The chance that pieces written together are split, with the second part arriving later. */
const SPLIT_CHANCE = 0.02;

export class ServedRequest implements IncomingRequest, PeerWriter {
  onGone: (() => void) | undefined;
  onDrain: (() => void) | undefined;
  readonly #request: OutgoingRequest;
  readonly #connection: Connection;
  readonly #client: ResponseReader;
  #reader: BodyReader | undefined;
  /** True once the response is complete. */
  #hasResponse = false;

  constructor(request: OutgoingRequest, connection: Connection, client: ResponseReader) {
    this.#request = request;
    this.#connection = connection;
    this.#client = client;
  }

  get method(): string {
    return this.#request.method;
  }

  get path(): string {
    return this.#request.path;
  }

  header(name: string): string | undefined {
    return headerOf(this.#request.headers, name);
  }

  /** The head has come, and the body if it was sent as a whole. */
  arrive(): void {
    const { server } = this.#connection;
    server.onLost = () => this.#lose();
    server.process!.serve(this, (response) => this.#respond(response));
    const { body } = this.#request;
    if (body === undefined) return;
    if (body.length > 0) this.#reader?.onChunk(body.slice());
    this.#reader?.onEnd();
  }

  chunk(bytes: Uint8Array): void {
    this.#reader?.onChunk(bytes);
  }

  endOfBody(): void {
    this.#reader?.onEnd();
  }

  readBody(reader: BodyReader): BodyFlow {
    this.#reader = reader;
    const { up } = this.#connection;
    return { pause: () => up.pause(), resume: () => up.resume() };
  }

  #lose(): void {
    if (this.#hasResponse) return;
    this.#hasResponse = true;
    this.onGone?.();
  }

  #respond({ status, headers, body }: PeerResponse): void {
    const client = this.#client;
    if (typeof body === 'function') {
      this.#send(HEAD_BYTES, () => client.head(status, headers));
      body(this);
      return;
    }
    const bytes = typeof body === 'string' ? encodeUtf8(body) : body.slice();
    this.#hasResponse = true;
    this.#send(HEAD_BYTES + bytes.length, () => {
      client.head(status, headers);
      if (bytes.length > 0) client.data(bytes);
      client.end(undefined);
    });
  }

  #send(bytes: number, arrive: () => void): void {
    const connection = this.#connection;
    if (!connection.server.isClosed) connection.send(connection.server, bytes, arrive);
  }

  get bufferedBytes(): number {
    return this.#connection.down.bufferedBytes;
  }

  writeAll(pieces: readonly Uint8Array[]): boolean {
    const bytes = concatBytes(pieces);
    const { prng } = this.#connection.network;
    const cut = prng.chance(SPLIT_CHANCE) ? prng.below(bytes.length) : 0;
    if (cut > 0) this.#send(cut, () => this.#client.data(bytes.subarray(0, cut)));
    this.#send(bytes.length - cut, () => this.#client.data(bytes.subarray(cut)));
    return this.#connection.down.hasRoom;
  }

  write(content: string | Uint8Array): boolean {
    if (this.writeAll([typeof content === 'string' ? encodeUtf8(content) : content])) return true;
    this.#connection.down.onDrain = () => this.onDrain?.();
    return false;
  }

  end(): void {
    if (this.#hasResponse) return;
    this.#hasResponse = true;
    this.#send(0, () => this.#client.end(undefined));
  }

  destroy(): void {
    this.#hasResponse = true;
    this.#connection.close(this.#connection.server);
  }
}

export function headerOf(headers: Readonly<Record<string, string>>, name: string): string | undefined {
  for (const each in headers) if (each.toLowerCase() === name) return headers[each];
  return undefined;
}
