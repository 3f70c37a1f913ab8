/** Adapts HTTP/2 requests for the endpoints, which do not know which HTTP version is used. */
import type {
  BodyFlow,
  BodyReader,
  BodyWriter,
  HttpRequest,
  HttpResponse,
  Respond,
} from '../../../base/platform/index.ts';
import type { HttpCall, HttpCallHandler } from '../../../rpc/transport/index.ts';

/** Fields of one HTTP/1.1 hop, which HTTP/2 has no use for (RFC 9113, section 8.2.2). */
const HOP_FIELDS = new Set(['connection', 'keep-alive', 'proxy-connection', 'transfer-encoding', 'upgrade']);

class Http2Exchange implements HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: readonly (readonly [string, string])[];
  readonly isSecure = true;
  onGone: (() => void) | undefined;
  readonly #queryText: string;
  readonly #call: HttpCall;

  constructor(call: HttpCall) {
    this.#call = call;
    const pseudo = new Map<string, string>();
    const headers: [string, string][] = [];
    for (const { name, value } of call.fields) {
      if (name.startsWith(':')) pseudo.set(name, value);
      else headers.push([name, value]);
    }
    const authority = pseudo.get(':authority');
    if (authority !== undefined) headers.push(['host', authority]);
    const url = pseudo.get(':path') ?? '/';
    const question = url.indexOf('?');
    this.method = pseudo.get(':method') ?? 'GET';
    this.path = question < 0 ? url : url.slice(0, question);
    this.#queryText = question < 0 ? '' : url.slice(question + 1);
    this.headers = headers;
    call.onCancel = () => this.onGone?.();
  }

  get query(): URLSearchParams {
    return new URLSearchParams(this.#queryText);
  }

  get remoteAddress(): string {
    return this.#call.remoteAddress;
  }

  get arrivedAt(): number | undefined {
    return this.#call.heldSince;
  }

  get connection(): object {
    return this.#call.source;
  }

  get certificateName(): string {
    return this.#call.certificate?.name ?? '';
  }

  header(name: string): string | undefined {
    return this.headers.find(([each]) => each === name)?.[1];
  }

  readBody(reader: BodyReader): BodyFlow {
    const call = this.#call;
    call.onMessage = (bytes, start, end) => reader.onChunk(bytes.slice(start, end));
    call.onHalfClose = () => reader.onEnd();
    return call;
  }
}

class CallWriter implements BodyWriter {
  onDrain: (() => void) | undefined;
  readonly #call: HttpCall;

  constructor(call: HttpCall) {
    this.#call = call;
    call.onDrain = () => this.onDrain?.();
  }

  get bufferedBytes(): number {
    return this.#call.bufferedBytes;
  }

  write(content: string | Uint8Array): boolean {
    return this.#call.write(typeof content === 'string' ? Buffer.from(content, 'utf8') : content);
  }

  end(): void {
    this.#call.end();
  }

  destroy(): void {
    this.#call.source.evict();
  }
}

function writeResponse(call: HttpCall, method: string, { status, headers, body }: HttpResponse): void {
  const fields = Object.entries(headers)
    .map(([name, value]): [string, string] => [name.toLowerCase(), value])
    .filter(([name]) => !HOP_FIELDS.has(name));
  if (typeof body === 'function') {
    call.respond(status, fields);
    if (method === 'HEAD') call.end();
    else body(new CallWriter(call));
    return;
  }
  const bytes = typeof body === 'string' ? Buffer.from(body, 'utf8') : body;
  call.respond(status, [...fields, ['content-length', String(bytes.length)]]);
  if (method !== 'HEAD') call.write(bytes);
  call.end();
}

/** Lets `answer` answer requests that come by HTTP/2. */
export function answerHttp2(answer: (request: HttpRequest, respond: Respond) => void): HttpCallHandler {
  return (call) => {
    const exchange = new Http2Exchange(call);
    answer(exchange, (response) => writeResponse(call, exchange.method, response));
  };
}
