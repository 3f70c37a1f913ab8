/**
 * The console over HTTP. GET serves files and changes nothing. A call is a POST of JSON from the page's own origin, with
 * the session's token in a header. There are no cookies and no CORS headers, so a page of another origin can do nothing.
 */
import { setMaxListeners } from 'node:events';
import type { HttpRequest, HttpResponse, Respond } from '../../base/platform/index.ts';
import { ByteWriter, includesUrl } from '../../base/stdx/index.ts';
import { isLoopback } from '../doctor/index.ts';
import type { Console } from './console.ts';
import { ConsoleError, failureOf } from './failure.ts';
import { Fields } from './fields.ts';
import { BODY_BYTES_MAX, LOGIN_BODY_BYTES_MAX } from './limits.ts';
import { PageFiles, type ReadPage, SAFE_HEADERS, textResponse } from './page-files.ts';
import { HTTP_STATUS } from './protocol.ts';
import type { Source } from './source.ts';

const API_ROOT = '/api/';
const TOKEN_HEADER = 'x-quoin-session';
const HOST_HELP =
  "If a proxy passes on this Host header, add the name to the member's --console-hosts. quoinctl console serves only 127.0.0.1 and localhost.";

export interface HttpParts {
  readonly console: Console;
  readonly source: Source;
  readonly readPage: ReadPage;
  /** The host names besides loopback under which a proxy may serve the console. */
  readonly hosts: readonly string[];
}

export function consoleHandler(parts: HttpParts): (request: HttpRequest, respond: Respond) => void {
  const files = new PageFiles(parts.readPage);
  const answer = async (request: HttpRequest): Promise<HttpResponse> => {
    const { method, path } = request;
    if (!isOwnHost(request, parts.hosts)) {
      return path.startsWith(API_ROOT)
        ? json(421, { code: 'proxy', message: quoted(request, ['Host']) })
        : textResponse(
            421,
            `The console is not served under this name (${quoted(request, ['Host'])}). ${HOST_HELP}`,
          );
    }
    if (path.startsWith(API_ROOT)) {
      if (method !== 'POST') return textResponse(405, 'Method Not Allowed');
      const wrong = foreignHeaders(request);
      if (wrong.length > 0) throw new ConsoleError('proxy', quoted(request, wrong));
      return call(parts, request);
    }
    if (method !== 'GET' && method !== 'HEAD') return textResponse(405, 'Method Not Allowed');
    return files.respond(path, /\bgzip\b/.test(request.header('accept-encoding') ?? ''));
  };
  return (request, respond) => {
    answer(request).then(respond, (error) => {
      const failure = failureOf(error);
      if (failure === undefined) parts.console.noteBug(error);
      respond(
        failure
          ? json(HTTP_STATUS[failure.code], failure)
          : json(500, { code: 'other', message: 'internal error' }),
      );
    });
  };
}

/** Without TLS, any name could be made to resolve to this address (DNS rebinding). A certificate rules that out. */
function isOwnHost(request: HttpRequest, hosts: readonly string[]): boolean {
  const url = `http://${request.header('host') ?? ''}`;
  return (
    request.isSecure || (URL.canParse(url) && (isLoopback(url) || includesUrl(hosts, new URL(url).hostname)))
  );
}

/** The headers by which a call is not from the console's own page. The scheme is not compared, because a proxy may terminate TLS. */
function foreignHeaders(request: HttpRequest): string[] {
  const origin = request.header('origin');
  if (origin !== undefined && origin.replace(/^https?:\/\//, '') !== request.header('host'))
    return ['Host', 'Origin'];
  if ((request.header('sec-fetch-site') ?? 'same-origin') !== 'same-origin') return ['Sec-Fetch-Site'];
  return /^application\/json\b/.test(request.header('content-type') ?? '') ? [] : ['Content-Type'];
}

function quoted(request: HttpRequest, headers: readonly string[]): string {
  return headers.map((name) => `${name}: ${request.header(name.toLowerCase()) ?? ''}`).join(', ');
}

async function call({ console, source }: HttpParts, request: HttpRequest): Promise<HttpResponse> {
  const name = request.path.slice(API_ROOT.length);
  const token = request.header(TOKEN_HEADER) ?? '';
  const needsSession = name !== 'hello' && name !== 'login';
  // A large body is read only for a session.
  if (needsSession) console.sessions.find(token, source.users);
  const gone = new AbortController();
  // One call may make hundreds of requests at once.
  setMaxListeners(0, gone.signal);
  request.onGone = () => gone.abort();
  const body = await readJson(request, needsSession ? BODY_BYTES_MAX : LOGIN_BODY_BYTES_MAX);
  const visitor = { token, address: request.remoteAddress, signal: gone.signal };
  return json(200, await console.call(source, name, new Fields(body), visitor));
}

function readJson(request: HttpRequest, bytesMax: number): Promise<unknown> {
  return new Promise((resolve, reject) => {
    // Small chunks would cost far more than their content.
    const body = new ByteWriter(256);
    let bytes = 0;
    request.readBody({
      onChunk(chunk) {
        bytes += chunk.length;
        if (bytes <= bytesMax) body.raw(chunk);
        else reject(new ConsoleError('invalid', 'the request is too large', 'TOO_LARGE'));
      },
      onEnd() {
        try {
          resolve(JSON.parse(Buffer.from(body.buf.buffer, 0, body.len).toString('utf8')));
        } catch {
          reject(new ConsoleError('invalid', 'the request is not JSON'));
        }
      },
    });
  });
}

function json(status: number, body: object): HttpResponse {
  return {
    status,
    headers: { ...SAFE_HEADERS, 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  };
}
