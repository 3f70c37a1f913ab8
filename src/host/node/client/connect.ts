import { Client } from '../../../clients/client/index.ts';
import { type ClientOptions, settled } from './client-options.ts';
import { settledForTool } from './rpc-client.ts';

/** Creates a client. It returns at once: the first request, or `client.ready()`, makes the connections. */
export function connect(
  endpoints: string | URL | readonly string[],
  options: Omit<ClientOptions, 'endpoints' | 'discovery'>,
): Client;
export function connect(options?: ClientOptions | string | URL | readonly string[]): Client;
export function connect(
  first: ClientOptions | string | URL | readonly string[] = {},
  more?: ClientOptions,
): Client {
  return new Client(...settled(first, more));
}

export function connectTool(options: ClientOptions): Client {
  return new Client(...settledForTool(options));
}
