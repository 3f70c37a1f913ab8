/** The members that a domain's SRV records name, as etcd's proxies look for them. */

import type { LogSink } from '../../../base/platform/index.ts';
import type { Target } from '../../../clients/proxy/index.ts';
import { connectedByTls } from '../../../host/node/net/connector.ts';
import { NodeServiceResolver } from '../../../host/node/net/service-resolver.ts';
import { ReloadingFiles } from '../../../host/node/tls/reloading-files.ts';
import { settingsToConnect } from '../../../host/node/tls/settings.ts';
import type { Settings } from './command-line.ts';

export interface DiscoveredMember extends Target {
  readonly isSecure: boolean;
}

const HANDSHAKE_TIMEOUT_MS = 5000;

/**
 * None without `--discovery-srv`. Unless `--insecure-discovery` says otherwise, only members whose certificates are good are
 * taken. Rejects if DNS does not answer.
 */
export async function discoveredMembers(
  settings: Settings,
  caFile: string,
  log: LogSink,
): Promise<readonly DiscoveredMember[]> {
  const domain = settings.text('discovery-srv');
  if (domain === '') return [];
  const found = await lookUp(domain, settings.text('discovery-srv-name'));
  log.log('info', 'discovered cluster from SRV', { 'srv-server': domain, endpoints: found.map(urlOf) });
  if (settings.isOn('insecure-discovery')) return found;
  const files = new ReloadingFiles(
    settingsToConnect({ caFile, certFile: '', keyFile: '', skipVerify: false }),
    log,
  );
  const problems = await Promise.all(found.map((member) => problemOf(member, domain, files)));
  for (const [i, error] of problems.entries()) {
    if (error === undefined) continue;
    log.log('warn', 'failed to validate discovered endpoints', { endpoint: urlOf(found[i]!), error });
  }
  return found.filter((_, i) => problems[i] === undefined);
}

export function urlOf({ host, port, isSecure }: DiscoveredMember): string {
  return `${isSecure ? 'https' : 'http'}://${host}:${port}`;
}

async function lookUp(domain: string, name: string): Promise<DiscoveredMember[]> {
  const resolver = new NodeServiceResolver();
  const suffix = name === '' ? '' : `-${name}`;
  const responses = await resolver.services([
    `_etcd-client-ssl${suffix}._tcp.${domain}`,
    `_etcd-client${suffix}._tcp.${domain}`,
  ]);
  const failure = responses.find((response) => response.status === 'rejected');
  if (failure !== undefined && responses.every((response) => response.status === 'rejected'))
    throw failure.reason;
  return responses.flatMap((response, i) =>
    response.status === 'rejected' ? [] : response.value.map((record) => ({ ...record, isSecure: i === 0 })),
  );
}

async function problemOf(
  member: DiscoveredMember,
  domain: string,
  files: ReloadingFiles,
): Promise<string | undefined> {
  if (!member.isSecure) return `${JSON.stringify(urlOf(member))} is insecure`;
  try {
    const signal = AbortSignal.timeout(HANDSHAKE_TIMEOUT_MS);
    (await connectedByTls({ address: member, serverName: domain }, files, signal)).destroy();
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
