/** Stands between a client's socket and its protocol. It makes large chunks take turns, and has the connection's memory counted. */
import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { HeldMemory, Holder } from './held-memory.ts';
import { type InputTurns, inputTurns, type WaitingInput } from './input-turns.ts';

/** A smaller chunk never waits, so that probes and renewals pass a flood. */
const LARGE_BYTES_MIN = 2048;
/** What a paused stream still reads. */
const READ_AHEAD_BYTES = 65_536;
/** The objects around a chunk in a stream's buffer. */
export const CHUNK_BYTES = 250;

/** Node.js has no public way to stop reading without pausing the stream, which is the protocol's business. */
interface Internals {
  readonly _handle?: { readonly reading?: boolean; readStart?(): void; readStop?(): void } | null;
  readonly _readableState?: { readonly reading: boolean; readonly buffer: { readonly length: number } };
  readonly _writableState?: { readonly bufferedRequestCount: number };
}

/** The memory of the chunks that a stream has not delivered yet. */
export function bufferedBytesOf(stream: Readable): number {
  const { readableLength } = stream;
  return (
    readableLength &&
    readableLength + ((stream as Internals)._readableState?.buffer.length ?? 0) * CHUNK_BYTES
  );
}

/** The memory of the chunks that a socket has not sent yet. */
export function unsentBytesOf(socket: Socket): number {
  const { writableLength } = socket;
  return (
    writableLength &&
    writableLength + ((socket as Internals)._writableState?.bufferedRequestCount ?? 0) * CHUNK_BYTES
  );
}

const inputs = new WeakMap<Socket, ClientInput>();

/** Undefined for the sockets of peers, and for those that this process has opened. */
export const clientInputOf = (socket: Socket): ClientInput | undefined => inputs.get(socket);

export class ClientInput implements Holder, WaitingInput {
  countedBytes = 0;
  hasLogin = (): boolean => false;
  /** Returns what the connection's current protocol holds. */
  measure: () => number = () => 0;
  /** Hands a chunk to the socket's stream. */
  push: (chunk: Buffer | null) => boolean;
  readonly #socket: Socket;
  readonly #memory: HeldMemory;
  readonly #turns: InputTurns;
  /** TLS delivers all records of one read, so several chunks may wait. */
  #waiting: Buffer[] | undefined;
  #waitingBytes = 0;
  #isStopped = false;

  constructor(socket: Socket, memory: HeldMemory, turns = inputTurns) {
    this.#socket = socket;
    this.#memory = memory;
    this.#turns = turns;
    this.push = socket.push.bind(socket);
    inputs.set(socket, this);
    socket.push = (chunk: Buffer | null): boolean => this.#onChunk(chunk);
    socket.once('close', () => {
      this.#waiting = undefined;
      memory.forget(this);
    });
  }

  get heldBytes(): number {
    const socket = this.#socket;
    return socket.destroyed ? 0 : this.measure() + this.#waitingBytes + bufferedBytesOf(socket);
  }

  /** The protocol calls this when it may hold more than before. */
  note(): void {
    this.#memory.note(this, this.#socket.readableFlowing === false ? READ_AHEAD_BYTES : 0);
  }

  evict(): void {
    this.#socket.destroy();
  }

  /** Stops reading from the kernel for the protocol's sake, or goes on. */
  stop(isStopped: boolean): void {
    if (isStopped === this.#isStopped) return;
    this.#isStopped = isStopped;
    this.#follow();
  }

  takeTurn(): void {
    const chunks = this.#waiting;
    if (chunks === undefined) return;
    this.#waiting = undefined;
    this.#waitingBytes = 0;
    let wantsMore = true;
    for (const chunk of chunks) if (!this.#socket.destroyed) wantsMore = this.#deliver(chunk);
    // This is what Node.js does with the result, and it then starts again by itself.
    const handle = (this.#socket as Internals)._handle;
    if (!wantsMore && handle) Object.assign(handle, { reading: false });
    this.#follow();
    this.note();
  }

  #onChunk(chunk: Buffer | null): boolean {
    if (chunk === null) this.takeTurn();
    else if (this.#waiting !== undefined || (chunk.length >= LARGE_BYTES_MIN && !this.#turns.admits())) {
      (this.#waiting ??= []).push(chunk);
      this.#waitingBytes += chunk.length + CHUNK_BYTES;
      this.#turns.wait(this);
      this.#follow();
      this.note();
      return true;
    }
    if (this.#isStopped) this.#follow();
    return this.#deliver(chunk);
  }

  /** A stream that has asked for more during the push will not ask again, so its socket must go on even if the buffer is full. */
  #deliver(chunk: Buffer | null): boolean {
    return this.push(chunk) || (this.#socket as Internals)._readableState?.reading === true;
  }

  #follow(): void {
    const handle = (this.#socket as Internals)._handle;
    if (this.#socket.destroyed) return;
    const isHeld = this.#isStopped || this.#waiting !== undefined;
    if (isHeld || handle?.reading === false) handle?.readStop?.();
    else handle?.readStart?.();
  }
}
