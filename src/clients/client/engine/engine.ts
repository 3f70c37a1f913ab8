/** Sends requests and opens streams to a cluster. Two methods hide connections, authentication, deadlines and retries. */
import { Status, withoutPasswords } from '../../../base/stdx/index.ts';
import { AuthenticateRequest, AuthenticateResponse } from '../../../rpc/wire/index.ts';
import { EtcdError, invalidArgument } from '../errors.ts';
import { CALL_TIMEOUT_MS } from '../limits.ts';
import type { CallHost } from './call-host.ts';
import { type CallOptions, hasTimeLimit, type MethodTraits } from './call-options.ts';
import { Discovery, type FindEndpoints } from './discovery.ts';
import { type Endpoint, parseEndpoint, parseEndpoints } from './endpoint.ts';
import type { Link, LinkOptions } from './link.ts';
import { Links } from './links.ts';
import { AUTHENTICATE_PATH, Login, type User } from './login.ts';
import type { ClientPorts, TimeLimit } from './ports.ts';
import { StreamCall, type StreamHandlers } from './stream-call.ts';
import { type Decode, UnaryCall } from './unary-call.ts';

export interface EngineOptions extends LinkOptions {
  /** `host:port`, `http://...`, `https://...` or `unix:///...`; or a function that finds them. */
  readonly endpoints: readonly string[] | FindEndpoints;
  /** The client logs in with this name and password, and again whenever its token is rejected. */
  readonly user?: User | undefined;
  /** A token that was issued elsewhere, such as a JWT. The client sends it instead of logging in. */
  readonly token?: string | undefined;
  /** The largest request that the client sends. Messages of streams are not checked. Default: no limit. */
  readonly maxSendMessageBytes?: number | undefined;
  /** The time limit for requests that have none of their own. Default: 10 seconds. 0 means no limit. */
  readonly timeoutMs?: number | undefined;
  /**
   * How long a request waits while no endpoint can be reached. Default: the request's own `timeoutMs` if it is finite and
   * positive, and otherwise the client's.
   */
  readonly offlineMs?: number | undefined;
}

const AUTHENTICATE: MethodTraits = {
  path: AUTHENTICATE_PATH,
  isRepeatable: true,
  needsLeader: true,
  isOpenEnded: false,
};

const LIMIT_NAMES = { call: 'timeoutMs', client: "the client's timeoutMs", offline: 'offlineMs' };

export class Engine implements CallHost {
  readonly ports: ClientPorts;
  readonly links: Links;
  readonly login: Login;
  waitsForFirstDial = false;
  isClosed = false;
  /** The endpoints that the user gave or had looked up, as opposed to those from the member list. */
  named: readonly Endpoint[] = [];
  /** The time limit of requests that have none of their own; Infinity for none. */
  readonly timeoutMs: number;
  readonly #offlineMs: number | undefined;
  readonly #maxSendMessageBytes: number;
  readonly #closing = new AbortController();

  constructor(options: EngineOptions, ports: ClientPorts) {
    this.ports = ports;
    this.timeoutMs = durationOf(options.timeoutMs ?? CALL_TIMEOUT_MS, 'timeoutMs');
    this.#offlineMs = options.offlineMs;
    this.#maxSendMessageBytes = options.maxSendMessageBytes ?? Number.POSITIVE_INFINITY;
    const { endpoints } = options;
    if (typeof endpoints === 'function') {
      this.links = new Links([], ports, options);
      new Discovery(endpoints, this, ports.clock);
    } else {
      this.named = parseEndpoints(endpoints);
      this.links = new Links(this.named, ports, options);
    }
    this.login = new Login(options.user, options.token, async ({ name, password }) => {
      const request = AuthenticateRequest.toBytes({ name, password });
      const decode: Decode<string> = (...response) => AuthenticateResponse.decode(...response).token;
      return this.unary(AUTHENTICATE, request, decode);
    });
  }

  /** `request` must not change until the response is there: it may be sent again. */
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
    return method.isOpenEnded ? Number.POSITIVE_INFINITY : this.timeoutMs;
  }

  deadlineOf(method: MethodTraits, options: CallOptions): number {
    return this.ports.clock.now() + this.timeoutOf(method, options);
  }

  offlineMsOf(options: CallOptions): number {
    return this.#offlineMs ?? (hasTimeLimit(options) ? Number.POSITIVE_INFINITY : this.timeoutMs);
  }

  linkOf(endpoint: string): Link {
    return this.links.at(parseEndpoint(endpoint));
  }

  get endpoints(): readonly Endpoint[] {
    return this.links.all.map((link) => link.endpoint);
  }

  setEndpoints(endpoints: readonly string[]): void {
    this.named = parseEndpoints(endpoints);
    this.links.setEndpoints(this.named);
  }

  closedError(): EtcdError {
    return new EtcdError(Status.CANCELLED, 'the client is closed', { reason: 'CLOSED' });
  }

  /** True if waiting will not bring a connection to `link`, or to any endpoint. */
  isMisconfigured(link?: Link): boolean {
    const all = link === undefined ? this.links.all : [link];
    return all.length > 0 && all.every((each) => each.isMisconfigured);
  }

  gaveUpError(options: CallOptions, limit: TimeLimit | undefined, link?: Link): EtcdError {
    if (limit === undefined) return this.unreachableError(link);
    const isDefault = limit === 'offline' ? this.#offlineMs === undefined : options.timeoutMs === undefined;
    const name = (this.ports.limitNames ?? LIMIT_NAMES)[isDefault ? 'client' : limit];
    const ms = (limit === 'offline' ? this.#offlineMs : options.timeoutMs) ?? this.timeoutMs;
    return this.unreachableError(link, ` (${name} ended the wait after ${ms} ms)`);
  }

  unreachableError(link?: Link, ending = ''): EtcdError {
    const problems = link === undefined ? this.links.problems : `${link.endpoint.name}: ${link.problem}`;
    return new EtcdError(
      Status.UNAVAILABLE,
      `no endpoint can be reached: ${withoutPasswords(problems)}${ending}`,
      {
        reason: 'UNREACHABLE',
      },
    );
  }

  /** See {@link Simulation.busy}. Outside a simulation this returns `work` itself. */
  busy<T>(what: string, work: Promise<T>): Promise<T> {
    return this.ports.simulation?.busy(what, work) ?? work;
  }

  /** See {@link Simulation.wait}. */
  wait<T>(what: string, work: Promise<T>, loop?: object): Promise<T> {
    return this.ports.simulation?.wait(what, work, loop) ?? work;
  }

  /** Aborted when the engine is closed. */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  /** Requests still open end with the reason `CLOSED`. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.links.close();
    this.#closing.abort(this.closedError());
  }
}

/** 0 stands for none, as it does everywhere in etcd. */
function durationOf(ms: number, name: string): number {
  if (!(ms >= 0)) throw invalidArgument(`${name} must be a number of milliseconds, not ${ms}`);
  return ms === 0 ? Number.POSITIVE_INFINITY : ms;
}
