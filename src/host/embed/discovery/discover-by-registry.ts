/**
 * Finds the members of a new cluster with etcd's v3 discovery, which uses keys under a token in another etcd. The
 * operator writes the cluster size there. Each member registers itself and waits until that many have. They are ordered
 * by creation, so all members get the same list.
 */

import { type LogSink, Notable } from '../../../base/platform/index.ts';
import { computeMemberId, type Sha1 } from '../../../store/membership/index.ts';
import { DiscoveryError } from './discover-cluster.ts';

export interface RegistryKey {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
}

/** What discovery needs from the other etcd. */
export interface Registry {
  /** The key alone, or all that begin with it. */
  read(key: string, isPrefix: boolean): Promise<readonly RegistryKey[]>;
  /** False if the key is there already. */
  create(key: string, value: string): Promise<boolean>;
  /** Resolves when it is time to poll again. */
  pause(): Promise<void>;
}

export interface RegistryOptions {
  readonly name: string;
  readonly advertisePeerUrls: readonly string[];
  readonly token: string;
}

const ROOT = '/_etcd/registry';

async function readSize(registry: Registry, token: string): Promise<number> {
  const [found] = await registry.read(`${ROOT}/${token}/_config/size`, false);
  if (found === undefined) throw new DiscoveryError('discovery: size key not found');
  const size = /^\d+$/.test(found.value) ? Number(found.value) : 0;
  if (size <= 0 || !Number.isSafeInteger(size)) throw new DiscoveryError('discovery: size key is bad');
  return size;
}

/** `name=url,name=url`, as the flag `--initial-cluster` has it. */
function addMember(cluster: Map<string, string[]>, text: string): void {
  for (const part of text.split(',')) {
    const equals = part.indexOf('=');
    if (equals <= 0) throw new DiscoveryError(`discovery: malformed member ${JSON.stringify(text)}`);
    const name = part.slice(0, equals);
    cluster.set(name, [...(cluster.get(name) ?? []), part.slice(equals + 1)].sort());
  }
}

/** Rejects with {@link DiscoveryError} or the registry's error. */
export async function discoverByRegistry(
  options: RegistryOptions,
  registry: Registry,
  sha1: Sha1,
  log: LogSink,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const { name, advertisePeerUrls, token } = options;
  const folder = `${ROOT}/${token}/members/`;
  const id = computeMemberId(sha1, advertisePeerUrls, token).toString(16);
  const ownKey = folder + id;
  const members = async (): Promise<RegistryKey[]> =>
    [...(await registry.read(folder, true))].sort((a, b) => a.createRevision - b.createRevision);
  const size = await readSize(registry, token);
  if ((await members()).length >= size) throw new DiscoveryError('discovery: cluster is full');
  const own = advertisePeerUrls.map((url) => `${name}=${url}`).join(',');
  if (!(await registry.create(ownKey, own))) {
    throw new DiscoveryError('discovery: member has already been registered');
  }
  log.log('info', 'register current member in the discovery service', { 'member-id': id });
  for (let logged = -1; ; await registry.pause()) {
    const first = (await members()).slice(0, size);
    if (first.length < size) {
      if (first.length !== logged) {
        log.log('info', Notable.WAITING_FOR_DISCOVERY, {
          'cluster-size': size,
          'found-peers': first.length,
        });
      }
      logged = first.length;
      continue;
    }
    if (!first.some(({ key }) => key === ownKey)) throw new DiscoveryError('discovery: cluster is full');
    const cluster = new Map<string, string[]>();
    for (const { value } of first) addMember(cluster, value);
    return cluster;
  }
}
