/**
 * The admission of peers: the headers by which members know one another, and etcd's checks in etcd's order.
 *
 * A member of etcd's that is answered 410 to a stream or 403 to a message takes itself for removed, and ends for good. So
 * these two are for removed members alone.
 */
import { assert } from '../../stdx/index.js';
import { ANNOUNCED_URLS_MAX } from '../limits.js';
import type { EtcdPeerEnvironment } from './environment.js';
import type { Answer, IncomingRequest } from './incoming-request.js';

const MIN_CLUSTER_VERSION = '3.0.0';
const TEXT = 'text/plain; charset=utf-8';

/** The network as the checks need it. */
export interface Members {
  isRemoved(id: bigint): boolean;
  /** True if the cluster has named the other member to this one. */
  isMember(id: bigint): boolean;
  /** A sender has given its URLs. */
  onHeardOf(id: bigint, peerUrls: readonly string[]): void;
}

function semantic(version: string): string {
  assert(/^\d+\.\d+\.\d+$/.test(version), 'a member of etcd ends at a version that is not semantic');
  return version;
}

export function requestHeaders({ self, version }: EtcdPeerEnvironment): Record<string, string> {
  return {
    'X-Server-From': self.memberId.toString(16),
    'X-Server-Version': semantic(version()),
    'X-Min-Cluster-Version': MIN_CLUSTER_VERSION,
    'X-Etcd-Cluster-ID': self.clusterId.toString(16),
    'X-PeerURLs': self.peerUrls.join(','),
  };
}

export function answerHeaders({ self, version }: EtcdPeerEnvironment): Record<string, string> {
  return { 'X-Etcd-Cluster-ID': self.clusterId.toString(16), 'X-Server-Version': semantic(version()) };
}

export function refusal(env: EtcdPeerEnvironment, status: number, text: string): Answer {
  return { status, headers: { ...answerHeaders(env), 'Content-Type': TEXT }, body: `${text}\n` };
}

export function wrongMethod(env: EtcdPeerEnvironment, allowed: string): Answer {
  const { status, headers, body } = refusal(env, 405, 'Method Not Allowed');
  return { status, headers: { ...headers, Allow: allowed }, body };
}

export function idOf(text: string | undefined): bigint | undefined {
  return text !== undefined && /^[0-9a-f]{1,16}$/i.test(text) ? BigInt(`0x${text}`) : undefined;
}

/** Major and minor as one number that can be compared; a member that says nothing is of 2.0. */
function releaseOf(version: string | undefined): number {
  const match = /^(\d{1,4})\.(\d{1,4})\./.exec(version ?? '2.0.0');
  return match === null ? 0 : Number(match[1]) * 10_000 + Number(match[2]);
}

/** A refusal for all of `/raft…`. */
export function clusterRefusal(env: EtcdPeerEnvironment, request: IncomingRequest): Answer | undefined {
  const isTooOld = releaseOf(request.header('x-server-version')) < releaseOf(MIN_CLUSTER_VERSION);
  const isTooNew = releaseOf(request.header('x-min-cluster-version')) > releaseOf(env.version());
  if (isTooOld || isTooNew) return refusal(env, 412, 'incompatible version');
  if (idOf(request.header('x-etcd-cluster-id')) === env.self.clusterId) return undefined;
  return refusal(env, 412, 'cluster ID mismatch');
}

export function announcedUrls(request: IncomingRequest): readonly string[] {
  const urls = (request.header('x-peerurls') ?? '').split(',').filter((url) => url !== '');
  return urls.slice(0, ANNOUNCED_URLS_MAX);
}

/** Why a stream is not given to `from`; undefined if it is. */
export function streamRefusal(
  env: EtcdPeerEnvironment,
  members: Members,
  request: IncomingRequest,
  from: bigint | undefined,
): Answer | undefined {
  if (from === undefined || from === 0n) return refusal(env, 404, 'invalid from');
  if (members.isRemoved(from)) return refusal(env, 410, 'removed member');
  members.onHeardOf(from, announcedUrls(request));
  if (!members.isMember(from)) return refusal(env, 404, 'error sender not found');
  if (idOf(request.header('x-raft-to')) === env.self.memberId) return undefined;
  return refusal(env, 412, 'to field mismatch');
}

/** Why a message or a snapshot is not taken; undefined if it is. */
export function messageRefusal(
  env: EtcdPeerEnvironment,
  members: Members,
  request: IncomingRequest,
): Answer | undefined {
  const mismatch = clusterRefusal(env, request);
  if (mismatch !== undefined) return mismatch;
  const from = idOf(request.header('x-server-from'));
  if (from === undefined || from === 0n) return refusal(env, 400, 'invalid from');
  if (members.isRemoved(from))
    return refusal(env, 403, 'the member has been permanently removed from the cluster');
  members.onHeardOf(from, announcedUrls(request));
  return undefined;
}
