/** The options of `connect`, and the client's parts that they stand for. */
import {
  ANYTHING,
  CLIENT_CRITICAL,
  CLIENT_RULES,
  type ClientPorts,
  type ClientOptions as CoreOptions,
  checkValue,
  invalidArgument,
  isObject,
  NAMES_CLUSTER,
  OBJECT,
  OptionRules,
  rule,
  STRING,
} from '../../../clients/client/index.ts';
import { nodePorts } from './node-ports.ts';
import { findOpenTelemetry, type OpenTelemetryApi, tracerOf } from './open-telemetry.ts';
import type { ServiceRecords } from './service-records.ts';
import { sourceOf, type TlsOptions } from './tls-options.ts';
import { warnOnce } from './warnings.ts';

export type { TlsOptions } from './tls-options.ts';

/** The options of `connect`. */
export interface ClientOptions extends Omit<CoreOptions, 'endpoints'> {
  /** `host:port`, `http://...`, `https://...` or `unix:///...`, in an array or separated by commas. Default: `127.0.0.1:2379`. */
  readonly endpoints?: string | readonly string[] | undefined;
  /** Finds the endpoints in the DNS SRV records of this domain. With `tls`, plain ones are ignored. Cannot be combined with `endpoints`. */
  readonly discovery?: string | ServiceRecords | undefined;
  /** Where spans of requests are recorded. Default: `@opentelemetry/api`, if it is installed. `false` turns tracing off. */
  readonly openTelemetry?: OpenTelemetryApi | false | undefined;
  /** Turns TLS on for all endpoints that do not start with `http://`. Endpoints with `https://` use TLS in any case. */
  readonly tls?: TlsOptions | undefined;
}

const ENDPOINT_DEFAULT = '127.0.0.1:2379';

const isEndpoint = (value: unknown): boolean => STRING.accepts(value) || value instanceof URL;
const RULES = {
  endpoints: rule('a string or an array of strings', (value) => [value].flat().every(isEndpoint)),
  discovery: rule('a domain', (value) => STRING.accepts(isObject(value) ? value['domain'] : value)),
  tls: rule('an object', (value) => typeof value === 'object' || typeof value === 'boolean'),
  openTelemetry: ANYTHING,
  ...CLIENT_RULES,
};
const OPTIONS = new OptionRules(RULES, CLIENT_CRITICAL);
const OPTIONS_WITHOUT_CLUSTER = new OptionRules(RULES, CLIENT_CRITICAL, NAMES_CLUSTER);

/** The parts of a client. */
export function settled(
  given: ClientOptions | string | URL | readonly string[],
  more?: ClientOptions,
): [CoreOptions, ClientPorts] {
  const options = merged(given, more);
  const namesCluster = (options.endpoints ?? options.discovery) !== undefined;
  (namesCluster ? OPTIONS : OPTIONS_WITHOUT_CLUSTER).check('connect', options, warnOnce);
  const { endpoints, discovery, openTelemetry = findOpenTelemetry(), tls, ...rest } = options;
  const tlsOptions = isObject(tls) ? (tls as TlsOptions) : {};
  const ports = nodePorts({
    files: sourceOf(tlsOptions),
    serverName: tlsOptions.serverName ?? tlsOptions.servername,
    hasTlsSettings: Boolean(tls),
    tracer: openTelemetry ? tracerOf(openTelemetry) : undefined,
  });
  if (discovery === undefined) return [{ ...rest, endpoints: listOf(endpoints, Boolean(tls)) }, ports];
  if (endpoints !== undefined) throw invalidArgument('connect: give either endpoints or discovery, not both');
  const records = typeof discovery === 'string' ? { domain: discovery } : discovery;
  const find = async (): Promise<string[]> => {
    const found = await (await import('./service-records.ts')).findByServiceRecords(records);
    const usable = found.filter((endpoint) => !tls || endpoint.startsWith('https://'));
    if (usable.length > 0 || found.length === 0) return usable;
    throw new Error(
      `the tls option is set, but the SRV records name only plain endpoints: ${found.join(', ')}`,
    );
  };
  return [{ ...rest, endpoints: find }, ports];
}

function merged(given: unknown, more: unknown): ClientOptions {
  const first = isEndpoint(given) || Array.isArray(given) ? { endpoints: given } : given;
  checkValue('connect: the options', first, OBJECT);
  // `endpoints.map(connect)` passes an index.
  if (!isObject(more)) return first as ClientOptions;
  OPTIONS.check('connect', more, warnOnce);
  if (more['endpoints'] !== undefined)
    throw invalidArgument('connect: endpoints belong in the first argument');
  return { ...more, ...(first as ClientOptions) };
}

function listOf(
  endpoints: string | readonly string[] = ENDPOINT_DEFAULT,
  usesTls: boolean,
): readonly string[] {
  const list = Array.isArray(endpoints)
    ? endpoints.map(String)
    : String(endpoints)
        .split(',')
        .filter((part) => part.trim() !== '');
  return usesTls ? list.map(byTls) : list;
}

function byTls(endpoint: string): string {
  return /^\w+:\/\//.test(endpoint.trim()) ? endpoint : `https://${endpoint.trim()}`;
}
