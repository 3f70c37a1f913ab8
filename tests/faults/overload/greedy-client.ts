/** One connection that sends large requests without pause, by gRPC, the JSON gateway or a WebSocket, and may not read. */
import { Agent, request as httpRequest } from 'node:http';
import { type ClientHttp2Session, connect } from 'node:http2';
import type { Readable } from 'node:stream';
import { WebSocket } from 'ws';
import type { Prng } from '../../../src/base/stdx/index.ts';
import { shortJson } from '../../../src/member/api/gateway/json-body.ts';
import { sleep } from '../../support/harness/index.ts';
import type { LargeRequest } from './large-requests.ts';

export type Protocol = 'grpc' | 'json' | 'websocket';

const STALL_CHANCE = 0.1;
const STALL_MS = 8000;
const WATCH_MS = 3000;
const GIVE_UP_MS = 30_000;

function framed(message: Uint8Array): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

export class GreedyClient {
  receivedBytes = 0;
  readonly #url: string;
  readonly #protocol: Protocol;
  readonly #prng: Prng;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });
  #session: ClientHttp2Session | undefined;

  constructor(url: string, protocol: Protocol, prng: Prng) {
    this.#url = url;
    this.#protocol = protocol;
    this.#prng = prng;
  }

  /** Resolves with a word or two on how the request ended. */
  async send(request: LargeRequest): Promise<string> {
    const bytes = request.type.toBytes(request.message);
    const stallMs = this.#prng.chance(STALL_CHANCE) ? this.#prng.below(STALL_MS) : 0;
    const signal = AbortSignal.timeout(request.isEndless === true ? WATCH_MS : GIVE_UP_MS);
    const [grpcPath, jsonPath] = request.paths;
    const json = (): Uint8Array => shortJson(request.type, bytes, ['', '']);
    let outcome: string;
    if (this.#protocol === 'grpc' || jsonPath === '/v3/')
      outcome = await this.#byGrpc(grpcPath, bytes, stallMs, signal);
    else if (this.#protocol === 'json') outcome = await this.#byJson(jsonPath, json(), stallMs, signal);
    else outcome = await this.#bySocket(jsonPath, json(), stallMs, signal);
    if (!signal.aborted)
      return outcome
        .replace(/^(200|0 )$/, 'ok')
        .replace(/\(.*|%28.*/, '')
        .slice(0, 70);
    return request.isEndless === true ? 'ok' : 'given up';
  }

  close(): void {
    this.#session?.destroy();
    this.#agent.destroy();
  }

  /** Returns the beginning of the response. */
  async #read(body: Readable, stallMs: number): Promise<string> {
    body.on('error', () => {});
    if (stallMs > 0) await sleep(stallMs);
    let beginning = '';
    for await (const chunk of body as AsyncIterable<Buffer>) {
      this.receivedBytes += chunk.length;
      beginning ||= chunk.toString('latin1', 0, 200);
    }
    return beginning;
  }

  async #byGrpc(path: string, bytes: Uint8Array, stallMs: number, signal: AbortSignal): Promise<string> {
    if (this.#session === undefined || this.#session.destroyed || this.#session.closed)
      this.#session = connect(this.#url, {
        maxSessionMemory: 1000,
        settings: { initialWindowSize: 2 ** 20 },
      }).on('error', () => {});
    const stream = this.#session.request(
      { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' },
      { signal },
    );
    let status = 'disconnected';
    const note = (fields: Record<string, unknown>): void => {
      if (fields['grpc-status'] !== undefined)
        status = `${fields['grpc-status']} ${fields['grpc-message'] ?? ''}`;
    };
    stream.on('response', note).on('trailers', note).end(framed(bytes));
    await this.#read(stream, stallMs).catch(() => {});
    return status;
  }

  #byJson(path: string, json: Uint8Array, stallMs: number, signal: AbortSignal): Promise<string> {
    return new Promise((resolve) => {
      const sent = httpRequest(
        `${this.#url}${path}`,
        { method: 'POST', agent: this.#agent, signal },
        (response) => {
          this.#read(response, stallMs).then(
            (text) => resolve(response.statusCode === 200 ? '200' : outcomeOf(text)),
            () => resolve('disconnected'),
          );
        },
      );
      sent.on('error', () => resolve('disconnected')).end(json);
    });
  }

  #bySocket(path: string, json: Uint8Array, stallMs: number, signal: AbortSignal): Promise<string> {
    const socket = new WebSocket(`${this.#url}${path}`.replace('http', 'ws'));
    let outcome = 'disconnected';
    signal.addEventListener('abort', () => socket.terminate());
    socket.on('open', () => {
      socket.send(json);
      socket.pause();
      setTimeout(() => socket.resume(), stallMs);
    });
    socket.on('message', (message: Buffer) => {
      this.receivedBytes += message.length;
      outcome = outcomeOf(message.toString('latin1', 0, 200));
    });
    return new Promise((resolve) => socket.on('error', () => {}).on('close', () => resolve(outcome)));
  }
}

function outcomeOf(json: string): string {
  const [, code, message] = /"code":(\d+),\s*"message":"([^"]*)/.exec(json) ?? [];
  return code === undefined ? '200' : `${code} ${message}`;
}
