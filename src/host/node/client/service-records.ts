/** Endpoints by DNS, as etcd's tools find them: `_etcd-client-ssl._tcp` and `_etcd-client._tcp` of a domain. */
import { NodeServiceResolver } from '../net/service-resolver.ts';

/** Where to look for the SRV records of a cluster. */
export interface ServiceRecords {
  readonly domain: string;
  /** Selects one of several clusters in the domain: `_etcd-client-NAME._tcp`. */
  readonly name?: string | undefined;
  /** DNS servers as `address:port`. Default: the system's. */
  readonly servers?: readonly string[] | undefined;
}

export async function findByServiceRecords({
  domain,
  name,
  servers = [],
}: ServiceRecords): Promise<string[]> {
  const resolver = new NodeServiceResolver(servers);
  const suffix = name === undefined || name === '' ? '' : `-${name}`;
  const responses = await resolver.services([
    `_etcd-client-ssl${suffix}._tcp.${domain}`,
    `_etcd-client${suffix}._tcp.${domain}`,
  ]);
  const endpoints = responses.flatMap((response, at) =>
    response.status === 'fulfilled'
      ? response.value.map(({ host, port }) => `${at === 0 ? 'https' : 'http'}://${host}:${port}`)
      : [],
  );
  const failures = responses.flatMap((response) =>
    response.status === 'rejected' ? [(response.reason as Error).message] : [],
  );
  if (endpoints.length === 0 && failures.length > 0) {
    throw new Error(`dns lookup errors: ${failures.join(' and ')}`);
  }
  return endpoints;
}
