/**
 * Short HTTP/1.1 requests on as many connections as they need and the descriptor limit allows. A request takes the first
 * connection that is ready, whether old or new, and idle connections are closed.
 */

import type { Socket } from 'node:net';
import {
  type Clock,
  CONNECTION_CLOSED,
  type Failure,
  type HttpCall,
  type HttpCaller,
  type HttpCallHandlers,
  type OutgoingRequest,
  type Timer,
} from '../../../base/platform/index.ts';
import { failureOf } from '../net/failure.ts';
import type { OpenConnections } from '../net/open-connections.ts';
import type { HttpDialler } from './http-caller.ts';
import {
  POOL_BACKOFF_MS,
  POOL_DIALS_MAX,
  POOL_GUARANTEED,
  POOL_HANDSHAKE_MS,
  POOL_HANDSHAKE_PAUSE_MS,
  POOL_MAX,
  REST_MS,
} from './limits.ts';
import { PooledCall } from './pooled-call.ts';

export interface PoolParts {
  readonly dial: HttpDialler;
  readonly clock: Clock;
  readonly descriptors: Pick<OpenConnections, 'takeForwardingSlot' | 'releaseForwardingSlot'>;
  /** The time in which a server must accept a connection. */
  readonly connectMs: number;
}

export class GrowingPool implements HttpCaller {
  readonly #parts: PoolParts;
  readonly #servers = new Map<string, ServerPool>();

  constructor(parts: PoolParts) {
    this.#parts = parts;
  }

  call(request: OutgoingRequest, handlers: HttpCallHandlers): HttpCall {
    const pool = this.#servers.get(request.server) ?? new ServerPool(request.server, this.#parts);
    this.#servers.set(request.server, pool);
    const call = new PooledCall(request, handlers);
    pool.add(call);
    return call;
  }

  /** Also fails the calls in progress. Later calls open new connections. */
  close(): void {
    const pools = [...this.#servers.values()];
    this.#servers.clear();
    for (const pool of pools) pool.close();
  }
}

interface Connection {
  readonly dialling: AbortController;
  socket?: Socket;
  call?: PooledCall | undefined;
  /** Closes the connection while it is being dialled or is idle. */
  timer?: Timer;
  hasResponded: boolean;
}

class ServerPool {
  readonly #server: string;
  readonly #parts: PoolParts;
  readonly #connections = new Set<Connection>();
  /** The last one is used first, so that a surplus expires. */
  readonly #idle: Connection[] = [];
  /** By path. The paths take turns, so that a flood of one kind of request does not starve another. */
  readonly #waiting = new Map<string, Set<PooledCall>>();
  #waitingCount = 0;
  #dials = 0;
  /** Defined while the pool does not grow. A timer fires late on a busy member, where more connections would not help. */
  #pause: Timer | undefined;
  #isScheduled = false;

  constructor(server: string, parts: PoolParts) {
    this.#server = server;
    this.#parts = parts;
  }

  add(call: PooledCall): void {
    const { path } = call.request;
    this.#waiting.set(path, (this.#waiting.get(path) ?? new Set<PooledCall>()).add(call));
    this.#waitingCount++;
    call.onOver = () => this.#dequeue(call);
    this.#schedule();
  }

  close(): void {
    this.#pause?.cancel();
    this.#failWaiting(CONNECTION_CLOSED);
    for (const connection of this.#connections) this.#drop(connection, CONNECTION_CLOSED);
  }

  #dequeue(call: PooledCall): void {
    const calls = this.#waiting.get(call.request.path)!;
    calls.delete(call);
    this.#waitingCount--;
    if (calls.size === 0) this.#waiting.delete(call.request.path);
  }

