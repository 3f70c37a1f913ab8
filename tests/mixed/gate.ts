/** Stands before a member's peer port: lets bytes in no faster than it is told, and can break off the first long transfer. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { sleep } from '../harness/index.js';

export interface GateOptions {
  /** Towards the member, on each connection; default: as fast as it reads. */
  readonly bytesPerSecond?: number;
  /** The first connection that has brought so many bytes is closed. */
  readonly breakAfterBytes?: number;
}

export class Gate {
  readonly port: number;
  /** True once a connection was broken off. */
  hasBroken = false;
  /** Bytes that have passed to the member. */
  passedBytes = 0;
  /** The longest time in which a connection under way brought nothing, once it had brought a megabyte. */
  longestPauseMs = 0;
  readonly #server: Server;
  readonly #options: GateOptions;
  readonly #sockets = new Set<Socket>();

  private constructor(server: Server, options: GateOptions) {
    this.#server = server;
    this.#options = options;
    this.port = (server.address() as AddressInfo).port;
  }

  static async open(targetPort: number, options: GateOptions): Promise<Gate> {
    const server = createServer({ noDelay: true });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const gate = new Gate(server, options);
    server.on('connection', (near) => gate.#join(near, targetPort));
    return gate;
  }

  #join(near: Socket, targetPort: number): void {
    const far = connect({ port: targetPort, host: '127.0.0.1', noDelay: true });
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#sockets.add(one);
      one.on('error', () => {});
      one.on('close', () => {
        this.#sockets.delete(one);
        other.destroy();
      });
    }
    far.pipe(near);
    this.#letIn(near, far).catch(() => near.destroy());
  }

  async #letIn(near: Socket, far: Socket): Promise<void> {
    const { bytesPerSecond = Number.POSITIVE_INFINITY, breakAfterBytes = Number.POSITIVE_INFINITY } =
      this.#options;
    const began = performance.now();
    let passed = 0;
    let lastAt = began;
    for await (const chunk of near as AsyncIterable<Buffer>) {
      if (passed > LONG_BYTES)
        this.longestPauseMs = Math.max(this.longestPauseMs, performance.now() - lastAt);
      passed += chunk.length;
      this.passedBytes += chunk.length;
      if (!this.hasBroken && passed >= breakAfterBytes) {
        this.hasBroken = true;
        near.destroy();
        return;
      }
      if (!far.write(chunk)) await once(far, 'drain');
      const earlyMs = (passed / bytesPerSecond) * 1000 - (performance.now() - began);
      if (earlyMs > 1) await sleep(earlyMs);
      lastAt = performance.now();
    }
    far.end();
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}

const LONG_BYTES = 1_000_000;
