/** The options of `connect`, and the client's parts that they stand for. */
import type { ClientPorts, EngineOptions } from '../../client/index.js';
import { invalidArgument } from '../../client/index.js';
import type { ReloadingFiles } from '../tls/reloading-files.js';
import { settingsToConnect } from '../tls/settings.js';
import { nodePorts } from './node-ports.js';
import { findOpenTelemetry, type OpenTelemetryApi, tracerOf } from './open-telemetry.js';
import type { ServiceRecords } from './service-records.js';

/** PEM files. They are looked at before each connection: a certificate is renewed by writing the file. */
export interface TlsOptions {
  /** Authorities that vouch for the servers. Default: those of the system. */
  readonly caFile?: string;
  /** The client's own certificate and its key, for servers that ask for one. */
  readonly certFile?: string;
  readonly keyFile?: string;
  /** The name that the servers' certificates must have. Default: the endpoint's host. */
  readonly serverName?: string;
  /** Encrypt, but do not check the server's certificate. */
  readonly skipVerify?: boolean;
}

export interface ClientOptions extends Omit<EngineOptions, 'endpoints'> {
  /** Default: `127.0.0.1:2379`. */
  readonly endpoints?: string | readonly string[];
  /** Looks the endpoints up by DNS, instead of `endpoints`: a domain, or more exactly. */
  readonly discovery?: string | ServiceRecords;
  /**
   * Spans of requests go here, and their context to the servers. Default: `@opentelemetry/api`, if the program has it.
   * `false`: nowhere.
   */
  readonly openTelemetry?: OpenTelemetryApi | false;
  /** For endpoints with `https:`; if given, for all that do not say `http:`. */
  readonly tls?: TlsOptions;
}

const ENDPOINT_DEFAULT = '127.0.0.1:2379';

/** The parts of a client. */
export function settled(given: ClientOptions | string | readonly string[]): [EngineOptions, ClientPorts] {
  const { endpoints, discovery, openTelemetry, tls, ...rest } = (
    typeof given === 'string' || isList(given) ? { endpoints: given } : given
  ) as ClientOptions;
  const ports = portsOf(tls ?? {}, openTelemetry);
  if (discovery === undefined) return [{ ...rest, endpoints: listOf(endpoints, tls) }, ports];
  if (endpoints !== undefined) throw invalidArgument('give either endpoints or discovery');
  const records = typeof discovery === 'string' ? { domain: discovery } : discovery;
  const find = async (): Promise<string[]> =>
    (await import('./service-records.js')).findByServiceRecords(records);
  return [{ ...rest, endpoints: find }, ports];
}

function listOf(
  endpoints: string | readonly string[] = ENDPOINT_DEFAULT,
  tls: TlsOptions | undefined,
): readonly string[] {
  const list =
    typeof endpoints === 'string' ? endpoints.split(',').filter((part) => part.trim() !== '') : endpoints;
  return tls === undefined ? list : list.map(byTls);
}

function isList(options: object): options is readonly string[] {
  return Array.isArray(options);
}

function byTls(endpoint: string): string {
  return /^\w+:\/\//.test(endpoint.trim()) ? endpoint : `https://${endpoint.trim()}`;
}

function portsOf(tls: TlsOptions, given: OpenTelemetryApi | false | undefined): ClientPorts {
  const openTelemetry = given ?? findOpenTelemetry();
  const { caFile = '', certFile = '', keyFile = '', skipVerify = false, serverName } = tls;
  const settings = settingsToConnect({ caFile, certFile, keyFile, skipVerify });
  let files: ReloadingFiles | undefined;
  const open = async (): Promise<ReloadingFiles> => {
    const { ReloadingFiles } = await import('../tls/reloading-files.js');
    return (files ??= new ReloadingFiles(settings, { log: () => {} }));
  };
  return nodePorts({
    files: open,
    serverName,
    tracer: openTelemetry ? tracerOf(openTelemetry) : undefined,
  });
}
