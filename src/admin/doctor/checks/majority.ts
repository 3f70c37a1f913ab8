/**
 * What to say when no majority responds. `--force-new-cluster` splits a cluster that still serves elsewhere, so it is
 * named only if a survivor has no leader and the members that are known to be down cost the majority by themselves.
 */
import { shellWord } from '../../../base/stdx/index.ts';
import { isKnownDown, isVacant, mayBeCutOff } from '../evidence.ts';
import {
  type EndpointFacts,
  type Facts,
  idlePhaseOf,
  isAlive,
  majorityOf,
  nameOf,
  quorumOf,
  responding,
  votersOf,
} from '../facts.ts';
import type { Finding } from '../finding.ts';
import { preferredUrl } from '../hosts.ts';

type Advice = Pick<Finding, 'variant' | 'reason' | 'remedy'>;

const STOPPED = 'The cluster cannot serve writes or linearizable reads.';
const IF_LOST = 'If their hosts are permanently lost, follow docs/guides/lost-quorum.md.';

const CUT_OFF: Advice = {
  variant: 'cut-off',
  reason:
    'A network partition may have cut off this side of the cluster, and the other members may still be serving.',
  remedy: `Check the network, and run doctor on the host of a missing member before you change anything. ${IF_LOST}`,
};

const UNCONFIRMED: Advice = {
  variant: 'unconfirmed',
  reason: STOPPED,
  remedy: `Start the missing members, and check the network to them. Some may still be running. ${IF_LOST}`,
};

/** A firewall that rejects connections looks like stopped members. */
const OWN_VIEW: Advice = {
  variant: 'own-view',
  reason: 'Unless a firewall has cut this member off, the cluster cannot serve writes or linearizable reads.',
  remedy: 'Start the missing members. If you cannot, check them from another host:',
};

const NO_SURVIVOR: Advice = {
  variant: 'no-survivor',
  reason: 'The members are down, or a tunnel or a firewall on the way to them is closed.',
  remedy: 'Check the route to the members, and start those that are not running.',
};

function lost(survivor: string): Advice {
  return {
    reason: STOPPED,
    remedy: `Start the missing members, or scale up again. Only if their disks are permanently lost, follow docs/guides/lost-quorum.md to continue from ${survivor} or from a backup. Both can lose the latest writes. If you start ${survivor} once with --force-new-cluster instead, new writes get the revisions of the lost ones.`,
  };
}

function findingOf(count: string, quorum: number, advice: Advice): Finding {
  const problem = `${count} respond; ${quorum} are needed`;
  return { severity: 'error', code: 'quorum-lost', subjects: [], problem, ...advice, commands: [] };
}

export function withoutMajority(facts: Facts): Finding {
  const voters = votersOf(facts);
  const missing = voters.filter((member) => !isAlive(facts, member));
  const count = `${voters.length - missing.length} of ${voters.length} voting members`;
  const finding = findingOf(count, quorumOf(facts), adviceFor(facts));
  const first = missing.some((member) => idlePhaseOf(member) !== undefined)
    ? 'Some members are waiting or repairing their files. They still have their data, which may be the newest, so first read the reasons that they report. '
    : '';
  const urls = voters.flatMap(({ clientUrls }) => preferredUrl(clientUrls) ?? []);
  return {
    ...finding,
    subjects: missing.map(nameOf),
    remedy: first + finding.remedy,
    commands: facts.seenFrom === undefined ? [] : [`doctor --endpoints=${shellWord(urls.join(','))}`],
  };
}

function adviceFor(facts: Facts): Advice {
  if (mayBeCutOff(facts)) return CUT_OFF;
  if (facts.seenFrom !== undefined) return OWN_VIEW;
  if (!facts.members.some((member) => isAlive(facts, member) || idlePhaseOf(member))) return NO_SURVIVOR;
  const mayRun = votersOf(facts).filter((member) => isAlive(facts, member) || !isKnownDown(facts, member));
  return mayRun.length < quorumOf(facts) ? lost(bestSurvivor(facts)) : UNCONFIRMED;
}

/** The surviving voter that has committed the most entries. */
function bestSurvivor(facts: Facts): string {
  const voters = responding(facts).filter(({ isLearner }) => !isLearner);
  const [best] = voters.sort((a, b) => b.status!.raftIndex - a.status!.raftIndex);
  return best === undefined ? 'one survivor' : nameOf(best);
}

/** With authentication and no leader, only the metrics can be read. Undefined if they show a majority. */
export function withoutLogin(endpoints: readonly EndpointFacts[]): Finding | undefined {
  const seen = endpoints
    .filter(({ state }) => state === 'leaderless')
    .map(({ metrics }) => ({
      size: 1 + (metrics?.samples('etcd_network_active_peers').length ?? 0),
      connected: 1 + (metrics?.sum('etcd_network_active_peers') ?? 0),
    }))
    .sort((a, b) => b.connected - a.connected);
  const { size, connected } = seen[0]!;
  const quorum = majorityOf(size);
  if (connected >= quorum) return undefined;
  // Endpoints beyond the size of the cluster are former members or second names, and may be the closed ones.
  const surplus = Math.max(0, endpoints.length - size);
  const mayRun = size - Math.max(0, endpoints.filter(isVacant).length - surplus);
  // Without the member list, a closed endpoint may be a stale entry or a tunnel, so it never proves a loss.
  const advice = mayRun - seen.length < quorum ? UNCONFIRMED : CUT_OFF;
  return findingOf(`${connected} of ${size} members`, quorum, advice);
}
