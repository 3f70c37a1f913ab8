/**
 * Fetches the members of a running cluster with `GET /members` on their peer ports, in etcd's JSON. A joiner learns its
 * own id this way, and a member of a new cluster verifies that it has not been started before.
 */

import type { HttpClient, HttpClientResponse, LogSink } from '../../../base/platform/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';

export interface RemoteCluster {
  /** The URL of the member that responded. */
  readonly peerUrl: string;
  readonly clusterId: bigint;
  /** Sorted by id. */
  readonly members: readonly ClusterMember[];
}

/** Tries the URLs in order and returns the first valid response, or undefined if there is none. */
export async function fetchRemoteCluster(
  peerUrls: readonly string[],
  http: HttpClient | undefined,
  timeoutMs: number,
  log: LogSink | undefined,
): Promise<RemoteCluster | undefined> {
  if (http === undefined) return undefined;
  for (const url of peerUrls) {
    const address = `${url}/members`;
    try {
      const response = await http.get(address, timeoutMs);
      if (response.status !== 200) throw new Error(`status ${response.status}`);
      const cluster = parseRemoteCluster(url, response);
      if (cluster.members.length === 0) throw new Error('there are no members yet');
      return cluster;
    } catch (error) {
      log?.log('warn', 'failed to get cluster response', { address, error: (error as Error).message });
    }
  }
  return undefined;
}

/** Throws if the response is malformed. */
export function parseRemoteCluster(peerUrl: string, response: HttpClientResponse): RemoteCluster {
  const members = parseMembers(response.body);
  return { peerUrl, clusterId: parseId(response.header('x-etcd-cluster-id')), members };
}

function parseId(text: string | undefined): bigint {
  if (text === undefined || !/^[0-9a-f]{1,16}$/i.test(text))
    throw new Error('the response has no cluster id');
  return BigInt(`0x${text}`);
}

/** The ids in this JSON are 64-bit numbers. They are quoted before parsing so that they are not rounded. */
function parseMembers(json: string): ClusterMember[] {
  const list: unknown = JSON.parse(json.replaceAll(/"id":\s*(\d+)/g, '"id":"$1"'));
  if (!Array.isArray(list)) throw new Error('the response is not a member list');
  return list.map(memberOf).sort((a, b) => (a.id < b.id ? -1 : 1));
}

function memberOf(record: unknown): ClusterMember {
  const { id, name, peerURLs, clientURLs, isLearner } = (record ?? {}) as Record<string, unknown>;
  if (typeof id !== 'string' || !/^\d{1,20}$/.test(id)) throw new Error('a member in the response has no id');
  return {
    id: BigInt(id),
    name: typeof name === 'string' ? name : '',
    peerUrls: textsOf(peerURLs).sort(),
    clientUrls: textsOf(clientURLs),
    isLearner: isLearner === true,
  };
}

function textsOf(list: unknown): string[] {
  return Array.isArray(list) ? list.filter((item): item is string => typeof item === 'string') : [];
}
