import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { ChannelCredentials } from '@grpc/grpc-js';

/**
 * Lets TLS credentials reach an IP address. gRPC for JavaScript sends the address as the server's name, which Node.js refuses, and it
 * has no option to send none. The certificate is still checked against the address.
 */
export function allowingAddresses(credentials: ChannelCredentials): ChannelCredentials {
  const create = credentials._createSecureConnector.bind(credentials);
  credentials._createSecureConnector = (...args) => {
    const connector = create(...args);
    const { connectionOptions } = connector as unknown as { connectionOptions: ConnectionOptions };
    if (isIP(connectionOptions.servername ?? '') !== 0) connectionOptions.servername = '';
    return connector;
  };
  return credentials;
}
