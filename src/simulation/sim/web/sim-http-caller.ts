/**
 * The outgoing requests of one member process. Short requests to a server queue for a few shared connections.
 */
import type {
  HttpCall,
  HttpCaller,
  HttpCallHandlers,
  OutgoingRequest,
} from '../../../base/platform/index.ts';
import type { Connection } from './connection.ts';
import { FAILURES, type WebProcess } from './connection-end.ts';
import { SimHttpCall } from './sim-http-call.ts';
import type { SimWeb } from './sim-web.ts';

/** As in a server. */
const SHARED_CONNECTIONS_MAX = 4;
const REST_MS = 4500;

interface RestingConnection {
  readonly connection: Connection;
  readonly since: number;
}

interface Pool {
  readonly resting: RestingConnection[];
  readonly waiting: SimHttpCall[];
  /** Connections that are in use. */
  used: number;
}

export class SimHttpCaller implements HttpCaller {
  readonly #web: SimWeb;
  readonly #process: WebProcess;
  readonly #pools = new Map<string, Pool>();
  readonly #sharedMax: number;

  constructor(web: SimWeb, process: WebProcess, sharedMax = SHARED_CONNECTIONS_MAX) {
    this.#sharedMax = sharedMax;
    this.#web = web;
    this.#process = process;
  }

  call(request: OutgoingRequest, handlers: HttpCallHandlers): HttpCall {
    if (!request.sharesConnection) {
      const call = new SimHttpCall(request, handlers, (connection, isWhole) => {
        if (isWhole) connection?.finish();
        else connection?.close(connection.client);
      });
      this.#begin(call, this.#web.dial(this.#process, request.server));
      return call;
    }
    const pool = this.#poolOf(request.server);
    const call = new SimHttpCall(request, handlers, (connection, isWhole) => {
      if (connection === undefined) return;
      pool.used--;
      if (isWhole) pool.resting.push({ connection, since: this.#web.network.queue.now });
      this.#next(pool);
    });
    pool.waiting.push(call);
    this.#next(pool);
    return call;
  }

  #poolOf(server: string): Pool {
    let pool = this.#pools.get(server);
    if (pool === undefined) this.#pools.set(server, (pool = { resting: [], waiting: [], used: 0 }));
    return pool;
  }

  #next(pool: Pool): void {
    while (pool.waiting.length > 0 && pool.used < this.#sharedMax) {
      const call = pool.waiting.shift()!;
      if (call.isOver) continue;
      const connection = this.#rested(pool) ?? this.#web.dial(this.#process, call.request.server);
      if (connection !== undefined) pool.used++;
      this.#begin(call, connection);
    }
  }

  #rested(pool: Pool): Connection | undefined {
    for (;;) {
      const last = pool.resting.pop();
      if (last === undefined) return undefined;
      const { connection, since } = last;
      if (connection.client.isClosed) continue;
      if (this.#web.network.queue.now - since < REST_MS) return connection;
      connection.finish();
    }
  }

  #begin(call: SimHttpCall, connection: Connection | undefined): void {
    if (connection !== undefined) call.begin(connection);
    else this.#process.machine.later(1, 'dial', () => call.end(FAILURES.ENOTFOUND));
  }

  close(): void {
    for (const pool of this.#pools.values()) {
      for (const { connection } of pool.resting) connection.close(connection.client);
      pool.resting.length = 0;
    }
  }
}
