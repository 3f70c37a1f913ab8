/** Decides which peers may supply the data for a repair. */
import { NOBODY } from '../../../raft/index.ts';
import type { PeerStatus, ServingStatus } from '../../server/index.ts';
import { compareWithOutline, type LogPoint } from '../../server/index.ts';

/** The responses of one round, by peer URL. */
export type Statuses = ReadonlyMap<string, PeerStatus>;

export interface Donor {
  readonly url: string;
  readonly status: ServingStatus;
}

export type Choice =
  | { readonly kind: 'ask'; readonly donors: readonly Donor[] }
  /** `hasLeader` means that the cluster works without this member, which could therefore be replaced. */
  | {
      readonly kind: 'wait';
      readonly reason: string;
      readonly hasLeader: boolean;
      readonly isContradicted?: true;
    }
  | { readonly kind: 'impossible'; readonly reason: string };

/** With up to four voters, a majority without the damaged member consists of all the others. */
const VOTERS_ALL_IN_QUORUM = 4;

/** `committed` is the last entry that the member's files show to be committed. */
export function chooseDonors(
  self: bigint,
  hasLostLog: boolean,
  statuses: Statuses,
  committed?: LogPoint,
  knowsIncarnation = true,
): Choice {
  const running = [...statuses].flatMap(([url, status]) =>
    status.kind === 'serving' ? [{ url, status }] : [],
  );
  const listing = running.filter(({ status }) => !status.removed.includes(self));
  // One peer's report does not count against a leader that still has this member.
  if (listing.length < running.length && listing.every(({ status }) => status.leader === NOBODY)) {
    return { kind: 'impossible', reason: 'the member has been removed from the cluster' };
  }
  const serving = listing.filter(
    ({ status: { outline } }) =>
      !(outline && committed) || compareWithOutline(outline, committed) !== 'contradicts',
  );
  if (serving.length < listing.length && serving.length === 0) {
    return {
      kind: 'wait',
      reason: `its peers lack the entry ${committed!.index}, which this member has committed`,
      hasLeader: false,
      isContradicted: true,
    };
  }
  if (serving.length === 0) {
    const all = [...statuses.values()];
    if (all.some(({ kind }) => kind === 'foreign')) {
      return {
        kind: 'wait',
        reason: 'the peers that respond belong to a separate cluster with the same cluster ID',
        hasLeader: false,
      };
    }
    if (all.length > 0 && all.every(({ kind }) => kind === 'unable')) {
      return { kind: 'impossible', reason: 'its peers are etcd, and cannot repair it' };
    }
    return { kind: 'wait', reason: 'no peer with intact data responds', hasLeader: false };
  }
  if (!hasLostLog) return chooseDatabaseDonors(serving, knowsIncarnation);
  const choice = chooseLeader(self, serving, statuses);
  if (choice.kind !== 'ask' || holds(choice.donors[0]!.status, committed)) return choice;
  const reason = `the leader has not applied the entry ${committed!.index}, which this member has committed`;
  return { kind: 'wait', reason, hasLeader: false };
}

/**
 * The database is derived from the log, so any committed state of the same cluster incarnation will do. A member that
 * does not know its own incarnation avoids peers without a leader, because a restore may have left them out.
 */
function chooseDatabaseDonors(serving: readonly Donor[], knowsIncarnation: boolean): Choice {
  if (knowsIncarnation) return { kind: 'ask', donors: serving };
  const led = serving.filter(({ status }) => status.leader !== NOBODY);
  const donors = led.length > 0 ? led : serving.filter(({ status }) => status.history === undefined);
  if (donors.length > 0) return { kind: 'ask', donors };
  const reason =
    'this member does not know which cluster incarnation it belongs to, and its peers have no leader. To repair it from a peer that you know to have the correct data, stop that peer, delete its file member/history, and start it again';
  return { kind: 'wait', reason, hasLeader: false };
}

/** A snapshot does not show which entries it covers, so its sender must have shown this before. */
export function holds({ outline }: ServingStatus, committed: LogPoint | undefined): boolean {
  return (
    committed === undefined || (outline !== undefined && compareWithOutline(outline, committed) === 'holds')
  );
}

/**
 * A member that has lost its log may also have lost a vote, which some candidate could still count. That is harmless if
 * the candidate's term is not above the leader's, so every other voter must have reported such a term since.
 */
function chooseLeader(self: bigint, serving: readonly Donor[], statuses: Statuses): Choice {
  const newest = serving.reduce((a, b) => (b.status.term > a.status.term ? b : a)).status;
  const statusOf = (id: bigint): PeerStatus['kind'] => {
    const urls = newest.members.find((member) => member.id === id)?.peerUrls ?? [];
    const isUnable = urls.some((url) => statuses.get(url)?.kind === 'unable');
    const own = [...statuses.values()].find((status) => 'id' in status && status.id === id);
    return own?.kind ?? (isUnable ? 'unable' : 'silent');
  };
  const leader = serving.find(({ status }) => status.leader === status.id && status.term === newest.term);
  if (leader === undefined) {
    if (newest.leader !== NOBODY && statusOf(newest.leader) === 'unable') {
      return {
        kind: 'impossible',
        reason: 'the leader is etcd, and cannot repair a log',
      };
    }
    return { kind: 'wait', reason: 'the other members have no leader', hasLeader: false };
  }
  const { voters } = leader.status;
  const others = voters.length > VOTERS_ALL_IN_QUORUM ? voters.filter((id) => id !== self) : [];
  if (others.some((id) => statusOf(id) === 'unable')) {
    return { kind: 'impossible', reason: 'a voter is etcd, and cannot report its term' };
  }
  const silent = others.find((id) => ['silent', 'foreign'].includes(statusOf(id)));
  if (silent === undefined) return { kind: 'ask', donors: [leader] };
  const reason = `member ${silent.toString(16)} does not respond, and may have received a vote that this member has lost with its log; start it or remove it`;
  return { kind: 'wait', reason, hasLeader: true };
}
