/** A joining member's requests to other machines, before it has streams to them. */

import type { HttpClientResponse } from '../../../base/platform/index.ts';
import type { PeerClient } from '../../../member/lifecycle/index.ts';
import type { Member as RunningMember } from '../../../member/server/index.ts';
import type { Member } from '../../../store/membership/index.ts';
import type { Machine } from './machine.ts';
import type { SimNetwork } from './sim-network.ts';

/** A machine that is asked. */
export interface Responder {
  readonly process: { readonly member: RunningMember } | undefined;
  /** Undefined unless a supervised process runs, which responds even before its member does. */
  readonly reportHeaders: Readonly<Record<string, string>> | undefined;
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

/** Undefined if nothing listens. */
function responseOf(path: string, { process, reportHeaders }: Responder): HttpClientResponse | undefined {
  if (process === undefined)
    return reportHeaders && { status: 503, body: '', header: (name) => reportHeaders[name] };
  const { options, machine } = process.member;
  const bodies: Readonly<Record<string, string>> = {
    '/members': toJson(machine.cluster.list()),
    '/raft/probing': '{"OK":true}',
    '/version': ETCD_VERSIONS,
    '/downgrade/enabled': 'false',
  };
  const headers: Readonly<Record<string, string>> = {
    ...reportHeaders,
    'x-etcd-cluster-id': options.clusterId.toString(16),
    // A joining member assumes that a member without this header is a real etcd, and would refuse etcd 3.5.0.
    ...(path === '/raft/probing' && { 'x-server-version': '3.5.0' }),
  };
  return {
    status: bodies[path] === undefined ? 404 : 200,
    body: bodies[path] ?? '',
    header: (name) => headers[name],
  };
}

export class SimHttp implements PeerClient {
  readonly #network: SimNetwork;
  readonly #machine: Machine;
  readonly #hostAt: (address: number) => Responder | undefined;

  constructor(network: SimNetwork, machine: Machine, hostAt: (address: number) => Responder | undefined) {
    this.#network = network;
    this.#machine = machine;
    this.#hostAt = hostAt;
  }

  /** Only the autopilot sends them, and it runs on the web. */
  readonly sendProposal = async (): Promise<string> => 'this network carries no proposals from outside';

  get(url: string, timeoutMs: number): Promise<HttpClientResponse> {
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
        const response = responseOf(path!, this.#hostAt(to)!);
        if (response === undefined) reject(new Error('connection refused'));
        else resolve(response);
      });
    });
  }
}
