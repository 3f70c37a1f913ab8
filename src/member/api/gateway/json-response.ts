/**
 * Sends call responses over HTTP. A unary response is one JSON object, and a stream has one line per message. Nothing
 * is sent before the first message, so an error until then still determines the HTTP status.
 */
import type { Respond } from '../../../base/platform/index.ts';
import { copyOf, discardPieces, EMPTY_BYTES, type Piece } from '../../../base/stdx/index.ts';
import { Status } from '../../../rpc/transport/index.ts';
import type { MessageType } from '../../../rpc/wire/index.ts';
import type { CallResponse } from './gateway-call.ts';
import { type BodyParts, type Envelope, JsonBody, shortJson } from './json-body.ts';
import { JSON_AT_ONCE_BYTES_MAX } from './limits.ts';
import { httpStatusOf, statusJson, streamErrorLine } from './status-mapping.ts';

const BARE: Envelope = ['', ''];
const LINE: Envelope = ['{"result":', '}\n'];

const JSON_HEADERS = { 'Content-Type': 'application/json' };

const CLOSING_HEADERS = { ...JSON_HEADERS, Connection: 'close' };

/** The headers of a service's response, which include its own gRPC content type. */
const RESPONSE_HEADERS = { ...JSON_HEADERS, 'Grpc-Metadata-Content-Type': 'application/grpc' };

/** Sends an error for a unary call, or for a request that has not become a call. */
export function respondStatus(respond: Respond, code: number, message: string, headers = JSON_HEADERS): void {
  respond({ status: httpStatusOf(code), headers, body: statusJson(code, message) });
}

interface ResponseParts extends BodyParts {
  readonly isSendingAway?: () => boolean;
}

/** A load balancer can send a client elsewhere only when it connects again. */
function errorHeaders(code: number, { isSendingAway }: ResponseParts): typeof JSON_HEADERS {
  return code === Status.UNAVAILABLE && isSendingAway?.() === true ? CLOSING_HEADERS : JSON_HEADERS;
}

function copied(bytes: Uint8Array, start: number, end: number): Piece[] {
  return [{ bytes: copyOf(bytes, start, end), block: undefined }];
}

export class UnaryResponse implements CallResponse {
  readonly bufferedBytes = 0;
  readonly #type: MessageType<unknown>;
  readonly #respond: Respond;
  readonly #parts: ResponseParts;
  /** The JSON of a short response, or the pieces of a long one. */
  #response: Uint8Array | readonly Piece[] = EMPTY_BYTES;
  #body: JsonBody | undefined;

  constructor(type: MessageType<unknown>, respond: Respond, parts: ResponseParts) {
    this.#type = type;
    this.#respond = respond;
    this.#parts = parts;
  }

  message(bytes: Uint8Array, start: number, end: number): boolean {
    if (end - start > JSON_AT_ONCE_BYTES_MAX) return this.pieces(copied(bytes, start, end));
    this.#response = shortJson(this.#type, bytes.subarray(start, end), BARE);
    return true;
  }

  abandon(): void {
    this.#body?.abandon();
  }

  pieces(pieces: readonly Piece[]): boolean {
    this.#response = pieces;
    return true;
  }

  end(code: number, message: string): void {
    const response = this.#response;
    // The request keeps this object for as long as the response is sent.
    this.#response = EMPTY_BYTES;
    if (code !== Status.OK)
      return respondStatus(this.#respond, code, message, errorHeaders(code, this.#parts));
    if (response instanceof Uint8Array)
      return this.#respond({ status: 200, headers: RESPONSE_HEADERS, body: response });
    this.#respond({
      status: 200,
      headers: RESPONSE_HEADERS,
      body: (writer) => {
        this.#body = new JsonBody(this.#type, BARE, writer, this.#parts);
        this.#body.sendLong(response);
        this.#body.end('');
      },
    });
  }
}

export class StreamResponse implements CallResponse {
  onDrain: (() => void) | undefined;
  readonly #type: MessageType<unknown>;
  readonly #respond: Respond;
  readonly #parts: ResponseParts;
  #body: JsonBody | undefined;

  constructor(type: MessageType<unknown>, respond: Respond, parts: ResponseParts) {
    this.#type = type;
    this.#respond = respond;
    this.#parts = parts;
  }

  get bufferedBytes(): number {
    return this.#body?.bufferedBytes ?? 0;
  }

  message(bytes: Uint8Array, start: number, end: number): boolean {
    const body = this.#open(200, RESPONSE_HEADERS);
    if (body === undefined) return true;
    if (body.isIdle && end - start <= JSON_AT_ONCE_BYTES_MAX)
      return body.sendShort(bytes.subarray(start, end));
    return body.sendLong(copied(bytes, start, end));
  }

  abandon(): void {
    this.#body?.abandon();
  }

  pieces(pieces: readonly Piece[]): boolean {
    const body = this.#open(200, RESPONSE_HEADERS);
    if (body === undefined) discardPieces(pieces);
    return body?.sendLong(pieces) ?? true;
  }

  end(code: number, message: string): void {
    // A stream without messages has no content type either.
    const body = this.#open(httpStatusOf(code), code === Status.OK ? {} : errorHeaders(code, this.#parts));
    body?.end(code === Status.OK ? '' : streamErrorLine(code, message));
  }

  /** Sends the head unless that has been done. Returns undefined if the client is gone. */
  #open(status: number, headers: Readonly<Record<string, string>>): JsonBody | undefined {
    if (this.#body !== undefined) return this.#body;
    this.#respond({
      status,
      headers,
      body: (writer) => {
        this.#body = new JsonBody(this.#type, LINE, writer, this.#parts);
        this.#body.onDrain = () => this.onDrain?.();
      },
    });
    return this.#body;
  }
}
