/** A TCP relay on loopback. A test uses it to delay, throttle, hold or break the connections to a port. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { sleep } from './wait.ts';

/**
 * Called for each chunk in order, and with an empty chunk when the sender has closed. The chunk passes when the result
 * resolves; a rejection breaks the connection. `arrivedAt` is a value of `performance.now()`.
 */
export type Valve = (chunk: Buffer, arrivedAt: number) => void | Promise<void>;

export interface Valves {
  readonly toTarget?: Valve;
  readonly toClient?: Valve;
}

export interface RelayOptions {
  /** The port to listen on. Default: a free one. */
  readonly port?: number;
  /** Called for each new connection. */
  readonly valves?: () => Valves;
}

/** The relay stops reading from a sender while it holds more than this. */
const HELD_BYTES_MAX = 1024 * 1024;

export class TcpRelay {
  readonly #server = createServer({ noDelay: true });
  readonly #sockets = new Set<Socket>();
  #port = 0;

  static async open(targetPort: number, { port = 0, valves }: RelayOptions = {}): Promise<TcpRelay> {
    const relay = new TcpRelay();
    relay.#server.on('connection', (client) => {
      const target = connect({ port: targetPort, host: '127.0.0.1', noDelay: true });
      const { toTarget, toClient } = valves?.() ?? {};
      relay.#forward(client, target, toTarget);
      relay.#forward(target, client, toClient);
    });
    await once(relay.#server.listen(port, '127.0.0.1'), 'listening');
    relay.#port = (relay.#server.address() as AddressInfo).port;
    return relay;
  }

  get port(): number {
    return this.#port;
  }

  get endpoint(): string {
    return `127.0.0.1:${this.#port}`;
  }

  /** Breaks all connections. New ones are still accepted. */
  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Like {@link cut}, but both ends get a TCP reset. */
  reset(): void {
    for (const socket of this.#sockets) if (!socket.destroyed) socket.resetAndDestroy();
  }

  close(): void {
    this.#server.close();
    this.cut();
  }

  #forward(from: Socket, to: Socket, valve: Valve | undefined): void {
    let heldBytes = 0;
    let queue = Promise.resolve();
    const pass = (chunk: Buffer, deliver: () => void | Promise<void>): void => {
      const arrivedAt = performance.now();
      queue = queue
        .then(() => valve?.(chunk, arrivedAt))
        .then(deliver)
        .catch(() => {
          from.destroy();
          to.destroy();
        });
    };
    this.#sockets.add(from);
    from.on('data', (chunk: Buffer) => {
      heldBytes += chunk.length;
      if (heldBytes > HELD_BYTES_MAX) from.pause();
      pass(chunk, async () => {
        await new Promise((written) => to.write(chunk, written));
        heldBytes -= chunk.length;
        if (heldBytes <= HELD_BYTES_MAX) from.resume();
      });
    });
    from.on('error', () => {});
    from.on('close', () => {
      this.#sockets.delete(from);
      pass(Buffer.alloc(0), () => to.destroySoon());
    });
  }
}

/** Makes the target seem far away: data takes half a round trip each way, and connecting takes a whole one. */
export function withLatency(roundTripMs: number): RelayOptions {
  const delayFrom =
    (earliest: number): Valve =>
    async (_chunk, arrivedAt) => {
      const waitMs = Math.max(earliest, arrivedAt + roundTripMs / 2) - performance.now();
      if (waitMs > 0) await sleep(waitMs);
    };
  return {
    valves: () => {
      const connectedAt = performance.now() + roundTripMs;
      return { toTarget: delayFrom(connectedAt + roundTripMs / 2), toClient: delayFrom(connectedAt) };
    },
  };
}
