/** A server connection as the services and the count of unsent bytes see it. */
import type { Http2Connection } from '../http2/connection.ts';
import { writeRaw } from '../http2/control-frames.ts';
import { ErrorCode } from '../http2/frame.ts';
import { STREAMS_MAX } from '../http2/limits.ts';
import { streamLimitFrame } from '../http2/settings.ts';
import type { StreamLimit } from '../http2/stream-limit.ts';
import type { Outlet, UnsentBytes } from '../unsent-bytes.ts';
import type { CallSource } from './call.ts';
import { CallQueue } from './call-queue.ts';
import type { RequestHead } from './request-head.ts';
import type { GrpcServerCall } from './server-call.ts';
import type { ServerOptions } from './server-options.ts';
import { WriteBacklog } from './write-backlog.ts';

/** Shorter responses that need not wait are not reported. The connection's own buffer limits them. */
const REPORTED_BYTES_MIN = 16_384;

export class ConnectionSource implements CallSource, Outlet {
  /** Called when a call begins. */
  onCall: ((call: GrpcServerCall) => void) | undefined;
  /** Only the connection of a Node.js client has one. */
  queue: CallQueue | undefined;
  /** The calls that have begun so far. */
  begunCount = 0;
  readonly #connection: Http2Connection<GrpcServerCall, RequestHead>;
  readonly #limit: StreamLimit;
  readonly #options: ServerOptions;
  readonly #unsent: UnsentBytes | undefined;
  readonly #backlog: WriteBacklog | undefined;
  #isKeptAway = false;
  #announcedCount: number;

  constructor(
    connection: Http2Connection<GrpcServerCall, RequestHead>,
    limit: StreamLimit,
    options: ServerOptions,
  ) {
    this.#connection = connection;
    this.#limit = limit;
    this.#options = options;
    this.#unsent = options.unsent;
    this.#announcedCount = limit.announced;
    this.#backlog =
      options.writes &&
      new WriteBacklog(connection, this, limit, options, options.writes, () => this.#announce());
    connection.sender.onLoaded = (bytes) => options.unsent?.add(this, bytes);
    connection.sender.onShared = options.onHeld;
  }

  /** Adds the stream of a new call. */
  add(call: GrpcServerCall): void {
    call.heldSince = this.#options.heldSince?.();
    this.#connection.addStream(call);
    if (call.head.isOpenEnded) this.markOpenEnded(call);
    this.onCall?.(call);
  }

  /** Returns false if a new gRPC call has to wait, or has been refused. The first one tells which kind of client this is. */
  admits(call: GrpcServerCall): boolean {
    const { queuePlaces } = this.#options;
    if (
      this.begunCount === 0 &&
      queuePlaces !== undefined &&
      call.isFromNode(this.#connection.peer.allowsPush) &&
      this.queue === undefined
    ) {
      this.queue = new CallQueue(this.#connection, this.#limit, queuePlaces, () => this.#announce());
      this.queue.askForPlace();
    }
    return this.queue?.holds(call) !== true;
  }

  noteBegun(call: GrpcServerCall): void {
    this.queue?.begun.add(call.id >>> 1, call);
    this.begunCount++;
    this.#backlog?.noteOpened();
  }

  noteRemoved(call: GrpcServerCall): void {
    this.queue?.begun.delete(call.id >>> 1);
    this.queue?.advance(call);
  }

  calls(): GrpcServerCall[] {
    return this.queue?.begun.values() ?? this.#connection.streams();
  }

  /** The open streams, without the calls in the queue. */
  get callCount(): number {
    return this.#connection.streamCount - (this.queue?.count ?? 0);
  }

  /** The call no longer counts towards the stream limit. */
  markOpenEnded(call: GrpcServerCall): void {
    const connection = this.#connection;
    if (!call.isOpenEnded && !call.gone && this.#limit.raiseFor(connection.markOpenEnded(call)))
      this.#announce();
  }

  #announce(): void {
    this.queue?.advance();
    const unlimitedCount = Math.min(this.#options.maxConcurrentStreams, STREAMS_MAX);
    const count = this.queue?.hasPlace === true ? unlimitedCount : this.#limit.announced;
    if (count === this.#announcedCount) return;
    this.#announcedCount = count;
    writeRaw(this.#connection.sender.out, streamLimitFrame(count));
  }

  keepAway(): void {
    if (this.#isKeptAway) return;
    this.#isKeptAway = true;
    this.#options.onKeepAway?.();
  }

  get refusesWrites(): boolean {
    return this.#backlog?.refusesWrites === true;
  }

  get promisedBytes(): number {
    return this.#backlog?.promisedBytes ?? 0;
  }

  /** The short responses that the client has not read, unless the budget for responses counts them. */
  get uncoveredBytes(): number {
    const { queuedBytes, sharedBytes, out } = this.#connection.sender;
    const bytes = queuedBytes + sharedBytes + out.backlogBytes;
    return bytes > 0 && this.#unsent?.covers(this) === true ? 0 : bytes;
  }

  get unsentBytes(): number {
    return this.#connection.closed ? 0 : this.#connection.sender.heldBytes;
  }

  withhold(bytes: number): void {
    if (!this.#connection.closed) this.#connection.windows.withhold(bytes);
  }

  evict(): void {
    this.#connection.destroy('the client does not read its responses, and memory is short');
  }

  /** Clients report this code as INTERNAL, after which they resume a watch. */
  reset(call: GrpcServerCall): void {
    this.#connection.reset(call, ErrorCode.INTERNAL_ERROR);
  }

  noteSent(call: GrpcServerCall, bytes: number): void {
    if (bytes >= REPORTED_BYTES_MIN || call.queue !== undefined) this.#unsent?.add(this, bytes);
  }

  /** A call holds more or less, and perhaps not in answer to a chunk. */
  noteKept(bytes: number): void {
    this.#connection.noteKept(bytes);
    if (bytes >= 0) this.#options.onHeld?.();
  }

  close(): void {
    this.#unsent?.forget(this);
    this.#backlog?.stop();
    this.queue?.close();
  }
}
