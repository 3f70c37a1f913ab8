/** Requests and streams to a cluster: connections, logins, deadlines and repetition behind two methods. */
import { Status } from '../../stdx/index.js';
import { AuthenticateRequest, AuthenticateResponse } from '../../wire/index.js';
import { EtcdError, invalidArgument } from '../errors.js';
import { CALL_TIMEOUT_MS } from '../limits.js';
import type { CallHost } from './call-host.js';
import type { CallOptions, MethodTraits } from './call-options.js';
import { Discovery, type FindEndpoints } from './discovery.js';
import { type Endpoint, parseEndpoint } from './endpoint.js';
import type { Link, LinkOptions } from './link.js';
import { Links } from './links.js';
import { AUTHENTICATE_PATH, Login, type User } from './login.js';
import type { ClientPorts } from './ports.js';
import { StreamCall, type StreamHandlers } from './stream-call.js';
import { type Decode, UnaryCall } from './unary-call.js';

export interface EngineOptions extends LinkOptions {
  /** `host:port`, `http://...`, `https://...` or `unix:///...`; or how to find them out. */
  readonly endpoints: readonly string[] | FindEndpoints;
  /** Logs in by name and password. */
  readonly user?: User | undefined;
  /** A token that was issued elsewhere, such as a JWT, instead of a login. */
  readonly token?: string | undefined;
  /** Largest request that is sent; messages of streams are not measured. Default: any. */
  readonly maxSendMessageBytes?: number;
  /** For requests that have no deadline of their own. Default: 10 seconds. 0: none. */
  readonly timeoutMs?: number;
  /** How long a request waits while no endpoint can be reached. Default: {@link timeoutMs}. */
  readonly offlineMs?: number;
}

const AUTHENTICATE: MethodTraits = {
  path: AUTHENTICATE_PATH,
  isRepeatable: true,
  needsLeader: true,
  isOpenEnded: false,
};

export class Engine implements CallHost {
  readonly ports: ClientPorts;
  readonly links: Links;
  readonly login: Login;
  readonly offlineMs: number;
  isClosed = false;
  readonly #timeoutMs: number;
  readonly #maxSendMessageBytes: number;
  readonly #closing = new AbortController();

  constructor(options: EngineOptions, ports: ClientPorts) {
    this.ports = ports;
    this.#timeoutMs = durationOf(options.timeoutMs ?? CALL_TIMEOUT_MS, 'timeoutMs');
    this.offlineMs = options.offlineMs ?? this.#timeoutMs;
    this.#maxSendMessageBytes = options.maxSendMessageBytes ?? Number.POSITIVE_INFINITY;
    const { endpoints } = options;
    if (typeof endpoints === 'function') {
      this.links = new Links([], ports, options);
      new Discovery(endpoints, this.links, ports.clock);
    } else {
      if (endpoints.length === 0) throw invalidArgument('there must be an endpoint');
      this.links = new Links(endpoints.map(parseEndpoint), ports, options);
    }
    this.login = new Login(options.user, options.token, async ({ name, password }) => {
      const request = AuthenticateRequest.toBytes({ name, password });
      const decode: Decode<string> = (...answer) => AuthenticateResponse.decode(...answer).token;
      return this.unary(AUTHENTICATE, request, decode);
    });
  }

  /** `request` must not change until the answer is there: it may be sent again. */
  unary<A>(method: MethodTraits, request: Uint8Array, decode: Decode<A>, options?: CallOptions): Promise<A> {
    if (request.length > this.#maxSendMessageBytes) {
      const text = `trying to send message larger than max (${request.length} vs. ${this.#maxSendMessageBytes})`;
      return Promise.reject(new EtcdError(Status.RESOURCE_EXHAUSTED, text));
    }
    return new Promise((resolve, reject) => {
      new UnaryCall(this, method, request, decode, options, resolve, reject).start();
    });
  }

  stream(method: MethodTraits, handlers: StreamHandlers, options: CallOptions = {}): StreamCall {
    return new StreamCall(this, method, handlers, options);
  }

  timeoutOf(method: MethodTraits, { timeoutMs }: CallOptions): number {
    if (timeoutMs !== undefined) return durationOf(timeoutMs, 'timeoutMs');
    return method.isOpenEnded ? Number.POSITIVE_INFINITY : this.#timeoutMs;
  }

  deadlineOf(method: MethodTraits, options: CallOptions): number {
    return this.ports.clock.now() + this.timeoutOf(method, options);
  }

  linkOf(endpoint: string): Link {
    return this.links.at(parseEndpoint(endpoint));
  }

  get endpoints(): readonly Endpoint[] {
    return this.links.all.map((link) => link.endpoint);
  }

  setEndpoints(endpoints: readonly string[]): void {
    if (endpoints.length === 0) throw invalidArgument('there must be an endpoint');
    this.links.setEndpoints(endpoints.map(parseEndpoint));
  }

  closedError(): EtcdError {
    return new EtcdError(Status.CANCELLED, 'the client is closed', { reason: 'CLOSED' });
  }

  unreachableError(link?: Link): EtcdError {
    const problems = link === undefined ? this.links.problems : `${link.endpoint.name}: ${link.problem}`;
    return new EtcdError(Status.UNAVAILABLE, `no endpoint can be reached: ${problems}`, {
      reason: 'UNREACHABLE',
    });
  }

  /** Aborted when the engine is closed. */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  /** Requests still open end with the reason `CLOSED`. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#closing.abort(this.closedError());
    this.links.close();
  }
}

/** 0 stands for none, as it does everywhere in etcd. */
function durationOf(ms: number, name: string): number {
  if (!(ms >= 0)) throw invalidArgument(`${name} must be a number of milliseconds, not ${ms}`);
  return ms === 0 ? Number.POSITIVE_INFINITY : ms;
}
