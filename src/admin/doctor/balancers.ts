/** Addresses that stand for the whole cluster, as that of a load balancer does. */
import type { MemberReport } from '../../rpc/wire/index.ts';
import { type MemberFacts, reportedSettings } from './facts.ts';
import { addressKey, hostOf } from './hosts.ts';

type Listed = Pick<MemberFacts, 'clientUrls' | 'peerUrls'>;

const portOf = (url: string): number => Number(URL.parse(url)?.port);

/**
 * True if several members advertise the URL, and it is not the address of one of them that the others have copied by
 * mistake. So on a member's host, it must be advertised by all, and not be the port just below the peer port.
 */
export function isBalancer(members: readonly Listed[], endpoint: string): boolean {
  const started = members.filter(({ clientUrls }) => clientUrls.length > 0);
  const urls = started.flatMap(
    ({ clientUrls }) => clientUrls.find((each) => addressKey(each) === addressKey(endpoint)) ?? [],
  );
  if (urls.length < 2) return false;
  return members
    .flatMap(({ peerUrls }) => peerUrls.filter((each) => hostOf(each) === hostOf(urls[0]!)))
    .every((peerUrl) => urls.length === started.length && portOf(peerUrl) !== portOf(urls[0]!) + 1);
}

/** The endpoints for a new copy of a cluster file: the advertised ones, and those of the old copy that `tls-san` names. */
export function currentEndpoints(
  old: readonly string[],
  advertised: readonly string[],
  reports: readonly (MemberReport | undefined)[],
): string[] {
  const names = reports.flatMap(
    (report) => (report && reportedSettings(report).get('tls-san')?.split(',')) ?? [],
  );
  const stable = old.filter((url) => hostOf(url) !== '' && names.includes(hostOf(url)));
  return [...new Map([...stable, ...advertised].map((url) => [addressKey(url), url])).values()];
}
