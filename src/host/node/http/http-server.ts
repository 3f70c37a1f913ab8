/** HTTP/1.1 by `node:http`, for sockets that the listener hands over. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { HttpRequest } from '../../../base/platform/index.ts';
import { clientInputOf } from '../net/client-input.ts';
import { noteIdle } from '../net/idle-connections.ts';
import { inputTurns } from '../net/input-turns.ts';
import { HttpExchange, type HttpReply, writeResponse } from './http-exchange.ts';
import { HEADER_BYTES_MAX, OpenRequests } from './open-requests.ts';
import { type NodeWebSocket, WebSocketAcceptor } from './web-socket.ts';

/** Returns the handler for a requested WebSocket, or undefined to serve the request without an upgrade. */
export type UpgradeHandler = (request: HttpRequest) => ((socket: NodeWebSocket) => void) | undefined;

export interface HttpServerOptions {
  /** Default: etcd's. */
  readonly headTimeoutMs?: number;
  /** Also times the wait for each further request. This is for peers: as in etcd, a client may stay idle for good. */
  readonly closesIdle?: boolean;
  readonly upgrade?: { readonly handler: UpgradeHandler; readonly messageBytesMax: number };
}

export type HttpHandler = (request: HttpRequest, respond: (response: HttpReply) => void) => void;

/** A request's head must have arrived after this long (etcd's ReadHeaderTimeout). */
export const HEAD_TIMEOUT_MS = 5 * 60 * 1000;

/**
 * Closes connections whose request headers take too long. A listening server does this itself, but this one
 * is given its sockets.
 */
class HeadTimeouts {
  readonly #ms: number;
  readonly #timers = new WeakMap<Socket, NodeJS.Timeout>();
  /** The number of responses in progress, since clients may pipeline requests. */
  readonly #responses = new WeakMap<Socket, number>();

  constructor(ms: number) {
    this.#ms = ms;
  }

