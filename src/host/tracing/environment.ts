/**
 * OpenTelemetry's environment variables, as the library for Go reads them in etcd.
 */
import { readFileSync } from 'node:fs';
import { type ChannelCredentials, credentials, Metadata } from '@grpc/grpc-js';
import type { LogSink } from '../../base/platform/index.ts';
import { routeTo } from '../node/net/proxy-route.ts';
import { allowingAddresses } from './server-name.ts';

const TIMEOUT_MS = 10_000;

/** The environment variable for traces comes first, and takes precedence. */
const namesOf = (setting: string): string[] => [
  `OTEL_EXPORTER_OTLP_TRACES_${setting}`,
  `OTEL_EXPORTER_OTLP_${setting}`,
];
const read = (name: string): string => process.env[name]?.trim() ?? '';
const variableFor = (setting: string): string | undefined =>
  namesOf(setting).find((name) => read(name) !== '');

function fileOf(setting: string): Buffer | undefined {
  const name = variableFor(setting);
  if (name === undefined) return undefined;
  try {
    return readFileSync(read(name));
  } catch (error) {
    throw new Error(`${name}: ${(error as Error).message}`);
  }
}

/** Any certificate turns TLS on. An unusable one throws, where etcd would send keys and tokens in plain text. */
export function collectorCredentials(): ChannelCredentials {
  const files = ['CERTIFICATE', 'CLIENT_KEY', 'CLIENT_CERTIFICATE'].map(fileOf);
  if (files.every((file) => file === undefined)) return credentials.createInsecure();
  const [authority, key, certificate] = files;
  return allowingAddresses(
    key && certificate
      ? credentials.createSsl(authority, key, certificate)
      : credentials.createSsl(authority),
  );
}

/** Reads `key=value,...`, and skips an entry that is malformed or that `take` rejects. The log omits its text, which may be a token. */
function readList(variable: string, log: LogSink, take: (key: string, value: string) => void): void {
  for (const [index, entry] of read(variable).split(',').entries()) {
    if (entry.trim() === '') continue;
    const at = entry.indexOf('=');
    try {
      if (at <= 0) throw new Error('no key');
      take(entry.slice(0, at).trim(), decodeURIComponent(entry.slice(at + 1)).trim());
    } catch {
      log.log('warn', 'skipped a malformed entry of a tracing variable', { variable, position: index + 1 });
    }
  }
}

export function resourceAttributes(log: LogSink): Record<string, string> {
  const attributes = new Map<string, string>();
  readList('OTEL_RESOURCE_ATTRIBUTES', log, (key, value) => attributes.set(key, value));
  return Object.fromEntries(attributes);
}

export function collectorHeaders(log: LogSink): Metadata {
  const metadata = new Metadata();
  const variable = variableFor('HEADERS');
  if (variable !== undefined)
    readList(variable, log, (key, value) =>
      metadata.set(key, /-bin$/i.test(key) ? Buffer.from(value) : value),
    );
  return metadata;
}

const settingOf = (setting: string): string => read(variableFor(setting) ?? '');

export const usesGzip = (): boolean => settingOf('COMPRESSION') === 'gzip';

export function exportTimeoutMs(): number {
  const given = Number(settingOf('TIMEOUT'));
  return given > 0 && given < 2 ** 31 ? given : TIMEOUT_MS;
}

/** The variables by which gRPC for JavaScript chooses a proxy, even for loopback. */
const PROXY_VARIABLES = ['grpc_proxy', 'https_proxy', 'http_proxy', 'no_grpc_proxy', 'no_proxy'];

/** Calls `work`, in which a new channel takes the proxy that Go would: that of `HTTPS_PROXY`, with or without TLS. */
export function withProxyFor<T>(target: string, work: () => T): T {
  const url = target.startsWith('dns:') ? URL.parse(target.replace('dns:', 'https://')) : null;
  const proxy = url === null ? undefined : routeTo(url, process.env).proxy;
  // gRPC has no option for this. The real environment stays as it is, because other threads read it.
  const real = process.env;
  const kept = Object.entries(real).filter(([name]) => !PROXY_VARIABLES.includes(name));
  process.env = {
    ...Object.fromEntries(kept),
    ...(proxy?.protocol === 'http:' && { grpc_proxy: proxy.href }),
  };
  try {
    return work();
  } finally {
    process.env = real;
  }
}
