/** A server that does to each request what the test says, to see what the client makes of it. */
import { createServer, type Socket } from 'node:net';
import { systemClock } from '../../../src/host/node/clock.ts';
import { SocketStream } from '../../../src/host/node/net/socket-stream.ts';
import {
  type MethodHandler,
  type ServerCall,
  ServerConnection,
  type ServerOptions,
  type StreamCall,
} from '../../../src/rpc/transport/index.ts';
import { AuthenticateResponse, PutResponse, RangeResponse } from '../../../src/rpc/wire/index.ts';

/** The treatment of one request. */
export type Act =
  | 'answer'
  /** The connection breaks with the request in the server's hands. */
  | 'break'
  /** Nothing, ever. */
  | 'ignore'
  | { readonly code: number; readonly message: string };

const HEADER = { clusterId: 1n, memberId: 2n, revision: 7, raftTerm: 1 };
const RESPONSES: Readonly<Record<string, Uint8Array>> = {
  Range: RangeResponse.toBytes(RangeResponse.create({ header: HEADER })),
  Authenticate: AuthenticateResponse.toBytes(AuthenticateResponse.create({ token: 'issued' })),
  Put: PutResponse.toBytes(PutResponse.create({ header: HEADER })),
};

export class ScriptedServer {
  readonly port: number;
  /** Method names in the order of the requests. */
  readonly requests: string[] = [];
  /** `name: value` of the metadata that tests ask for, of each request. */
  readonly metadata: string[] = [];
  /** Calls that were cancelled from outside. */
  cancelled = 0;
  readonly #script: Act[];
  readonly #sockets = new Set<Socket>();
  readonly #close: () => void;

  private constructor(port: number, script: readonly Act[], sockets: Set<Socket>, close: () => void) {
    this.port = port;
    this.#script = [...script];
    this.#sockets = sockets;
    this.#close = close;
  }

  /** `script` is for the first requests; all after them are answered. */
  static async start(script: readonly Act[] = [], port = 0): Promise<ScriptedServer> {
    const sockets = new Set<Socket>();
    const holder: { server?: ScriptedServer } = {};
    const listener = createServer((socket) => {
      sockets.add(socket);
      socket.on('close', () => sockets.delete(socket));
      new ServerConnection(
        new SocketStream(socket),
        optionsOf(() => holder.server!),
      );
    });
    await new Promise<void>((resolve, reject) => {
      listener.once('error', reject);
      listener.listen(port, '127.0.0.1', resolve);
    });
    const address = listener.address() as { port: number };
    holder.server = new ScriptedServer(address.port, script, sockets, () => listener.close());
    return holder.server;
  }

  get endpoint(): string {
    return `127.0.0.1:${this.port}`;
  }

  handle(call: ServerCall): void {
    const method = call.path.slice(call.path.lastIndexOf('/') + 1);
    this.requests.push(method);
    for (const name of ['hasleader', 'token', 'traceparent']) {
      const value = call.metadata(name);
      if (value !== undefined) this.metadata.push(`${name}: ${value}`);
    }
    call.onCancel = () => this.cancelled++;
    const act = this.#script.shift() ?? 'answer';
    if (act === 'break') this.breakAll();
    else if (act === 'answer') call.reply(RESPONSES[method]!, 0, RESPONSES[method]!.length);
    else if (act !== 'ignore') call.finish(act.code, act.message);
  }

  breakAll(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.#close();
    this.breakAll();
  }
}

function optionsOf(server: () => ScriptedServer): ServerOptions {
  const unary: MethodHandler = { kind: 'unary', handle: (call) => server().handle(call) };
  const stream: MethodHandler = { kind: 'stream', handle: (call: StreamCall) => server().handle(call) };
  return {
    services: new Map<string, MethodHandler>([
      ['/etcdserverpb.KV/Range', unary],
      ['/etcdserverpb.KV/Put', unary],
      ['/etcdserverpb.Auth/Authenticate', unary],
      ['/etcdserverpb.Watch/Watch', stream],
    ]),
    clock: systemClock,
    maxRecvMessageBytes: 4_000_000,
    maxConcurrentStreams: 1000,
    keepalive: { minTimeMs: 0, permitWithoutStream: true, intervalMs: 0, timeoutMs: 0 },
    gunzip: () => undefined,
  };
}
