/** Where servers are: `host:port`, `http://...`, `https://...`, `unix:///path`, `unixs:///path`. */
import { hasCredentials } from '../../../base/stdx/index.ts';
import { checkValue, STRING } from '../checks/values.ts';
import { invalidArgument } from '../errors.ts';

export const PORT_DEFAULT = 2379;

/** As in Go, an address without a host (`:2379`) means this machine. */
const THIS_HOST = '127.0.0.1';

export interface Endpoint {
  /** `127.0.0.1:2379`, `[::1]:2379` or `/run/etcd.sock`: for logs, errors and as the key of an endpoint. */
  readonly name: string;
  readonly address: { readonly host: string; readonly port: number } | { readonly path: string };
  readonly isSecure: boolean;
}

/**
 * True if credentials may go to an endpoint that was learned from the cluster. A user who asked for TLS, by a setting or
 * by one of the `named` endpoints, has agreed to plain text only for those among them that are plain.
 */
export function mayFollow(learned: Endpoint, named: readonly Endpoint[], hasTlsSettings: boolean): boolean {
  if (learned.isSecure || !(hasTlsSettings || named.some(({ isSecure }) => isSecure))) return true;
  return named.some(({ name, isSecure }) => name === learned.name && !isSecure);
}

const TCP = /^(?:(https?):\/\/)?(?:\[([0-9a-fA-F:.%\w]+)\]|([^:/[\]@?#\s]+)|(?=:\d))(?::(\d{1,5}))?\/?$/;
const URL_PARTS = /^(https?:\/\/)([^/?#]+).*$/i;
const UNIX = /^(unixs?):(?:\/\/)?(.+)$/;

export function parseEndpoint(text: string): Endpoint {
  checkValue('an endpoint', text, STRING);
  refuseCredentials(text);
  const trimmed = text.trim();
  const unix = UNIX.exec(trimmed);
  if (unix !== null) {
    const path = unix[2]!;
    return { name: path, address: { path }, isSecure: unix[1] === 'unixs' };
  }
  // As in etcd's client, only the scheme and the host of a URL count.
  const bare = trimmed.replace(URL_PARTS, (_, scheme: string, host: string) => scheme.toLowerCase() + host);
  const match = TCP.exec(bare);
  const port = Number(match?.[4] ?? PORT_DEFAULT);
  if (match === null || port === 0 || port > 65535) {
    throw invalidArgument(
      `the endpoint ${JSON.stringify(text)} must have the form HOST:PORT, http://HOST:PORT, https://HOST:PORT or unix:///PATH`,
    );
  }
  const host = match[2] ?? match[3] ?? THIS_HOST;
  const name = match[2] === undefined ? `${host}:${port}` : `[${host}]:${port}`;
  return { name, address: { host, port }, isSecure: match[1] === 'https' };
}

export function parseEndpoints(endpoints: readonly string[]): Endpoint[] {
  if (!Array.isArray(endpoints) || endpoints.length === 0) {
    throw invalidArgument('endpoints must be an array with at least one endpoint');
  }
  // A comma in a password has split its URL, and the error about the first part would show that part.
  for (const text of endpoints) if (typeof text === 'string') refuseCredentials(text);
  return endpoints.map(parseEndpoint);
}

/** Throws if an endpoint has a user name or a password. The message shows no part of it. */
export function refuseCredentials(text: string): void {
  if (!hasCredentials(text)) return;
  throw invalidArgument(
    'an endpoint must not contain a user name or a password: remove the part up to "@", and pass them separately',
  );
}
