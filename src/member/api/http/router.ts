/** The client port's HTTP: a table of endpoints, with etcd's CORS headers and host check around them. */
import type { HttpRequest, HttpResponse, Respond } from '../../../base/platform/index.js';
import { corsHeaders, type HttpOptions, isAllowedHost, misdirected } from './cross-origin.js';
import { type Endpoint, NOT_FOUND } from './endpoint.js';

/** Removes empty and dot segments, as Go's router does. A path that changes is redirected. */
function cleanPath(path: string): string {
  if (!/\/\/|\/\.\.?(?:\/|$)/.test(path)) return path;
  const steps: string[] = [];
  for (const step of path.split('/')) {
    if (step === '..') steps.pop();
    else if (step !== '.' && step !== '') steps.push(step);
  }
  const slash = path.endsWith('/') && steps.length > 0 ? '/' : '';
  return `/${steps.join('/')}${slash}`;
}

export class HttpRouter {
  readonly #options: HttpOptions | undefined;
  readonly #exact = new Map<string, Endpoint[1]>();
  /** The endpoints whose paths end with a slash, longest first. */
  readonly #below: readonly Endpoint[];

  /** Without options the port is not for browsers: there are neither CORS headers nor a check of the host. */
  constructor(options: HttpOptions | undefined, endpoints: readonly Endpoint[]) {
    this.#options = options;
    for (const [path, response] of endpoints) if (!path.endsWith('/')) this.#exact.set(path, response);
    this.#below = endpoints.filter(([path]) => path.endsWith('/')).sort(([a], [b]) => b.length - a.length);
  }

  handle(request: HttpRequest, respond: Respond): void {
    if (this.#options === undefined) this.#respond(request, respond);
    else this.#serveBrowsers(this.#options, request, respond);
  }

  /** True if the request's host may be this server. With TLS, the certificate proves that instead. */
  servesPath(request: HttpRequest): boolean {
    if (this.#options === undefined || request.isSecure) return true;
    return isAllowedHost(this.#options, request.header('host'));
  }

  #serveBrowsers(options: HttpOptions, request: HttpRequest, respond: Respond): void {
    if (!this.servesPath(request)) return respond(misdirected(request.header('host') ?? ''));
    const cors = corsHeaders(options, request.header('origin'));
    const send = ({ status, headers, body }: HttpResponse): void =>
      respond({ status, headers: Object.assign({}, cors, headers), body });
    if (request.method === 'OPTIONS') return send({ status: 200, headers: {}, body: '' });
    this.#respond(request, send);
  }

  #respond(request: HttpRequest, respond: Respond): void {
    const path = cleanPath(request.path);
    // After 301, clients would repeat a POST as a GET.
    if (path !== request.path) return respond({ status: 307, headers: { Location: path }, body: '' });
    const answer = this.#exact.get(path) ?? this.#serveBelow(path);
    if (answer !== undefined) answer(request, respond);
    else if (this.#below.some(([root]) => root === `${path}/`)) {
      respond({ status: 307, headers: { Location: `${path}/` }, body: '' });
    } else respond(NOT_FOUND);
  }

  #serveBelow(path: string): Endpoint[1] | undefined {
    return this.#below.find(([root]) => path.startsWith(root))?.[1];
  }
}
