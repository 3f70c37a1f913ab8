/**
 * Addresses to listen on, and the connections on them. Listens from the beginning, so that a port in use is found out
 * before anything else is done, and holds what connects until the member serves.
 */

import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import type { ByteStream, LogSink, Timer } from '../../../base/platform/index.ts';
import { must } from '../../../base/stdx/index.ts';
import { isOpenEnded } from '../../../member/api/index.ts';
import { overloaded } from '../../../member/server/index.ts';
import {
  FlushQueue,
  type HttpCallHandler,
  QueuePlaces,
  refusalFrames,
  ServerConnection,
  type ServerOptions,
  type ShouldLeave,
} from '../../../rpc/transport/index.ts';
import { addressOf, isSecure, type MemberUrl } from '../../config/urls.ts';
import { serverClock } from '../../node/clock.ts';
import type { ConnectionHandlers } from '../../node/http/protocol-choice.ts';
import { ShortRequests, type ShortRequestsOwner } from '../../node/http/short-requests.ts';
import { clientInputOf } from '../../node/net/client-input.ts';
import { heldSince, holdInput, releaseInput } from '../../node/net/held-input.ts';
import { callsMaxFor } from '../../node/net/held-memory.ts';
import { type Listener, listenClient } from '../../node/net/listener.ts';
import type { OpenConnections } from '../../node/net/open-connections.ts';
import type { Rejection, TlsAcceptorOptions } from '../../node/tls/acceptor.ts';
import { HUNG_UP } from '../../node/tls/go-errors.ts';
import { handshakesMaxFor, TOO_MANY_HANDSHAKES } from '../../node/tls/limits.ts';
import type { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import { OpenResponses } from './open-responses.ts';
import { type HeldConnection, ReturningClients } from './returning-clients.ts';
import { forShortCalls, isShortCall } from './short-calls.ts';

/** The protocols of an address. Connections that speak another one are closed. */
export type Traffic = 'grpc' | 'http' | 'grpc+http';

/** Options that are known before the member is. */
export interface ListenerOptions extends Pick<ServerOptions, 'keepalive' | 'maxConcurrentStreams'> {
  readonly urls: readonly MemberUrl[];
  /** Default: both everywhere. */
  readonly trafficOf?: (url: MemberUrl) => Traffic;
  /** Lets other processes listen there, too (SO_REUSEPORT). Default: no. */
  readonly reusePort?: boolean;
  readonly log: LogSink;
  /** Logged for each address. */
  readonly note: string;
  /**
   * Also serves plain requests over HTTP/2 with TLS. By default HTTP/2 is only for gRPC, so clients that offer HTTP/1.1
   * get it.
   */
  readonly answersAllByHttp2?: boolean;
  /** Replaces `keepalive` on a TLS port that serves both gRPC and HTTP. */
  readonly keepaliveBesideHttp?: ServerOptions['keepalive'];
  /** For `https:` and `unixs:`. */
  readonly tls: ReloadingFiles | undefined;
  /** The kind of client, for the log's lines about refused ones. */
  readonly side: 'client' | 'peer';
  /** The connection count that all ports share. By default there is no limit. */
  readonly connections?: OpenConnections | undefined;
  /** True for the ports of health and metrics. */
  readonly isForProbes?: boolean;
  /** The one request that is answered while all others are held. Its response must close the connection. */
  readonly unheld?: { readonly path: string; readonly http: Server } | undefined;
}

/** The parts that only the running member has. */
export interface Serving {
  readonly options: Omit<
    ServerOptions,
    | 'certificate'
    | 'heldSince'
    | 'onDistrusted'
    | 'onHttpCall'
    | 'clock'
    | 'flushQueue'
    | 'log'
    | 'keepalive'
    | 'maxConcurrentStreams'
  >;
  readonly http: Server;
  /** The handler of `http`, if it has a gateway. It gets probes and the gateway's short requests directly. */
  readonly handleShort?: ShortRequestsOwner['handle'] | undefined;
  /** Serves non-gRPC requests over HTTP/2 with TLS. As in etcd, plaintext HTTP/2 is always gRPC. */
  readonly onHttpCall?: HttpCallHandler;
  /** Returns which clients should connect to another member, or undefined while the member serves. */
  readonly sendingAway?: () => ShouldLeave | undefined;
}

/**
 * The most connections that may wait until the member serves. Beyond the limit the oldest is closed.
 * Its client has probably given up, and will otherwise reconnect.
 */
export const HELD_MAX = 1000;

/** A load balancer notices late that a member is not ready. A client that it has sent here meanwhile is asked again after this time. */
const GO_AWAY_AGAIN_MS = 2000;
/** With many connections it takes this long for each, so that their handshakes do not compete with an election. */
const GO_AWAY_MS_PER_CONNECTION = 20;

/**
 * Encodes the reason for rejecting a peer's certificate. For HTTP/1.1 it is deliberately not a valid response, so that
 * clients show it in their error.
 */
function closingBytes(error: string, isHttp2: boolean): Uint8Array {
  return isHttp2 ? refusalFrames('server', error) : Buffer.from(`${error}\r\n\r\n`);
}

/** Looks at the bytes that have arrived, and leaves them in the socket. Clients write a request line in one piece. */
function asksFor(socket: Socket, path: string): boolean {
  const head = socket.read() as Buffer | null;
  if (head === null) return false;
  socket.unshift(head);
  const line = `GET ${path} `;
  return head.toString('latin1', 0, line.length) === line;
}

export class HeldListeners {
  acceptedCount = 0;
  readonly #options: ListenerOptions;
  readonly #queuePlaces: QueuePlaces | undefined;
  readonly #listeners: Listener[] = [];
  readonly #bound = new Map<MemberUrl, Listener>();
  readonly #connections = new Set<ServerConnection>();
  /** The HTTP/1.1 connections. A Node.js server that does not listen itself keeps no list of them. */
  readonly #sockets = new Set<Socket>();
  readonly #responses = new OpenResponses();
  readonly #flushQueue = new FlushQueue(serverClock);
  readonly #returning = new ReturningClients(serverClock);
  /** Oldest first. */
  #held: HeldConnection[] = [];
  #serving: Serving | undefined;
  #early: Server | undefined;
  #turnsAway = false;
  #onEmpty: (() => void) | undefined;

  constructor(options: ListenerOptions) {
    this.#options = options;
    const { connections } = options;
    this.#queuePlaces =
      connections &&
      new QueuePlaces({
        clock: serverClock,
        spareBytes: connections.spareBytes,
        refuse: () => overloaded(connections.refusals, 'connection-memory'),
      });
  }

  /**
   * Listens on every URL. URLs with one address share it, as `http:` and `https:` may. Rejects if an address is
   * unavailable.
   */
  async bind(): Promise<void> {
    const { urls, log, note, reusePort, connections, side, isForProbes } = this.#options;
    const byAddress = new Map<string, MemberUrl[]>();
    for (const url of urls) {
      const address = addressOf(url);
      byAddress.set(address, [...(byAddress.get(address) ?? []), url]);
    }
    for (const group of byAddress.values()) {
      const { path, host, port } = group[0]!;
      const target = path === '' ? { host, port, reusePort: reusePort === true } : { path };
      const plain = group.find((url) => !isSecure(url));
      const secure = group.find(isSecure);
      const kind = { isSecure: secure !== undefined, isProbe: isForProbes };
      const admit = (socket: Socket, serveLater: () => void): boolean => {
        this.acceptedCount++;
        return connections?.admit(socket, side, kind, serveLater) ?? true;
      };
      const listener = await listenClient(
        target,
        plain && this.#handlersOf(plain),
        secure && { ...this.#handlersOf(secure), tls: this.#tlsOf(secure) },
        admit,
        side,
      );
      this.#listeners.push(listener);
      for (const url of group) {
        this.#bound.set(url, listener);
        log.log('info', note, { address: listener.address });
      }
    }
  }

  /** The address it listens at: with port 0 the system has chosen one. */
  protected boundAddress(url: MemberUrl): string {
    return this.#bound.get(url)?.address ?? addressOf(url);
  }

  /** Returns the URLs, with port 0 replaced by the assigned port. */
  boundUrls(): readonly string[] {
    return [...this.#bound].map(([{ text, port }, listener]) =>
      port === 0 ? text.replace(/:0$/, `:${listener.port}`) : text,
    );
  }

  #trafficOf(url: MemberUrl): Traffic {
    return this.#options.trafficOf?.(url) ?? 'grpc+http';
  }

  #handlersOf(url: MemberUrl): ConnectionHandlers {
    const traffic = this.#trafficOf(url);
    const servesHttp = isSecure(url) && traffic === 'grpc+http';
    const { side, connections } = this.#options;
    return {
      onSocket: (socket) => void (side === 'client' && connections?.meter(socket)),
      onHttp2: (stream, socket) =>
        traffic === 'http' ? stream.destroy() : this.#onHttp2(stream, socket, servesHttp),
      onHttp1: (socket) => (traffic === 'grpc' ? void socket.destroy() : this.#onHttp1(socket)),
    };
  }

  #tlsOf(url: MemberUrl): TlsAcceptorOptions {
    const { tls, answersAllByHttp2, side, connections } = this.#options;
    const traffic = this.#trafficOf(url);
    const isHttp2First = traffic === 'grpc' || answersAllByHttp2 === true;
    const both = isHttp2First ? ['h2', 'http/1.1'] : ['http/1.1', 'h2'];
    return {
      files: must(tls, 'a secure URL was checked to have a certificate'),
      protocols: traffic === 'http' ? ['http/1.1'] : both,
      handshakesMax: connections && (() => handshakesMaxFor(connections.plan())),
      onRejected: (rejection) =>
        rejection.error === TOO_MANY_HANDSHAKES
          ? connections?.refusals.note('handshakes', `rejected connection on ${side} endpoint`, {
              'remote-addr': rejection.remoteAddress,
              error: rejection.error,
            })
          : this.#noteRejected(rejection),
      // Peers log this reason. gRPC clients would take it for a successful connection and reconnect immediately.
      ...(side === 'peer' ? { closingBytes } : { hasSmallBuffers: true }),
    };
  }

  #noteRejected({ remoteAddress, serverName, names, error }: Rejection): void {
    const { log, side } = this.#options;
    // Load balancers and the kubelet probe a port by connecting and hanging up.
    log.log(error === HUNG_UP ? 'debug' : 'warn', `rejected connection on ${side} endpoint`, {
      'remote-addr': remoteAddress,
      'server-name': serverName,
      ...(names === undefined ? {} : { 'ip-addresses': names.ips, 'dns-names': names.hosts }),
      error,
    });
  }

  #noteDistrust({ remoteAddress }: ByteStream, reason: string): void {
    const error = `remote error: ${reason}`;
    this.#noteRejected({ remoteAddress, serverName: '', names: undefined, error });
  }

  /** Answers HTTP/1.1 until {@link serve}. Without it, clients wait. */
  respondEarly(http: Server): void {
    this.#early = http;
    for (const connection of this.#held.splice(0)) connection.begin();
  }

  /** Closes the connections that would be held, until {@link serve}, so that their clients move on to other members. */
  turnAway(): void {
    this.#turnsAway = true;
    for (const connection of this.#held.splice(0)) connection.drop();
  }

  /** Starts serving plain HTTP alone. Every gRPC call is unimplemented. */
  serveHttp(http: Server): void {
    this.serve({ options: { services: new Map(), maxRecvMessageBytes: 0, gunzip: () => undefined }, http });
  }

  /** Starts serving, with the oldest connections first. */
  serve(serving: Serving): void {
    this.#serving = serving;
    this.#responses.follow(serving.http);
    const held = this.#held;
    this.#held = [];
    for (const connection of held) connection.begin();
  }

  /** Asks clients to make new calls on a new connection, which a load balancer may send elsewhere. Open calls go on. */
  goAwayIf(shouldLeave: ShouldLeave): void {
    for (const connection of this.#connections) connection.goAwayIf(shouldLeave);
  }

  /** The member serves again, so it keeps no client away any more. */
  welcomeBack(): void {
    this.#returning.release('begin');
  }

  /**
   * Stops accepting, lets calls finish for at most `graceMs`, and then closes the rest. `onGoodbye` is called once all
   * clients have been asked to reconnect elsewhere, so calls that end then are not retried here.
   */
  async close(graceMs: number, onGoodbye?: () => void): Promise<void> {
    const closing = this.#listeners.map((listener) => listener.close());
    this.#returning.release('drop');
    this.goAwayIf(() => true);
    onGoodbye?.();
    if (graceMs > 0) await this.#responded(graceMs);
    for (const connection of this.#connections) connection.close();
    for (const socket of this.#sockets) socket.destroy();
    for (const held of this.#held) held.drop();
    await Promise.all(closing);
  }

  /** Resolves when no call is open and no response is pending, or when the time is up. */
  #responded(graceMs: number): Promise<void> {
    return new Promise((resolve) => {
      const late = serverClock.setTimer(graceMs, resolve);
      const emptied = new Promise<void>((empty) => {
        this.#onEmpty = empty;
        if (this.#connections.size === 0) empty();
      });
      void Promise.all([emptied, this.#responses.settled(this.#sockets)]).then(() => {
        late.cancel();
        resolve();
      });
    });
  }

  #hold(connection: HeldConnection): void {
    if (this.#turnsAway) return connection.drop();
    this.#held.push(connection);
    if (this.#held.length > HELD_MAX) this.#held.shift()!.drop();
  }

  #onHttp2(stream: ByteStream, socket: Socket, servesHttp: boolean): void {
    const held = { begin: () => this.#serveHttp2(stream, socket, servesHttp), drop: () => stream.destroy() };
    if (this.#returning.hold(stream.remoteAddress, held)) holdInput(socket);
    else held.begin();
  }

  #serveHttp2(stream: ByteStream, socket: Socket, servesHttp: boolean): void {
    if (this.#serving === undefined) {
      holdInput(socket);
      this.#hold({ begin: () => this.#serveHttp2(stream, socket, servesHttp), drop: () => stream.destroy() });
      return;
    }
    releaseInput(socket);
    const { services } = this.#serving.options;
    const { reserve, refusals } = this.#options.connections ?? {};
    const input = clientInputOf(socket);
    const goAwayTimer = this.#goAwayLater((shouldLeave) => connection.goAwaySoonIf(shouldLeave));
    const connection: ServerConnection = new ServerConnection(stream, {
      ...this.#serving.options,
      services: reserve?.has(socket)
        ? forShortCalls(services, () => reserve.has(socket), refusals!)
        : services,
      onFlood: (error) =>
        refusals?.note('flood', 'ended a call or a connection', {
          error,
          'remote-addr': stream.remoteAddress,
        }),
      onKeepAway: () => {
        this.#returning.expect(stream.remoteAddress);
        connection.goAway();
      },
      heldSince: () => heldSince(socket),
      onHeld: input && (() => input.note()),
      certificate: stream.certificate,
      onHttpCall: servesHttp ? this.#serving.onHttpCall : undefined,
      clock: serverClock,
      flushQueue: this.#flushQueue,
      log: this.#options.log,
      maxConcurrentStreams: this.#options.maxConcurrentStreams,
      spareBytes: this.#options.connections?.spareBytes,
      ...(input && {
        isOpenEnded,
        queuePlaces: this.#queuePlaces,
        ordinaryCallsMax: () => callsMaxFor(this.#options.connections!.plan()),
      }),
      keepalive: (servesHttp ? this.#options.keepaliveBesideHttp : undefined) ?? this.#options.keepalive,
      ...(this.#options.side === 'peer'
        ? { onDistrusted: (reason) => this.#noteDistrust(stream, reason) }
        : {}),
      onConnectionClose: () => {
        goAwayTimer?.cancel();
        this.#connections.delete(connection);
        if (this.#connections.size === 0) this.#onEmpty?.();
      },
    });
    this.#connections.add(connection);
    if (input !== undefined) {
      input.measure = () => connection.heldBytes;
      input.hasLogin = () => connection.hasCall((call) => this.#options.connections?.hasLogin(call) === true);
    }
    reserve?.attach(socket, {
      hasShortCall: () => connection.hasCall(({ path }) => isShortCall(path)),
      drain: () => connection.goAway(),
    });
    stream.resume();
  }

  #goAwayLater(goAway: (shouldLeave: ShouldLeave) => void): Timer | undefined {
    const shouldLeave = this.#serving?.sendingAway?.();
    if (shouldLeave === undefined) return undefined;
    const delayMs = Math.max(GO_AWAY_AGAIN_MS, this.#connections.size * GO_AWAY_MS_PER_CONNECTION);
    return serverClock.setTimer(delayMs, () => goAway(shouldLeave));
  }

  #onHttp1(socket: Socket): void {
    if (!this.#sockets.has(socket)) {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
      this.#options.connections?.reserve.attach(socket, {
        hasShortCall: () => this.#responses.isOwedOn(socket),
      });
    }
    const { unheld } = this.#options;
    const server =
      this.#serving?.http ??
      this.#early ??
      (unheld && asksFor(socket, unheld.path) ? unheld.http : undefined);
    if (server === undefined) {
      holdInput(socket);
      this.#hold({ begin: () => this.#onHttp1(socket), drop: () => socket.destroy() });
      return;
    }
    releaseInput(socket);
    const handOver = (): void => {
      server.emit('connection', socket);
      socket.resume();
    };
    const handle = this.#serving?.handleShort;
    if (handle === undefined) handOver();
    else
      new ShortRequests(socket, {
        handle,
        handOver,
        onBusy: (isBusy) => this.#responses.noteBusy(socket, isBusy),
      });
  }
}
