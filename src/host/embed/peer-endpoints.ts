/**
 * The peer port's endpoints over HTTP/1.1, as etcd's: the members, which a member asks before it joins,
 * and the version. Served from local state; only what changes the members asks for a user.
 */
import type { HttpRequest } from '../../base/platform/index.ts';
import {
  type Endpoint,
  FOREIGN_PAGE,
  HttpRouter,
  isFromForeignPage,
  METHOD_NOT_ALLOWED,
  mayBeRebound,
  TEXT_HEADERS,
  versionEndpoint,
} from '../../member/api/index.ts';
import type { ClusterView } from '../../member/peer/index.ts';
import { encodeMemberJson } from '../../store/formats/index.ts';
import type { Member } from '../../store/membership/index.ts';
import type { HttpHandler } from '../node/http/http-server.ts';
import type { ServedPeerNetwork } from './peer-network.ts';

export interface PeerEndpointsSource extends Pick<ClusterView, 'judgeAdmin'> {
  /** The API version; clusters are of its minor release. */
  readonly version: string;
  readonly clusterId: bigint;
  members(): readonly Member[];
  /** The headers with this member's report. */
  reportHeaders?(): Readonly<Record<string, string>>;
  /** Connects to another process for a peer. Undefined if the path is not that of such a request. */
  reach?(path: string): Promise<string> | undefined;
  /** `major.minor.patch` that the members have agreed upon; empty if they have not. */
  clusterVersion(): string;
  /** Yields true if a downgrade is in progress, or undefined if that cannot be determined. */
  isDowngrading(done: (response: boolean | undefined) => void): void;
  /** The member's report for the inspection service of its peers. */
  readonly report?: Endpoint;
  /** The users, for a rotation of the cluster's secret. */
  readonly users?: Endpoint | undefined;
  /** The network gets each request first, because it has its own paths. */
  readonly network: Pick<ServedPeerNetwork, 'serve'>;
}

const JSON_HEADERS = { 'Content-Type': 'application/json' };

/**
 * A page under a rebound name sends no origin with a GET, and some of those return data. Only members ask for these paths, and
 * only browsers send a language.
 */
function isFromReboundPage(request: HttpRequest): boolean {
  const isForMembers = /^\/(?:raft\/stream|quoin)\//.test(request.path);
  return isForMembers && request.header('accept-language') !== undefined && mayBeRebound(request);
}

export function peerEndpoints(source: PeerEndpointsSource): HttpHandler {
  const { clusterId, version, network } = source;
  const members = (): string => `[${source.members().map(encodeMemberJson).join(',')}]\n`;
  const ofCluster = { 'X-Etcd-Cluster-Id': clusterId.toString(16) };
  const membersEndpoint: Endpoint = [
    '/members',
    (request, respond) => {
      if (request.method !== 'GET') return respond(METHOD_NOT_ALLOWED);
      const headers = { ...JSON_HEADERS, ...ofCluster, ...source.reportHeaders?.() };
      respond({ status: 200, headers, body: members() });
    },
  ];
  const downgradeEndpoint: Endpoint = [
    '/downgrade/enabled',
    (request, respond) => {
      if (request.method !== 'GET') return respond(METHOD_NOT_ALLOWED);
      source.isDowngrading((response) => {
        const status = response === undefined ? 500 : 200;
        const body = response === undefined ? 'failed to get downgrade enabled status\n' : String(response);
        respond({ status, headers: { ...TEXT_HEADERS, ...ofCluster }, body });
      });
    },
  ];
  const router = new HttpRouter(undefined, [
    versionEndpoint(version, () => source.clusterVersion() || version.replace(/\.\d+$/, '.0')),
    membersEndpoint,
    downgradeEndpoint,
    ...[source.report, source.users].filter((each) => each !== undefined),
  ]);
  const view: ClusterView = {
    members,
    clusterVersion: () => source.clusterVersion(),
    judgeAdmin: (token, done) => source.judgeAdmin(token, done),
  };
  return (request, respond) => {
    if (isFromForeignPage(request) || isFromReboundPage(request)) return respond(FOREIGN_PAGE);
    if (network.serve?.(request, respond, view) === true) return;
    const reaching = request.method === 'GET' ? source.reach?.(request.path) : undefined;
    if (reaching === undefined) router.handle(request, respond);
    else void reaching.then((body) => respond({ status: 200, headers: TEXT_HEADERS, body }));
  };
}
