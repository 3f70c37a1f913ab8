/** Asks the members of a running cluster for their versions before this member joins. */

import type { HttpClient, LogSink } from '../../../base/platform/index.ts';
import { type Member as ClusterMember, releaseProblem } from '../../../store/membership/index.ts';
import { OLD_PROTOCOL_REMEDY } from '../format-1.ts';
import { ASK_ABOUT_DOWNGRADE_MS, ASK_ABOUT_RELEASE_MS, ASK_TO_JOIN_MS } from '../limits.ts';
import type { MemberVersions } from '../peer-network.ts';

/** The range of 3.x minor versions that this member supports. */
const MINOR_MIN = 5;
const MINOR_MAX = 7;

/** The minor version of a new cluster that has not decided on one yet. */
const UNDECIDED_MINOR = 0;

/** Why this member must not send anything to its peers. Only silence can end by waiting. */
export interface PeerObstacle {
  readonly kind: 'silent' | 'incompatible';
  readonly text: string;
}

const VERSION = /^3\.(\d{1,4})\.\d+/;

/** Rejects with the reason if this member does not support the version of the cluster of `others`. */
export async function fetchVersions(
  others: readonly ClusterMember[],
  http: HttpClient,
  log: LogSink,
): Promise<MemberVersions> {
  const responses = await Promise.all(others.map((member) => versionsOf(member, http, log)));
  const known = responses.filter((response) => response !== undefined);
  const agreed = Math.max(-1, ...known.map(({ cluster }) => cluster ?? -1));
  if (agreed < 0) throw new Error('no member knows the version of the cluster');
  const server = Math.min(...known.map((response) => response.server));
  // An undecided cluster will take the lowest version among its members.
  const minor = agreed === UNDECIDED_MINOR ? server : agreed;
  if (minor < MINOR_MIN) throw new Error(`its version 3.${minor} is too low; the minimum is 3.${MINOR_MIN}`);
  if (minor > MINOR_MAX) throw new Error(`its version 3.${minor} is too high; the maximum is 3.${MINOR_MAX}`);
  if (minor === MINOR_MIN && server === MINOR_MIN && (await isBeingDowngraded(others, http))) {
    throw new Error(`it is being downgraded to a version below 3.${MINOR_MIN}`);
  }
  const problem = await oldPeerAmong(others, http);
  if (problem !== undefined) throw new Error(problem);
  return {
    server: `3.${server}.0`,
    cluster: agreed === UNDECIDED_MINOR ? undefined : `3.${agreed}.0`,
  };
}

/** Names a member that runs a release which this one cannot match, among those that respond soon. */
export async function oldPeerAmong(
  others: readonly ClusterMember[],
  http: HttpClient,
): Promise<string | undefined> {
  const obstacle = await obstacleAmong(others, http, ASK_ABOUT_RELEASE_MS);
  return obstacle?.kind === 'incompatible' ? obstacle.text : undefined;
}

export async function obstacleAmong(
  others: readonly ClusterMember[],
  http: HttpClient,
  timeoutMs = ASK_TO_JOIN_MS,
): Promise<PeerObstacle | undefined> {
  const asked = others.flatMap(({ id, name, peerUrls }) =>
    peerUrls.map(async (url) => {
      const version = await http.get(`${url}/version`, timeoutMs);
      const probe = await http.get(`${url}/raft/probing`, timeoutMs);
      const member = `member ${name || id.toString(16)}`;
      const problem = releaseProblem((JSON.parse(version.body) as { etcdserver: string }).etcdserver.trim());
      if (probe.status === 404)
        return `${member} uses the peer protocol of Quoin 0.1: ${OLD_PROTOCOL_REMEDY}`;
      // Quoin reports patch release 0 as its version. Unlike etcd, it includes a version in its response to a probe.
      return problem && probe.header('x-server-version') === undefined
        ? `${member} ${problem.text}`
        : undefined;
    }),
  );
  const responses = (await Promise.allSettled(asked)).filter((each) => each.status === 'fulfilled');
  if (asked.length > 0 && responses.length === 0)
    return { kind: 'silent', text: 'no running member has said which release and peer protocol it uses' };
  const text = responses.find(({ value }) => value !== undefined)?.value;
  return text === undefined ? undefined : { kind: 'incompatible', text };
}

/** The minor versions that a member reports for itself and for the cluster. */
interface Minors {
  readonly server: number;
  readonly cluster: number | undefined;
}

async function versionsOf(
  { id, peerUrls }: ClusterMember,
  http: HttpClient,
  log: LogSink,
): Promise<Minors | undefined> {
  for (const url of peerUrls) {
    const address = `${url}/version`;
    try {
      const { status, body } = await http.get(address, ASK_TO_JOIN_MS);
      if (status !== 200) throw new Error(`status ${status}`);
      const { etcdserver, etcdcluster } = Object(JSON.parse(body)) as Record<string, unknown>;
      const server = minorOf(etcdserver);
      if (server === undefined) throw new Error('the response has no version');
      return { server, cluster: minorOf(etcdcluster) };
    } catch (error) {
      log.log('warn', 'failed to get version', {
        'remote-member-id': id,
        address,
        error: (error as Error).message,
      });
    }
  }
  return undefined;
}

function minorOf(version: unknown): number | undefined {
  const minor = VERSION.exec(String(version))?.[1];
  return minor === undefined ? undefined : Number(minor);
}

/**
 * The first response decides, because a response requires a quorum. Without a quorum no downgrade can have begun
 * recently.
 */
async function isBeingDowngraded(others: readonly ClusterMember[], http: HttpClient): Promise<boolean> {
  const asked = others.flatMap(({ peerUrls }) =>
    peerUrls.map(async (url) => {
      const { status, body } = await http.get(`${url}/downgrade/enabled`, ASK_ABOUT_DOWNGRADE_MS);
      if (status !== 200) throw new Error(`status ${status}`);
      return body.trim() === 'true';
    }),
  );
  return Promise.any(asked).catch(() => false);
}
