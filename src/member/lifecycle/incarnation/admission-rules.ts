/** What a restored member concludes from its peers' responses. The functions are pure, and `peer-admission.ts` keeps their results. */
import type { StateHash } from '../../../rpc/wire/index.ts';
import { RESTORE_COMPARISONS_MAX, UNEVEN_COMPACTIONS_MAX } from '../limits.ts';
import type { RunningResponse } from '../start/peer-poller.ts';
import {
  hashesDiffer,
  hasPublished,
  isSameState,
  type Restore,
  type RestoredState,
} from './restored-state.ts';

export interface Peer extends RunningResponse {
  readonly id: bigint;
}

export interface OwnFacts {
  readonly memberId: bigint;
  readonly incarnationId: string | undefined;
  readonly restore: Restore;
  readonly isJustRestored: boolean;
  /** True if this member has a stream to the peer. */
  readonly isConnected: boolean;
}

/** Whether a peer began with the same state. */
export type Verdict = 'same' | 'different' | 'unknown';

export const tokensOf = ({ id, report }: Peer): readonly string[] =>
  report?.restore?.tokens ?? [id.toString(16)];

/** Judges one of the `peers` that have responded. After `compare-keys`, {@link judgeKeys} decides. */
export function judgePeer(
  own: OwnFacts,
  peer: Peer,
  peers: readonly Peer[],
): Verdict | 'old' | 'wait' | 'compare-keys' {
  const { state } = own.restore;
  const { restore, outline } = peer.report ?? {};
  if (isOfOldCluster(own, peer, peers)) return 'old';
  if (restore !== undefined) return isSameState(state, restore.state) ? 'same' : 'different';
  // Its empty store would pass for an older snapshot.
  if (outline?.applied === 0) return 'unknown';
  // Only the log of an initial member begins before the restored state.
  if (outline?.terms.some(({ index }) => index < state.index)) return 'different';
  // Before this member has started, its request would fail, and the election would go ahead unchecked.
  return own.isConnected || peer.cluster.members.some(hasPublished) ? 'compare-keys' : 'wait';
}

/** Once it has had a leader, this member may have been published in its own cluster without having applied that entry. */
function isOfOldCluster(own: OwnFacts, peer: Peer, peers: readonly Peer[]): boolean {
  const hasRun = ({ cluster }: Peer): boolean =>
    hasPublished(cluster.members.find(({ id }) => id === own.memberId));
  if (!hasRun(peer)) return false;
  if (own.isJustRestored) return true;
  const theirs = peer.report?.history?.id;
  if (own.incarnationId !== undefined && theirs !== undefined) return theirs !== own.incarnationId;
  const isWitness = (each: Peer): boolean =>
    hasRun(each) && tokensOf(each).some((token) => own.restore.tokens.includes(token));
  return !peers.some((each) => isWitness(each) && each.report?.history?.id === theirs);
}

/** The hash must be older than the peer's response. */
export function judgeKeys(state: RestoredState, { cluster }: Peer, theirs: StateHash | 'none'): Verdict {
  if (theirs === 'none') return 'unknown';
  if (theirs.revision < state.revision || hashesDiffer(state, theirs)) return 'different';
  // No client has written before the first publication.
  if (cluster.members.some(hasPublished)) return 'unknown';
  return theirs.revision === state.revision ? 'same' : 'different';
}

/** The comparison with the unconfirmed peers. They are confirmed when no try is left. */
export interface Comparison {
  readonly triesLeft: number;
  /** The compacted revisions of this member and its peer at each of the last tries in which they differed. */
  readonly compactions: readonly string[];
}

export const FIRST_COMPARISON: Comparison = { triesLeft: RESTORE_COMPARISONS_MAX, compactions: [] };

/** A peer's hash, and this member's state after it has caught up since. */
export interface CaughtUp {
  readonly theirs: StateHash | undefined;
  /** At the peer's revision. */
  readonly own: StateHash | undefined;
  readonly revision: number;
  readonly compactedRevision: number;
  readonly wasContradicted: boolean;
}

export function nextComparison(
  last: Comparison,
  { theirs, own, revision, compactedRevision, wasContradicted }: CaughtUp,
): Comparison | 'different' {
  if (theirs !== undefined && revision < theirs.revision) return 'different';
  if (own !== undefined && hashesDiffer(own, theirs!)) return 'different';
  const compacted = [compactedRevision, theirs?.compactRevision ?? 0].map((each) => Math.max(0, each));
  const isUneven = theirs !== undefined && compacted[0] !== compacted[1];
  // Members of one cluster incarnation soon apply the same compactions, so a difference that lasts comes from their
  // snapshots.
  const hasMoved = last.compactions.some((pair) => pair !== `${compacted}`);
  const compactions = isUneven ? [...(hasMoved ? [] : last.compactions), `${compacted}`] : [];
  if (compactions.length === UNEVEN_COMPACTIONS_MAX) return 'different';
  if (own !== undefined && !isUneven && own.hash === theirs!.hash) return { triesLeft: 0, compactions };
  // Unknown is not different, unless an earlier comparison has shown a difference.
  const counts = !wasContradicted && (!isUneven || hasMoved);
  return { triesLeft: last.triesLeft - (counts ? 1 : 0), compactions };
}

/** A joiner lists nobody until it has its snapshot, which says nothing about any member. */
const listsAsPublished = ({ cluster }: RunningResponse, id: bigint): boolean =>
  cluster.members.length > 0 && hasPublished(cluster.members.find((each) => each.id === id));

/** True if a suspect cannot undo the restore. `witnesses` are the responses of the admitted peers. */
export function isHarmless(
  id: bigint,
  response: RunningResponse | undefined,
  witnesses: readonly RunningResponse[],
): boolean {
  // This member may lag behind a publication, and the suspect may even lead.
  if (witnesses.some((each) => listsAsPublished(each, id))) return true;
  if (response === undefined) return false;
  // A peer that reports its incarnation is judged by that, and a member without data has nothing with which to undo a
  // restore.
  if (response.report?.history !== undefined || response.report?.hasHistory === false) return true;
  return response.cluster.members.length > 0 && !listsAsPublished(response, id);
}
