/**
 * Outgoing HTTP requests. Short ones share connections through `node:http`; others use the socket directly.
 * The dialler decides how to connect and whether to use TLS.
 */

import { Agent, type ClientRequest, type IncomingMessage, type RequestOptions, request } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import {
  CONNECTION_CLOSED,
  type Failure,
  type HttpCall,
  type HttpCaller,
  type HttpCallHandlers,
  type OutgoingRequest,
} from '../../../base/platform/index.ts';
import { failureOf } from '../net/failure.ts';
import { OwnConnectionCall } from '../net/own-connection-call.ts';
import { REST_MS } from './limits.ts';

/**
 * Connects to a server by its URL. Rejects, at once or later, if it cannot connect or `signal` aborts. It may
 * call `onAccepted` when the connection is made and a handshake is still to come.
 */
export type HttpDialler = (server: string, signal: AbortSignal, onAccepted: () => void) => Promise<Socket>;

/** The options of a request reach the agent, and tell it how to connect. */
interface DialOptions extends RequestOptions {
  readonly dial: () => Promise<Socket>;
}

/** Maximum number of concurrent short requests to one server. Further requests wait. */
const SHARED_CONNECTIONS_MAX = 4;

/** The time-out of a dial that belongs to no request. */
const REPLACE_MS = 10_000;

/** Keeps connections by the server's URL, which `node:http` would not know how to dial. */
class DiallingAgent extends Agent {
  constructor(idleMs: number) {
    super({ keepAlive: true, maxSockets: SHARED_CONNECTIONS_MAX, timeout: idleMs });
  }

  override createConnection(
    options: object,
    done?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    (options as DialOptions).dial().then(
      (socket) => done!(null, socket),
      (error: Error) => done!(error, undefined as never),
    );
  }
}

export function hostOf(server: string): string {
  return /^https?:\/\/([^/]+)/.exec(server)?.[1] ?? 'localhost';
}

export class NodeHttpCaller implements HttpCaller {
  readonly #dial: HttpDialler;
  readonly #agent: DiallingAgent;

  /** A shared connection is closed after `idleMs` without a request. */
  constructor(dial: HttpDialler, idleMs = REST_MS) {
    this.#dial = dial;
    this.#agent = new DiallingAgent(idleMs);
  }

  call(outgoing: OutgoingRequest, handlers: HttpCallHandlers): HttpCall {
    const { method, server, path, body } = outgoing;
    const headers = { Host: hostOf(server), ...outgoing.headers };
    const dial = async (signal: AbortSignal): Promise<Socket> => {
      const onConnect = (): void => {
        if (!signal.aborted) handlers.onConnect?.(true);
      };
      const socket = await this.#dial(server, signal, onConnect);
      onConnect();
      return socket;
    };
    if (!outgoing.sharesConnection) return new OwnConnectionCall(dial, outgoing, headers, handlers);
    // A dial is cancelled with its request; otherwise connections would pile up on a slow server and slow it
    // further.
    let givenUp: AbortController | undefined;
    let isOwnDial = true;
    const options: DialOptions = {
      dial: () => {
        // The agent also uses these options later, to replace a lost connection for requests that wait.
        if (!isOwnDial) return this.#dial(server, AbortSignal.timeout(REPLACE_MS), () => {});
        givenUp = new AbortController();
        return dial(givenUp.signal);
      },
      method,
      path,
      headers: {
        ...headers,
        // Node.js would omit this header from a GET, but etcd members send a GET with a body.
        ...(body !== undefined && body.length > 0 && { 'Content-Length': String(body.length) }),
      },
      agent: this.#agent,
      // The server's URL is the name by which the agent knows its connections.
      socketPath: server,
    };
    const call = new NodeHttpCall(request(options), handlers, () => givenUp?.abort());
    isOwnDial = false;
    if (body !== undefined) call.endWith(body);
    return call;
  }

  close(): void {
    this.#agent.destroy();
  }
}

class NodeHttpCall implements HttpCall {
  readonly #request: ClientRequest;
  readonly #handlers: HttpCallHandlers;
  readonly #abortDial: () => void;
  #response: IncomingMessage | undefined;
  #isOver = false;

  constructor(request: ClientRequest, handlers: HttpCallHandlers, abortDial: () => void) {
    this.#abortDial = abortDial;
    this.#request = request;
    this.#handlers = handlers;
    request.on('socket', () => {
      if (!this.#isOver) handlers.onConnect?.(false);
    });
    request.on('response', (response) => this.#read(response));
    request.on('drain', () => {
      if (!this.#isOver) handlers.onDrain?.();
    });
    request.on('error', (error) => this.#end(failureOf(error)));
    request.on('close', () => this.#end(CONNECTION_CLOSED));
  }

  #read(response: IncomingMessage): void {
    const { headers, statusCode } = response;
    this.#response = response;
    response.on('error', (error) => this.#end(failureOf(error)));
    response.on('end', () => this.#end(undefined));
    if (this.#isOver) return;
    this.#handlers.onHead(statusCode ?? 0, (name) => {
      const value = headers[name];
      return Array.isArray(value) ? value.join(',') : value;
    });
    response.on('data', (chunk: Buffer) => {
      if (this.#isOver) return;
      this.#handlers.onData(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
    });
  }

  #end(failure: Failure | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#handlers.onEnd(failure);
  }

  get bufferedBytes(): number {
    return this.#request.writableLength;
  }

  write(bytes: Uint8Array): boolean {
    return this.#isOver || this.#request.write(bytes);
  }

  endBody(): void {
    if (!this.#isOver) this.#request.end();
  }

  endWith(body: Uint8Array): void {
    if (body.length > 0) this.#request.end(body);
    else this.#request.end();
  }

  pause(): void {
    this.#response?.pause();
  }

  resume(): void {
    this.#response?.resume();
  }

  destroy(): void {
    this.#isOver = true;
    this.#request.destroy();
    this.#abortDial();
  }
}