  #failWaiting(failure: Failure): void {
    for (const call of [...this.#waiting.values()].flatMap((calls) => [...calls])) call.fail(failure);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waitingCount === 0) return;
    this.#isScheduled = true;
    this.#parts.clock.defer(() => {
      this.#isScheduled = false;
      while (this.#waitingCount > 0 && this.#idle.length > 0) this.#sendNext(this.#idle.pop()!);
      while (this.#dials < Math.min(this.#waitingCount, POOL_DIALS_MAX) && this.#takeForwardingSlot())
        this.#dial();
    });
  }

  #sendNext(connection: Connection): void {
    const [path, calls] = this.#waiting.entries().next().value!;
    const call = calls.values().next().value!;
    this.#dequeue(call);
    if (this.#waiting.delete(path)) this.#waiting.set(path, calls);
    connection.timer?.cancel();
    connection.call = call;
    call.onOver = (isReusable) => {
      connection.call = undefined;
      if (isReusable) this.#rest(connection);
      else this.#drop(connection, CONNECTION_CLOSED);
    };
    call.begin(connection.socket!, !connection.hasResponded);
  }

  #takeForwardingSlot(): boolean {
    const { size } = this.#connections;
    if (size < POOL_GUARANTEED) return true;
    if (size >= POOL_MAX || this.#pause !== undefined || !this.#parts.descriptors.takeForwardingSlot())
      return false;
    if (/^(https|unixs):/.test(this.#server)) this.#pauseGrowth(POOL_HANDSHAKE_PAUSE_MS);
    return true;
  }

  #pauseGrowth(ms: number): void {
    this.#pause?.cancel();
    this.#pause = this.#parts.clock.setTimer(ms, () => {
      this.#pause = undefined;
      this.#schedule();
    });
  }

  #dial(): void {
    const { dial, clock, connectMs } = this.#parts;
    const connection: Connection = { dialling: new AbortController(), hasResponded: false };
    const allow = (ms: number): void => {
      connection.timer?.cancel();
      if (!this.#connections.has(connection)) return;
      connection.timer = clock.setTimer(ms, () =>
        this.#lose(connection, { kind: 'silent', text: 'no connection in time' }),
      );
    };
    this.#connections.add(connection);
    this.#dials++;
    allow(connectMs);
    dial(this.#server, connection.dialling.signal, () => allow(POOL_HANDSHAKE_MS)).then(
      (socket) => this.#open(connection, socket),
      (error: Error) => this.#lose(connection, failureOf(error)),
    );
  }

  #open(connection: Connection, socket: Socket): void {
    socket.on('error', (error) => this.#lose(connection, failureOf(error)));
    if (!this.#connections.has(connection)) return void socket.destroy();
    this.#dials--;
    connection.socket = socket;
    socket.on('data', (chunk: Buffer) => {
      connection.hasResponded = true;
      if (connection.call === undefined) this.#drop(connection, CONNECTION_CLOSED);
      else connection.call.read(chunk);
    });
    socket.on('end', () => {
      connection.call?.readEnd();
      this.#lose(connection, CONNECTION_CLOSED);
    });
    socket.on('close', () => this.#lose(connection, CONNECTION_CLOSED));
    this.#rest(connection);
  }

  #rest(connection: Connection): void {
    connection.timer?.cancel();
    connection.timer = this.#parts.clock.setTimer(REST_MS, () => this.#drop(connection, CONNECTION_CLOSED));
    this.#idle.push(connection);
    this.#schedule();
  }

  /** The server or the network has ended the connection. */
  #lose(connection: Connection, failure: Failure): void {
    if (!this.#connections.has(connection)) return;
    const hadCall = connection.call !== undefined;
    this.#drop(connection, failure);
    if (connection.hasResponded) return;
    this.#pauseGrowth(POOL_BACKOFF_MS);
    // Each failure costs a request, because a server that is down would otherwise be dialled in a busy loop.
    if (this.#connections.size === this.#dials) this.#failWaiting(failure);
    else if (!hadCall && this.#connections.size < POOL_GUARANTEED)
      this.#waiting.values().next().value?.values().next().value?.fail(failure);
  }

  #drop(connection: Connection, failure: Failure): void {
    if (!this.#connections.delete(connection)) return;
    if (this.#connections.size >= POOL_GUARANTEED) this.#parts.descriptors.releaseForwardingSlot();
    const at = this.#idle.indexOf(connection);
    if (at >= 0) this.#idle.splice(at, 1);
    connection.timer?.cancel();
    if (connection.socket === undefined) {
      this.#dials--;
      connection.dialling.abort();
    }
    connection.socket?.destroy();
    connection.call?.fail(failure);
    this.#schedule();
  }
}
