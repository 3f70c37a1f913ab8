/** How tests reach a member by TLS. */
import { readFileSync } from 'node:fs';
import { type ChannelCredentials, credentials } from '@grpc/grpc-js';
import { allowingAddresses } from '../../../src/host/tracing/server-name.ts';

/** Paths of PEM files. */
export interface TlsAccess {
  /** The trusted authority; without it any certificate will do. */
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** The options of a member that serves its clients with a certificate of its own making. */
export const AUTO_TLS = { flags: ['--auto-tls'], tls: { clients: {} } } as const;

/** etcd serves gRPC with another HTTP/2 server in each, so comparisons of the transport need both. */
export const TRANSPORTS = Object.entries({ 'plain text': {}, TLS: AUTO_TLS });

/** Options of `node:tls` and `node:https`. */
export function tlsOptions({ ca, cert, key }: TlsAccess): {
  ca?: Buffer;
  cert?: Buffer;
  key?: Buffer;
  rejectUnauthorized: boolean;
} {
  return {
    ...(ca === undefined ? {} : { ca: readFileSync(ca) }),
    ...(cert === undefined || key === undefined ? {} : { cert: readFileSync(cert), key: readFileSync(key) }),
    rejectUnauthorized: ca !== undefined,
  };
}

/** Plain text without `access`. */
export function channelCredentials(access: TlsAccess | undefined): ChannelCredentials {
  if (access === undefined) return credentials.createInsecure();
  const { ca, cert, key, rejectUnauthorized } = tlsOptions(access);
  return allowingAddresses(
    credentials.createSsl(ca ?? null, key ?? null, cert ?? null, { rejectUnauthorized }),
  );
}

/** The flags of etcdctl. */
export function etcdctlFlags({ ca, cert, key }: TlsAccess): string[] {
  return [
    ...(ca === undefined ? ['--insecure-skip-tls-verify'] : [`--cacert=${ca}`]),
    ...(cert === undefined || key === undefined ? [] : [`--cert=${cert}`, `--key=${key}`]),
  ];
}
