/** What the cluster is called, and where its members' consoles are. Both are remembered while members do not respond. */
import { isIP } from 'node:net';
import { canonicalUrl } from '../../base/stdx/index.ts';
import { addressKey, hostOf, isLoopback, type MemberFacts } from '../doctor/index.ts';
import type { ClusterName } from './protocol.ts';
import type { Observation } from './source.ts';

/** Names that many clusters share. */
const GENERIC = /^(.{0,2}|default|etcd|quoin|infra|node|member|server|localhost)$/i;

/** The parts with which all lists begin. */
function sharedStart([first = [], ...others]: readonly string[][]): string[] {
  const end = first.findIndex((part, at) => others.some((other) => other[at] !== part));
  return end < 0 ? first : first.slice(0, end);
}

/** A cluster has no name of its own, so this takes what its members' names share, or else their domain. */
export function clusterNameOf(
  members: readonly Pick<MemberFacts, 'name' | 'peerUrls'>[],
): string | undefined {
  const started = members.filter(({ name }) => name !== '');
  const stem = sharedStart(started.map(({ name }) => name.match(/\p{L}+|\d+|./gu) ?? []))
    .join('')
    .replace(/[-_.]+$/, '');
  const hosts = started.map(({ peerUrls }) => hostOf(peerUrls[0] ?? ''));
  const domain = sharedStart(hosts.map((host) => (isIP(host) ? [] : host.split('.').reverse())))
    .reverse()
    .join('.')
    .replace(/\.svc(\.cluster\.local)?$/, '');
  return [stem, domain].find((name) => !GENERIC.test(name.replace(/[-_.]?\d+$/, '')));
}

export class Identity {
  #clusterId = '';
  #consoleUrls = new Map<bigint, string | undefined>();

  note({ facts }: Observation): void {
    const header = facts.members.find(({ status }) => status)?.status?.header;
    this.#clusterId = header?.clusterId.toString(16) ?? this.#clusterId;
    this.#consoleUrls = new Map(
      facts.members.map(({ id, metrics }) => [
        id,
        metrics ? metrics.samples('quoin_console_info')[0]?.labels['url'] : this.#consoleUrls.get(id),
      ]),
    );
  }

  nameIn({ facts, self }: Observation): ClusterName {
    const own = facts.members.find(({ id }) => id === self);
    const address = addressKey(own?.clientUrls[0] ?? facts.endpoints[0]?.endpoint ?? '');
    return { name: clusterNameOf(facts.members) ?? address, id: this.#clusterId, address };
  }

  /** Undefined if the member has no console, or one that only its own host can open. */
  consoleUrlOf({ id, clientUrls, peerUrls }: MemberFacts, { facts, self }: Observation): string | undefined {
    const url = this.#consoleUrls.get(id);
    if (url === undefined) return undefined;
    const remote = [...clientUrls, ...peerUrls].find((each) => hostOf(each) !== '' && !isLoopback(each));
    if (!isLoopback(url))
      return canonicalUrl(url).replace(/(?<=\/\/)(0\.0\.0\.0|\[::\])/, () =>
        remote ? new URL(remote).hostname : 'localhost',
      );
    const [peerUrl = '', ownUrl = ''] = [
      peerUrls[0],
      facts.members.find((each) => each.id === self)?.peerUrls[0],
    ];
    return isLoopback(peerUrl) || hostOf(peerUrl) === hostOf(ownUrl) ? url : undefined;
  }
}