  /** Starts timing a connection. It is already known if it returns after a declined upgrade. */
  begin(socket: Socket): void {
    if (!this.#timers.has(socket)) socket.once('close', () => this.end(socket));
    this.#await(socket, true);
  }

  end(socket: Socket): void {
    clearTimeout(this.#timers.get(socket));
  }

  responseBegins(socket: Socket): void {
    this.end(socket);
    this.#responses.set(socket, (this.#responses.get(socket) ?? 0) + 1);
  }

  responseEnds(socket: Socket, closes: boolean): void {
    const left = this.#responses.get(socket)! - 1;
    this.#responses.set(socket, left);
    if (left === 0) this.#await(socket, closes);
  }

  #await(socket: Socket, closes: boolean): void {
    this.end(socket);
    if (!socket.destroyed)
      this.#timers.set(
        socket,
        setTimeout(() => (closes ? socket.destroy() : noteIdle(socket)), this.#ms).unref(),
      );
  }
}

/**
 * Creates a server that receives sockets through `emit('connection', socket)`. It does not track them, so the
 * caller must close them.
 */
export function createHttpServer(handler: HttpHandler, options: HttpServerOptions = {}): Server {
  const heads = new HeadTimeouts(options.headTimeoutMs ?? HEAD_TIMEOUT_MS);
  // Requests have no time limit, because a watch is a request.
  const limits = { maxHeaderSize: HEADER_BYTES_MAX, requestTimeout: 0, keepAliveTimeout: 0 };
  const take = (request: IncomingMessage, response: ServerResponse, serve: HttpHandler): void => {
    const { socket } = request;
    const requests = openRequests.get(socket)!;
    const exchange = new HttpExchange(request, requests);
    // Node.js drops the requests pipelined behind a declined upgrade. The client must not take later responses for theirs.
    if (offersUpgrade(request)) response.shouldKeepAlive = false;
    heads.responseBegins(socket);
    response.once('close', () => {
      heads.responseEnds(socket, options.closesIdle === true);
      if (!response.writableFinished) exchange.onGone?.();
    });
    // An aborted body is reported by the response's close event.
    request.on('error', () => {});
    response.on('error', () => {});
    requests.add(request, response, () => {
      (lacksHost(request) ? refuseWithoutHost : serve)(exchange, (answer) => {
        writeResponse(exchange.method, response, answer);
        clientInputOf(socket)?.note();
      });
      exchange.dropBodyUnlessTaken();
    });
  };
  // Node.js would refuse these two kinds by itself, and they would wait for their turn without being counted.
  const server = createServer({ ...limits, requireHostHeader: false }, (request, response) =>
    take(request, response, handler),
  );
  server.on('checkExpectation', (request, response) => take(request, response, refuseExpectation));
  server.on('connection', (socket: Socket) => {
    heads.begin(socket);
    openRequests.set(socket, new OpenRequests(socket));
  });
  if (options.upgrade !== undefined) takeUpgrades(server, heads, options.upgrade);
  return server;
}

const openRequests = new WeakMap<Socket, OpenRequests>();

const lacksHost = ({ httpVersion, headers }: IncomingMessage): boolean =>
  httpVersion === '1.1' && headers.host === undefined;
const refuseWithoutHost: HttpHandler = (_request, respond) =>
  respond({ status: 400, headers: { Connection: 'close' }, body: '' });
const refuseExpectation: HttpHandler = (_request, respond) => respond({ status: 417, headers: {}, body: '' });

/** Calls `next` once the connection has sent the responses to all earlier requests. */
function afterResponses(socket: Socket, next: () => void): void {
  const { _httpMessage: response } = socket as { _httpMessage?: ServerResponse | null };
  if (response) response.once('close', () => socket.destroyed || afterResponses(socket, next));
  else next();
}

/**
 * Node.js detaches every connection that offers an upgrade, including curl's offer of HTTP/2. If we decline
 * the offer, the connection is handed back to the server without it.
 */
function takeUpgrades(
  server: Server,
  heads: HeadTimeouts,
  { handler, messageBytesMax }: NonNullable<HttpServerOptions['upgrade']>,
): void {
  const acceptor = new WebSocketAcceptor(messageBytesMax);
  // Node.js consumes the body before it hands over the socket, so it has to decline the upgrade of a request with one itself.
  Object.assign(server, { shouldUpgradeCallback: hasNoBody });
  server.on('upgrade', (request: IncomingMessage, socket: Socket, rest: Buffer) => {
    const head = Buffer.concat([rest, ...openRequests.get(socket)!.detach(request)]);
    openRequests.delete(socket);
    // A second parser would not know of the first one's responses, and an assertion of Node.js would end the process.
    afterResponses(socket, () => {
      heads.end(socket);
      const isWebSocket = request.method === 'GET' && request.headers.upgrade?.toLowerCase() === 'websocket';
      const use = isWebSocket ? handler(new HttpExchange(request)) : undefined;
      if (use !== undefined) return acceptor.accept(request, socket, head, use);
      socket.unshift(Buffer.concat([headWithoutOffer(request), head]));
      // One chunk can hold a thousand such offers.
      const takeTurn = (): void => {
        if (socket.destroyed) return;
        server.emit('connection', socket);
        socket.resume();
      };
      inputTurns.wait({ takeTurn });
    });
  });
}

function offersUpgrade({ headers }: IncomingMessage): boolean {
  return headers.upgrade !== undefined && /\bupgrade\b/i.test(headers.connection ?? '');
}

function hasNoBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] === undefined && Number(headers['content-length'] ?? 0) === 0;
}

/** The headers of an upgrade offer. */
const OFFER_HEADERS = ['upgrade', 'connection', 'http2-settings'];

function headWithoutOffer({ method, url, httpVersion, rawHeaders, headers }: IncomingMessage): Buffer {
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let i = 0; i + 1 < rawHeaders.length; i += 2) {
    if (!OFFER_HEADERS.includes(rawHeaders[i]!.toLowerCase())) {
      lines.push(`${rawHeaders[i]}: ${rawHeaders[i + 1]}`);
    }
  }
  if (/\bclose\b/i.test(headers.connection ?? '')) lines.push('Connection: close');
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
}
