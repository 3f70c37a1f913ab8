/**
 * A plain HTTP request on a connection that also serves gRPC. This happens over TLS, where clients negotiate
 * HTTP/2 for any kind of request. The request and response bodies have no gRPC message prefix.
 */
import type { ClientCertificate } from '../../../base/platform/index.ts';
import type { HeaderField } from '../http2/hpack-table.ts';
import { UNGRANTED_MESSAGE_BYTES_MAX } from '../intake.ts';
import type { Outlet } from '../unsent-bytes.ts';
import type { CallSource } from './call.ts';
import type { RequestHead } from './request-head.ts';
import { GrpcServerCall, type ServerCallOwner } from './server-call.ts';

/** A request of plain HTTP as its handler sees it. */
export interface HttpCall {
  /** Pseudo-header fields included. */
  readonly fields: readonly HeaderField[];
  readonly remoteAddress: string;
  readonly certificate: ClientCertificate | undefined;
  readonly heldSince: number | undefined;
  readonly source: CallSource & Outlet;
  /** A piece of the body; the receiver may keep the memory. */
  onMessage: ((bytes: Uint8Array, start: number, end: number) => void) | undefined;
  /** Called when the body is complete. */
  onHalfClose: (() => void) | undefined;
  /** Called if the client disconnects before the response is complete. */
  onCancel: (() => void) | undefined;
  onDrain: (() => void) | undefined;
  /** Pauses and resumes the body. Flow control holds the client back, but data in flight still arrives. */
  pause(): void;
  resume(): void;
  /** Sends the response headers. Names must be in lower case. */
  respond(status: number, fields: readonly (readonly [name: string, value: string])[]): void;
  /** Returns false when the client reads too slowly: wait for `onDrain`. Bytes are copied. */
  write(bytes: Uint8Array): boolean;
  end(): void;
  readonly bufferedBytes: number;
}

export type HttpCallHandler = (call: HttpCall) => void;

/** The connection as its calls need it. */
export interface HttpCallResponder {
  httpHead(call: GrpcServerCall, status: number, fields: readonly (readonly [string, string])[]): void;
  data(call: GrpcServerCall, bytes: Uint8Array): boolean;
  endData(call: GrpcServerCall): void;
}

export class HttpServerCall extends GrpcServerCall implements HttpCall {
  readonly #responses: HttpCallResponder;
  #bodyBytes = 0;

  constructor(
    id: number,
    windows: { readonly send: number; readonly receive: number },
    head: RequestHead,
    owner: ServerCallOwner,
    responses: HttpCallResponder,
  ) {
    super(id, windows.send, windows.receive, head, owner);
    this.#responses = responses;
  }

  get fields(): readonly HeaderField[] {
    return this.head.fields;
  }

  override get hasLargeBody(): boolean {
    return this.#bodyBytes > UNGRANTED_MESSAGE_BYTES_MAX;
  }

  /** A piece of the body has come. */
  takeBody(buf: Uint8Array, start: number, end: number, isLast: boolean): void {
    if (this.finished) return;
    if (this.paused) this.uncreditedBytes += end - start;
    else this.recvConsumed += end - start;
    this.#bodyBytes += end - start;
    if (end > start) this.onMessage?.(buf, start, end);
    if (isLast && !this.finished) this.onHalfClose?.();
  }

  override resume(): void {
    this.paused = false;
    this.recvConsumed += this.uncreditedBytes;
    this.uncreditedBytes = 0;
    this.owner.resumeCall(this);
  }

  respond(status: number, fields: readonly (readonly [name: string, value: string])[]): void {
    if (this.finished || this.headersSent) return;
    this.headersSent = true;
    this.#responses.httpHead(this, status, fields);
  }

  write(bytes: Uint8Array): boolean {
    return this.finished || this.#responses.data(this, bytes);
  }

  end(): void {
    if (this.finished) return;
    this.finished = true;
    if (this.queuedBytes > 0) this.endPending = true;
    else this.#responses.endData(this);
  }

  override writeEnd(): void {
    this.endPending = false;
    this.#responses.endData(this);
  }
}
