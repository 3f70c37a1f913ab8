/** Ports without a listener, which no other process can take while they are held: connections to them are refused. */
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export class ClosedPort {
  readonly port: number;
  readonly #server: Server;
  readonly #socket: Socket;

  private constructor(server: Server, socket: Socket) {
    this.#server = server;
    this.#socket = socket;
    this.port = socket.localPort!;
  }

  /** The port from which a connection of our own goes out is taken, and does not listen. */
  static async hold(): Promise<ClosedPort> {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await new Promise((resolve) => socket.once('connect', resolve));
    return new ClosedPort(server, socket);
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  release(): void {
    this.#socket.destroy();
    this.#server.close();
  }
}
