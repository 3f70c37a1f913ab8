import { Client } from '../../client/index.js';
import { type ClientOptions, settled } from './client-options.js';

/** Returns at once; the first request connects. */
export function connect(options: ClientOptions | string | readonly string[] = {}): Client {
  return new Client(...settled(options));
}
