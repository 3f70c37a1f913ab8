/** A joining member's requests to other machines, before it has streams to them. */
import type { Member } from '../../membership/index.js';
import type { HttpClient, HttpClientAnswer } from '../../platform/index.js';
import type { Machine } from './machine.js';
import type { SimNetwork } from './sim-network.js';

/** A member's account of the cluster. */
export interface ClusterNews {
  readonly clusterId: bigint;
  readonly members: readonly Member[];
}

const URL = /^(https?:\/\/[^/]+)(\/.*)$/;
const ETCD_VERSIONS = '{"etcdserver":"3.5.0","etcdcluster":"3.5.0"}';

/** Ids are numbers in this JSON, beyond what a double holds. */
export function toJson(members: readonly Member[]): string {
  const records = members.map(({ id, name, peerUrls, clientUrls, isLearner }) => {
    const rest = JSON.stringify({ name, peerURLs: peerUrls, clientURLs: clientUrls, isLearner });
    return `{"id":${id},${rest.slice(1)}`;
  });
  return `[${records.join(',')}]`;
}

function answerOf(
  path: string,
  { clusterId, members }: ClusterNews,
  usesEtcdFormat: boolean,
): HttpClientAnswer {
  const bodies: Readonly<Record<string, string>> = {
    '/members': toJson(members),
    ...(usesEtcdFormat && {
      '/raft/probing': '{"OK":true}',
      '/version': ETCD_VERSIONS,
      '/downgrade/enabled': 'false',
    }),
  };
  const headers: Readonly<Record<string, string>> = {
    'x-etcd-cluster-id': clusterId.toString(16),
    // A joiner takes a member without this header for a real etcd, and refuses release 3.5.0 of that.
    ...(usesEtcdFormat && path === '/raft/probing' && { 'x-server-version': '3.5.0' }),
  };
  return {
    status: bodies[path] === undefined ? 404 : 200,
    body: bodies[path] ?? '',
    header: (name) => headers[name],
  };
}

export class SimHttp implements HttpClient {
  readonly #network: SimNetwork;
  readonly #machine: Machine;
  readonly #newsAt: (address: number) => ClusterNews | undefined;

  readonly #usesEtcdFormat: boolean;

  /**
   * `newsAt`: what the member at an address knows; undefined if none runs there. `usesEtcdFormat`: the
   * members use etcd's protocol.
   */
  constructor(
    network: SimNetwork,
    machine: Machine,
    newsAt: (address: number) => ClusterNews | undefined,
    usesEtcdFormat = false,
  ) {
    this.#usesEtcdFormat = usesEtcdFormat;
    this.#network = network;
    this.#machine = machine;
    this.#newsAt = newsAt;
  }

  get(url: string, timeoutMs: number): Promise<HttpClientAnswer> {
    const network = this.#network;
    const from = this.#machine.address;
    const [, host, path] = URL.exec(url) ?? [];
    const to = host === undefined ? undefined : network.addressOf(host);
    return new Promise((resolve, reject) => {
      const fail = (ms: number, message: string): void =>
        this.#machine.later(ms, 'http-failed', () => reject(new Error(message)));
      if (to === undefined) return fail(1, 'no such host');
      if (network.isCut(from, to) || network.isCut(to, from)) return fail(timeoutMs, 'timed out');
      const ms = network.transitMs(from, to, 100) + network.transitMs(to, from, 1000);
      if (ms >= timeoutMs) return fail(timeoutMs, 'timed out');
      this.#machine.later(ms, 'http-answer', () => {
        const news = this.#newsAt(to);
        if (news === undefined) reject(new Error('connection refused'));
        else resolve(answerOf(path!, news, this.#usesEtcdFormat));
      });
    });
  }
}
