/** Clients of the JSON gateway: one request with one answer, and one whose response is read line by line. */
import { type Agent, type IncomingMessage, request } from 'node:http';
import { request as requestByTls } from 'node:https';
import { type TlsAccess, tlsOptions } from '../index.ts';

export interface GatewayResponse {
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly text: string;
}

export interface PostOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly method?: string;
  readonly agent?: Agent;
  readonly tls?: TlsAccess | undefined;
}

/** Sends a body (an object as JSON) and reads the whole response. */
export function post(
  url: string,
  path: string,
  body: unknown,
  { headers = {}, method = 'POST', agent, tls }: PostOptions = {},
): Promise<GatewayResponse> {
  return new Promise((resolve, reject) => {
    const options = { method, headers, agent: agent ?? false };
    const onResponse = (response: IncomingMessage): void => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString('utf8');
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
      });
    };
    // Node.js would expect a certificate for what the Host header says.
    const sent =
      tls === undefined
        ? request(`${url}${path}`, options, onResponse)
        : requestByTls(
            `${url}${path}`,
            { ...options, ...tlsOptions(tls), servername: 'localhost' },
            onResponse,
          );
    sent.on('error', reject);
    sent.end(typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body));
  });
}

/** {@link post} for a response that is JSON. */
export async function postJson(
  url: string,
  path: string,
  body: unknown,
  options?: PostOptions,
): Promise<Record<string, unknown>> {
  return JSON.parse((await post(url, path, body, options)).text) as Record<string, unknown>;
}

/** A request that stays open, with a response of lines. */
export class LineStream {
  readonly #request: ReturnType<typeof request>;
  readonly #response: Promise<IncomingMessage>;
  #rest = '';
  #lines: string[] = [];
  #isEnded = false;
  #wake: (() => void) | undefined;

  /** Nothing is read from the connection before the first {@link read}. */
  constructor(url: string, path: string, headers: Readonly<Record<string, string>> = {}) {
    this.#request = request(`${url}${path}`, { method: 'POST', agent: false, headers });
    this.#request.on('error', () => this.#end());
    this.#response = new Promise((resolve) => {
      this.#request.on('response', (response) => resolve(response));
    });
    this.#request.flushHeaders();
  }

  send(json: unknown): void {
    this.#request.write(JSON.stringify(json));
  }

  finish(): void {
    this.#request.end();
  }

  async status(): Promise<number> {
    return (await this.#response).statusCode ?? 0;
  }

  /** The next line as JSON; undefined at the end. */
  async read(): Promise<Record<string, unknown> | undefined> {
    await this.#listen();
    while (this.#lines.length === 0 && !this.#isEnded) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const line = this.#lines.shift();
    return line === undefined ? undefined : (JSON.parse(line) as Record<string, unknown>);
  }

  close(): void {
    this.#request.destroy();
  }

  async #listen(): Promise<void> {
    const response = await this.#response;
    if (response.listenerCount('data') > 0) return;
    response.setEncoding('utf8');
    response.on('data', (chunk: string) => {
      const lines = (this.#rest + chunk).split('\n');
      this.#rest = lines.pop()!;
      this.#lines.push(...lines);
      this.#wake?.();
    });
    response.on('close', () => this.#end());
    response.on('end', () => this.#end());
    response.on('error', () => this.#end());
  }

  #end(): void {
    this.#isEnded = true;
    this.#wake?.();
  }
}
