/** A port's HTTP: a table of endpoints, behind the checks of a request's host and origin. */
import type { HttpRequest, HttpResponse, Respond } from '../../../base/platform/index.ts';
import {
  corsHeaders,
  FOREIGN_PAGE,
  type HttpOptions,
  isAllowedHost,
  isFromForeignPage,
  misdirected,
} from './cross-origin.ts';
import { type Endpoint, NOT_FOUND } from './endpoint.ts';
import { LAB_ROOT } from './lab.ts';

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
  readonly #onForeignPage: ((origin: string) => void) | undefined;
  readonly #exact = new Map<string, Endpoint[1]>();
  /** The endpoints whose paths end with a slash, longest first. */
  readonly #below: readonly Endpoint[];

  /** Without options the port is not for browsers: it allows no foreign origin, and any host. */
  constructor(
    options: HttpOptions | undefined,
    endpoints: readonly Endpoint[],
    onForeignPage?: (origin: string) => void,
  ) {
    this.#onForeignPage = onForeignPage;
    this.#options = options;
    for (const [path, response] of endpoints) if (!path.endsWith('/')) this.#exact.set(path, response);
    this.#below = endpoints.filter(([path]) => path.endsWith('/')).sort(([a], [b]) => b.length - a.length);
  }

  handle(request: HttpRequest, respond: Respond): void {
    const refusal = this.refusalOf(request);
    if (refusal === FOREIGN_PAGE) this.#onForeignPage?.(request.header('origin')!);
    if (refusal !== undefined) respond(refusal);
    else if (this.#options === undefined) this.#respond(request, respond);
    else this.#serveBrowsers(this.#options, request, respond);
  }

  /** The response to a request whose host or origin is not allowed. */
  refusalOf(request: HttpRequest): HttpResponse | undefined {
    const options = this.#options;
    if (options !== undefined && !isAllowedHost(options, request))
      return misdirected(request.header('host') ?? '');
    // The Lab's files hold no data, and browsers send an origin when they load its scripts, under any name or proxy.
    if (request.path.startsWith(LAB_ROOT)) return undefined;
    return isFromForeignPage(request, options?.cors) ? FOREIGN_PAGE : undefined;
  }

  #serveBrowsers(options: HttpOptions, request: HttpRequest, respond: Respond): void {
    const cors = corsHeaders(options, request);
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
