/**
 * Admits peer requests: the headers that identify a member, and etcd's checks in etcd's order.
 *
 * An etcd member that gets status 410 for a stream or 403 for a message concludes that it was removed and shuts down
 * permanently. These two statuses are therefore sent only to members that this cluster incarnation has removed. Any
 * other mismatch gets 412.
 */
import { assert } from '../../../base/stdx/index.ts';
import { DEFAULT_LEADER_PRIORITY } from '../../server/index.ts';
import { ANNOUNCED_URLS_MAX } from '../limits.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import type { IncomingRequest, PeerResponse } from './incoming-request.ts';

export const MIN_CLUSTER_VERSION = '3.0.0';
/** etcd neither sends nor reads these two headers. */
export const INCARNATION_HEADER = 'x-quoin-history';
export const INSTANCE_HEADER = 'x-quoin-instance';
/** Marks a probe with large packets, and says whether it is `routine` or part of a `search`. */
export const PROBE_HEADER = 'x-quoin-probe';
/** The leader priority of a stream's reader. It is left out if it is the default. */
export const PRIORITY_HEADER = 'x-quoin-leader-priority';
export const INCARNATION_MISMATCH = 'history mismatch';
export const ID_IN_USE = 'member ID in use by another process';
const TEXT = 'text/plain; charset=utf-8';

/** What the checks need from the network. */
export interface Members {
  isRemoved(id: bigint): boolean;
  /** True if the cluster has named the other member to this one. */
  isMember(id: bigint): boolean;
  /** True if the member is connected from its registered URLs, and the sender announces others. */
  isTwin(id: bigint, peerUrls: readonly string[]): boolean;
  /** Called when a sender announces its URLs and its cluster incarnation. */
  onHeardOf(id: bigint, peerUrls: readonly string[], incarnation: string | undefined): void;
}

function semantic(version: string): string {
  assert(
    /^\d+\.\d+\.\d+$/.test(version),
    'the version is semantic, because any other crashes an etcd member',
  );
  return version;
}

export function incarnationHeaders({
  incarnation,
}: Pick<EtcdPeerEnvironment, 'incarnation'>): Record<string, string> {
  if (incarnation === undefined) return {};
  return {
    [INSTANCE_HEADER]: incarnation.instance,
    ...(incarnation.id !== undefined && { [INCARNATION_HEADER]: incarnation.id }),
  };
}

export function incarnationIn(header: (name: string) => string | undefined): string | undefined {
  const text = header(INCARNATION_HEADER);
  return text !== undefined && /^[0-9a-f]{1,64}$/.test(text) ? text : undefined;
}

export function requestHeaders({ self, version, incarnation }: EtcdPeerEnvironment): Record<string, string> {
  return {
    ...incarnationHeaders({ incarnation }),
    'X-Server-From': self.memberId.toString(16),
    'X-Server-Version': semantic(version()),
    'X-Min-Cluster-Version': MIN_CLUSTER_VERSION,
    'X-Etcd-Cluster-ID': self.clusterId.toString(16),
    'X-PeerURLs': self.peerUrls.join(','),
  };
}

type Responder = Pick<EtcdPeerEnvironment, 'self' | 'version' | 'incarnation'>;

export function responseHeaders({ self, version, incarnation }: Responder): Record<string, string> {
  return {
    ...incarnationHeaders({ incarnation }),
    'X-Etcd-Cluster-ID': self.clusterId.toString(16),
    'X-Server-Version': semantic(version()),
  };
}

export function refusal(env: Responder, status: number, text: string): PeerResponse {
  return { status, headers: { ...responseHeaders(env), 'Content-Type': TEXT }, body: `${text}\n` };
}

export function wrongMethod(env: EtcdPeerEnvironment, allowed: string): PeerResponse {
  const { status, headers, body } = refusal(env, 405, 'Method Not Allowed');
  return { status, headers: { ...headers, Allow: allowed }, body };
}

export function idOf(text: string | undefined): bigint | undefined {
  return text !== undefined && /^[0-9a-f]{1,16}$/i.test(text) ? BigInt(`0x${text}`) : undefined;
}

/** Combines major and minor into one comparable number. A missing version counts as 2.0. */
function releaseOf(version: string | undefined): number {
  const match = /^(\d{1,4})\.(\d{1,4})\./.exec(version ?? '2.0.0');
  return match === null ? 0 : Number(match[1]) * 10_000 + Number(match[2]);
}

