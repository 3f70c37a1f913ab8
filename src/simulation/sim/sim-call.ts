/** One RPC without a network: encoded messages go in and come out, as the transport would hand them over. */
import { copyOf, joinPieces, type Piece } from '../../base/stdx/index.ts';
import { Status, type StreamCall } from '../../rpc/transport/index.ts';

export interface SimCallListener {
  /** Receives a copy of a response message. Returns whether the caller can accept more. */
  message(bytes: Uint8Array): boolean;
  /** The call has ended with a status (0 is OK). */
  end(code: number, message: string): void;
  /** The process at the other end is gone, and whether the request was carried out is not known. */
  lost(): void;
}

/** The metadata of etcd's Go client, which a member can send elsewhere. */
export const GO_CLIENT = { 'client-api-version': '3.7' };

export class SimCall implements StreamCall {
  readonly path: string;
  /** The caller sets these two before the call arrives. */
  timeoutMs = Number.POSITIVE_INFINITY;
  mayLeaveUnseen = false;
  readonly remoteAddress = 'simulation';
  readonly bufferedBytes = 0;
  finished = false;
  /** When it reached its handler, on the member's clock. */
  arrivedAt: number | undefined;
  /** Further metadata, which the caller sets before the call arrives. */
  fields: Readonly<Record<string, string>> = {};
  readonly hasRoom = true;
  onCancel: (() => void) | undefined;
  onMessage: ((message: Uint8Array, start: number, end: number) => void) | undefined;
  onHalfClose: (() => void) | undefined;
  onDrain: (() => void) | undefined;
  readonly #listener: SimCallListener;
  readonly #user: string;
  #paused = false;
  #unread: Uint8Array[] = [];

  constructor(path: string, user: string, listener: SimCallListener) {
    this.path = path;
    this.#user = user;
    this.#listener = listener;
  }

  /** The caller's name serves as its token. */
  metadata(name: string): string | undefined {
    return name === 'token' ? this.#user : this.fields[name];
  }

  reply(message: Uint8Array, start: number, end: number): void {
    if (this.finished) return;
    this.finished = true;
    this.#listener.message(copyOf(message.subarray(start, end)));
    this.#listener.end(Status.OK, '');
  }

  replyPieces(pieces: readonly Piece[]): void {
    const message = joinPieces(pieces);
    this.reply(message, 0, message.length);
  }

  whenRoom(next: () => void): void {
    next();
  }

  send(message: Uint8Array, start: number, end: number): boolean {
    if (this.finished) return true;
    return this.#listener.message(copyOf(message.subarray(start, end)));
  }

  sendPieces(pieces: readonly Piece[]): boolean {
    const message = joinPieces(pieces);
    return this.send(message, 0, message.length);
  }

  finish(code: number, message: string): void {
    if (this.finished) return;
    this.finished = true;
    this.#listener.end(code, message);
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    while (!this.#paused && this.#unread.length > 0) this.#take(this.#unread.shift()!);
  }

  /** The client sends a message on the stream. */
  write(message: Uint8Array): void {
    if (this.#paused) this.#unread.push(message);
    else this.#take(message);
  }

  /** The process at the other end is gone: it hears nothing any more. */
  cut(): void {
    if (this.finished) return;
    this.finished = true;
    this.#listener.lost();
  }

  /** The client ends the call. */
  cancel(): void {
    if (this.finished) return;
    this.finished = true;
    this.onCancel?.();
  }

  #take(message: Uint8Array): void {
    if (!this.finished) this.onMessage?.(message, 0, message.length);
  }
}
