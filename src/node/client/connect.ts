import { Client } from '../../client/index.js';
import { type ClientOptions, settled } from './client-options.js';

/** Creates a client. It returns at once: the first request, or `client.ready()`, makes the connections. */
export function connect(options: ClientOptions | string | URL | readonly string[] = {}): Client {
  return new Client(...settled(options));
}
