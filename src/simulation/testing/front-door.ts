/** The client port of each simulated machine. It serves the API as the server program does, over simulated connections. */

import { ServerConnection, type ServiceTable } from '../../rpc/transport/index.ts';
import type { EventQueue, SimHost } from '../sim/index.ts';
import { SimStream, type SimStreamEnd } from './sim-stream.ts';

const MESSAGE_BYTES_MAX = 2 * 1024 * 1024;
const STREAMS_MAX = 100_000;
/** Pings are for networks that lose connections silently; here both ends learn of it. */
const NO_PINGS = { minTimeMs: 0, permitWithoutStream: true, intervalMs: 0, timeoutMs: 0 };

export interface FrontDoorParts {
  /** A handler threw: a bug. */
  readonly fail: (error: Error) => void;
  /** The services of a machine. */
  readonly services: (host: SimHost, services: ServiceTable) => ServiceTable;
}

/** The network between one client and the members. */
export interface Route {
  isRefused(): boolean;
  /** Each runs `deliver` now, or later if the client is paused or cut off. */
  toClient(deliver: () => void): void;
  toServer(deliver: () => void): void;
}

export class FrontDoor {
  readonly #queue: EventQueue;
  readonly #clientMs: number;
  readonly #parts: FrontDoorParts;
  readonly #streams = new Map<SimHost, Set<SimStream>>();
  readonly #closed = new Set<SimHost>();

  /** `clientMs`: how long a message takes between a client and a member. */
  constructor(queue: EventQueue, clientMs: number, parts: FrontDoorParts) {
    this.#queue = queue;
    this.#clientMs = clientMs;
    this.#parts = parts;
  }

  /** Resolves when the connection stands; rejects if nothing listens there. */
  connect(host: SimHost, route: Route): Promise<SimStream> {
    return new Promise((resolve, reject) => {
      const arrive = (): void => {
        if (route.isRefused()) reject(new Error(`connect ENETUNREACH ${host.name}`));
        else if (host.state === 'up' && !this.#closed.has(host)) resolve(this.#accept(host, route));
        else reject(new Error(`connect ECONNREFUSED ${host.name}`));
      };
      this.#queue.after(2 * this.#clientMs, 'connect', () => route.toClient(arrive));
    });
  }

  #accept(host: SimHost, route: Route): SimStream {
    const { process } = host;
    const client: SimStreamEnd = {
      remoteAddress: `${host.name}:2379`,
      later: (ms, run) => this.#queue.after(ms, 'answer', () => route.toClient(run)),
    };
    // What was held back in the network reaches the same process, or none.
    const toProcess = (run: () => void): void => {
      if (host.process === process) host.later(0, 'request', run);
    };
    const server: SimStreamEnd = {
      remoteAddress: 'client',
      later: (ms, run) => this.#queue.after(ms, 'request', () => route.toServer(() => toProcess(run))),
    };
    const [ours, theirs] = SimStream.pair(client, server, () => this.#clientMs);
    const streams = this.#streams.get(host) ?? new Set();
    this.#streams.set(host, streams.add(ours));
    new ServerConnection(theirs, {
      services: this.#parts.services(host, process!.services),
      clock: host.clock,
      maxRecvMessageBytes: MESSAGE_BYTES_MAX,
      maxConcurrentStreams: STREAMS_MAX,
      keepalive: NO_PINGS,
      gunzip: () => undefined,
      onConnectionClose: () => streams.delete(ours),
      onHandlerError: (error) => this.#parts.fail(error as Error),
    });
    return ours;
  }

  /** The machine's connections are gone with its process. */
  drop(host: SimHost): void {
    for (const stream of this.#streams.get(host) ?? []) stream.destroy();
    this.#streams.delete(host);
  }

  /** Opens or closes the machine to clients; those that are connected lose it. */
  setOpen(host: SimHost, isOpen: boolean): void {
    if (isOpen) {
      this.#closed.delete(host);
      return;
    }
    this.#closed.add(host);
    this.drop(host);
  }
}