/** Checks the headers that all `/raft…` requests share, and returns an error response if they do not match. */
export function clusterRefusal(env: EtcdPeerEnvironment, request: IncomingRequest): PeerResponse | undefined {
  const isTooOld = releaseOf(request.header('x-server-version')) < releaseOf(MIN_CLUSTER_VERSION);
  const isTooNew = releaseOf(request.header('x-min-cluster-version')) > releaseOf(env.version());
  if (isTooOld || isTooNew) return refusal(env, 412, 'incompatible version');
  if (idOf(request.header('x-etcd-cluster-id')) === env.self.clusterId)
    return incarnationRefusal(env, request);
  return refusal(env, 412, 'cluster ID mismatch');
}

/** Returns the error response if the sender belongs to another cluster incarnation. */
export function incarnationRefusal(env: Responder, request: IncomingRequest): PeerResponse | undefined {
  const theirs = incarnationIn((name) => request.header(name));
  if (env.incarnation?.differsFrom(theirs) !== true) return undefined;
  const [url] = announcedUrls(request);
  if (url !== undefined) env.incarnation.noteConflict('history', otherIncarnationText(url, theirs));
  return refusal(env, 412, INCARNATION_MISMATCH);
}

export function otherIncarnationText(url: string, incarnation: string | undefined): string {
  return `the member at ${url} has the same cluster ID, but belongs to a separate cluster${incarnation === undefined ? '' : ` (incarnation ${incarnation})`}`;
}

/** Returns the error response if another process may not act as member `from`. Otherwise it notes the sender. */
function senderRefusal(
  env: EtcdPeerEnvironment,
  members: Members,
  request: IncomingRequest,
  from: bigint,
): PeerResponse | undefined {
  const urls = announcedUrls(request);
  const { incarnation } = env;
  if (incarnation?.hasSplitOff(from) === true) {
    incarnation.noteConflict('history', otherIncarnationText(urls[0] ?? from.toString(16), undefined));
    return refusal(env, 412, INCARNATION_MISMATCH);
  }
  if (incarnation !== undefined && members.isTwin(from, urls)) {
    incarnation.noteConflict(
      'twin',
      `a second process, at ${urls[0]}, uses the ID of member ${from.toString(16)}`,
    );
    return refusal(env, 412, ID_IN_USE);
  }
  members.onHeardOf(
    from,
    urls,
    incarnationIn((name) => request.header(name)),
  );
  return undefined;
}

export function announcedUrls(request: IncomingRequest): readonly string[] {
  const urls = (request.header('x-peerurls') ?? '').split(',').filter((url) => url !== '');
  return urls.slice(0, ANNOUNCED_URLS_MAX);
}

/** Returns the error response if `from` may not open a stream. */
export function streamRefusal(
  env: EtcdPeerEnvironment,
  members: Members,
  request: IncomingRequest,
  from: bigint | undefined,
): PeerResponse | undefined {
  if (from === undefined || from === 0n) return refusal(env, 404, 'invalid from');
  const denial = senderRefusal(env, members, request, from);
  if (denial !== undefined) return denial;
  if (members.isRemoved(from)) return refusal(env, 410, 'removed member');
  if (!members.isMember(from)) return refusal(env, 404, 'error sender not found');
  if (idOf(request.header('x-raft-to')) === env.self.memberId) return undefined;
  return refusal(env, 412, 'to field mismatch');
}

/** Returns the error response if a message or a snapshot is not accepted. */
export function messageRefusal(
  env: EtcdPeerEnvironment,
  members: Members,
  request: IncomingRequest,
): PeerResponse | undefined {
  const mismatch = clusterRefusal(env, request);
  if (mismatch !== undefined) return mismatch;
  const from = idOf(request.header('x-server-from'));
  if (from === undefined || from === 0n) return refusal(env, 400, 'invalid from');
  const denial = senderRefusal(env, members, request, from);
  if (denial !== undefined || !members.isRemoved(from)) return denial;
  return refusal(env, 403, 'the member has been permanently removed from the cluster');
}

/** A header that is missing or malformed stands for the default. */
export function priorityIn(request: IncomingRequest): number {
  const text = request.header(PRIORITY_HEADER) ?? '';
  return /^\d{1,9}$/.test(text) ? Number(text) : DEFAULT_LEADER_PRIORITY;
}
