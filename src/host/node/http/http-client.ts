/**
 * HTTP/1.1 GETs of the tools and the proxy, through `node:http` or `node:https`. Each has its own connection, since they make
 * only a few.
 */
import { type ClientRequest, get, type IncomingMessage } from 'node:http';
import { get as getSecurely } from 'node:https';
import type { Socket } from 'node:net';
import type { HttpClient, HttpClientResponse } from '../../../base/platform/index.ts';
import { systemClock } from '../clock.ts';
import { dial } from '../net/dial.ts';
import { secure } from '../tls/connector.ts';
import type { TlsSource } from '../tls/reloading-files.ts';

/** A member's metrics take much less. */
const BODY_BYTES_MAX = 4 * 1024 * 1024;

/** `tls` is required for `https:` URLs. */
export class NodeHttpClient implements HttpClient {
  readonly #tls: TlsSource | undefined;

  constructor(tls?: TlsSource) {
    this.#tls = tls;
  }

  get(url: string, timeoutMs: number): Promise<HttpClientResponse> {
    return new Promise((resolve, reject) => {
      const givenUp = new AbortController();
      const fail = (error: Error): void => {
        late.cancel();
        givenUp.abort();
        reject(error);
      };
      const request = this.#begin(url, givenUp.signal, (response) => {
        const chunks: Uint8Array[] = [];
        let bytes = 0;
        response.on('data', (chunk: Uint8Array) => {
          chunks.push(chunk);
          bytes += chunk.length;
          if (bytes > BODY_BYTES_MAX) request.destroy(new Error(`GET ${url}: the response is too large`));
        });
        response.on('error', fail);
        response.on('end', () => {
          late.cancel();
          const header = (name: string): string | undefined => {
            const value = response.headers[name];
            return Array.isArray(value) ? value[0] : value;
          };
          resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString('utf8'), header });
        });
      });
      request.on('error', fail);
      // The timer is set last, so that an exception above does not leave a timer without a request.
      const late = systemClock.setTimer(timeoutMs, () =>
        request.destroy(new Error(`GET ${url}: no response in ${timeoutMs} ms`)),
      );
    });
  }

  #begin(url: string, signal: AbortSignal, onResponse: (response: IncomingMessage) => void): ClientRequest {
    const { hostname, port, protocol } = new URL(url);
    const host = hostname.replace(/^\[|\]$/g, '');
    const tls = protocol === 'https:' ? this.#tls : undefined;
    const connect = async (): Promise<Socket> => {
      const target = { host, port: Number(port || (tls === undefined ? 80 : 443)) };
      const socket = await dial(target, signal);
      return tls === undefined ? socket : await secure(socket, host, tls, ['http/1.1'], undefined, signal);
    };
    const createConnection = (
      _options: unknown,
      done: (error: Error | null, socket: Socket) => void,
    ): undefined => {
      connect().then(
        (socket) => done(null, socket),
        (error: Error) => done(error, undefined as never),
      );
    };
    return (tls === undefined ? get : getSecurely)(url, { createConnection }, onResponse);
  }
}
