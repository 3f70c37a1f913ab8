/** HTTP requests to a bucket and to the services that give credentials, directly or through a proxy. */

import { setMaxListeners } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { buildQueryString, type HttpRequest as SdkRequest } from '@smithy/core/protocols';
import { lookUpForSocket } from '../net/host-resolver.ts';
import { type Route, routeTo } from '../net/proxy-route.ts';
import { ignorePendingRecords } from '../tls/pending-records.ts';
import { type Sent, sendBody, watchSilence } from './s3-transfer.ts';

/** A request fails after this long without any traffic. */
const SILENCE_MS = 10_000;

/** Shorter than the time after which servers close an idle connection. */
const IDLE_CONNECTION_MS = 4000;

/** The number of connections is not limited, because the callers limit their requests. */
const POOL = { keepAlive: true, timeout: IDLE_CONNECTION_MS, lookup: lookUpForSocket };

export interface HttpRequest {
  readonly origin: string;
  readonly method: string;
  /** The path and the query, escaped. */
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | string | undefined;
  /** The certificate authorities to trust instead of the usual ones. */
  readonly authorities?: Buffer | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: Buffer;
  /** The local time at which the headers arrived. */
  readonly time: number;
}

/** The server did not respond. The message contains no secret. */
export class NetworkError extends Error {
  override readonly name = 'NetworkError';
  /** The AWS SDK decides by this whether to try again. */
  readonly code: string | undefined;
  /** True if a proxy has refused the request, which it would do again. */
  readonly isFinal: boolean;

  constructor(message: string, code?: string, isFinal = false) {
    super(message);
    this.code = code;
    this.isFinal = isFinal;
  }
}

export class S3Network {
  readonly #closing = new AbortController();
  readonly #pools = new Map<string, Promise<{ agent: http.Agent; route: Route }>>();
  readonly #silenceMs: number;

  constructor(silenceMs = SILENCE_MS) {
    this.#silenceMs = silenceMs;
    setMaxListeners(0, this.signal);
  }

  /** Aborted by {@link close}. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  /** Rejects with a NetworkError. */
  async send(request: HttpRequest): Promise<HttpResponse> {
    const { origin } = request;
    if (!this.#pools.has(origin)) this.#pools.set(origin, this.#newPool(new URL(origin)));
    const { agent, route } = await this.#pools.get(origin)!;
    try {
      if (this.signal.aborted) throw new Error('the connection is closed');
      const response = await exchange(request, agent, this.#silenceMs);
      const isRelayed = route.proxy !== undefined && origin.startsWith('http:');
      if (isRelayed && isProxysOwn(response)) throw proxyError(response.status);
      return response;
    } catch (error) {
      const { code: given, message, isFinal } = error as NetworkError;
      // Which of the two a broken connection gives is a matter of chance, and members log each new message.
      const code = given === 'EPIPE' ? 'ECONNRESET' : given;
      throw new NetworkError(`${origin}${route.note}: ${code ?? message}`, code, isFinal);
    }
  }

  close(): void {
    this.#closing.abort();
    for (const pool of this.#pools.values()) void pool.then(({ agent }) => agent.destroy());
  }

  async #newPool(url: URL): Promise<{ agent: http.Agent; route: Route }> {
    const route = routeTo(url, process.env);
    const isSecure = url.protocol === 'https:';
    if (route.proxy === undefined) return { route, agent: new (isSecure ? https : http).Agent(POOL) };
    const agent = isSecure
      ? new (await import('https-proxy-agent')).HttpsProxyAgent(route.proxy, POOL)
      : new (await import('http-proxy-agent')).HttpProxyAgent(route.proxy, POOL);
    // A connection that waits for the proxy is not idle, and is not yet in the pool that `close` destroys.
    Object.assign(agent.connectOpts, { timeout: SILENCE_MS, signal: this.signal });
    return { route, agent: ignoringPendingRecords(agent) };
  }
}

interface ProxyAgent extends http.Agent {
  connect(request: never, options: never): Promise<Socket>;
}

function ignoringPendingRecords(agent: ProxyAgent): ProxyAgent {
  const connect = agent.connect.bind(agent);
  agent.connect = async (request, options) => {
    const socket = await connect(request, options);
    return socket instanceof TLSSocket ? ignorePendingRecords(socket) : socket;
  };
  return agent;
}

/** Sends the SDK's requests, also those to STS and SSO, over our connections, so that the same rules for proxies and names apply. */
export function requestHandlerOf(
  send: (request: HttpRequest) => Promise<{ status: number; headers: object; body: unknown }>,
) {
  return {
    async handle({ protocol, hostname, port, method, path, query = {}, headers, body }: SdkRequest) {
      const origin = `${protocol}//${hostname}${port ? `:${port}` : ''}`;
      const search = buildQueryString(query);
      const response = await send({ origin, method, target: path + (search && `?${search}`), headers, body });
      return { response: { statusCode: response.status, headers: response.headers, body: response.body } };
    },
    updateHttpClientConfig() {},
    httpHandlerConfigs: () => ({}),
  };
}

/** Without a tunnel, a proxy's error page differs from the server's only in that it is not in AWS's form. */
function isProxysOwn({ status, headers, body }: HttpResponse): boolean {
  const isAws = Object.keys(headers).some((name) => name.startsWith('x-amz')) || body.includes('<Code>');
  return status >= 400 && !isAws;
}

function proxyError(status: number): NetworkError {
  const advice =
    status === 407 ? 'the proxy needs a valid user and password' : 'NO_PROXY can exempt this host';
  return new NetworkError(
    `HTTP ${status} (${advice})`,
    undefined,
    status < 500 && status !== 408 && status !== 429,
  );
}

function exchange(given: HttpRequest, agent: http.Agent, silenceMs: number): Promise<HttpResponse> {
  const { origin, method, target, headers, body, authorities } = given;
  const options = { method, path: target, headers, agent, ca: authorities };
  const request = (origin.startsWith('https:') ? https : http).request(origin, options);
  // The listeners must not see the body, because the connection keeps them until its next request.
  const sent = { bytes: 0 };
  const response = responseTo(request, sent, silenceMs);
  sendBody(request, body, sent);
  return response;
}

function responseTo(request: http.ClientRequest, sent: Sent, silenceMs: number): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    request.on('response', (response) => {
      const head = { status: response.statusCode!, headers: response.headers, time: Date.now() };
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => resolve({ ...head, body: Buffer.concat(chunks) }));
    });
    watchSilence(request, sent, silenceMs, () => {
      reject(new Error(`no response for ${silenceMs / 1000} s`));
      request.destroy();
    });
    request.on('proxyConnect', ({ statusCode = 200 }: { statusCode?: number }) => {
      if (statusCode !== 200) reject(proxyError(statusCode));
    });
    request.on('error', reject);
  });
}
