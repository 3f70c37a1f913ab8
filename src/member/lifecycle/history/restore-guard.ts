/**
 * A restored member has no history until its cluster has committed a publication. Raft cannot tell its peers from the members of the
 * old cluster, from those of another snapshot, or from the founders of an empty cluster: all have the same IDs, and logs that begin
 * alike. Until it has served, also across restarts, a restored member therefore exchanges messages only with peers that it has vetted.
 */

import { must } from '../../../base/stdx/index.js';
import type { StateHash } from '../../../rpc/wire/index.js';
import type { Member as ClusterMember } from '../../../store/membership/index.js';
import { ContradictionError, type Member } from '../../server/index.js';
import {
  RESTORE_COMPARISONS_MAX,
  UNEVEN_COMPACTIONS_MAX,
  WAIT_PAUSE_MS_MAX,
  WAIT_PAUSE_MS_MIN,
} from '../limits.js';
import type { CancellableWait } from '../start/cancellable-wait.js';
import { type PeerPoller, type RunningResponse, responseOf } from '../start/peer-poller.js';
import type { History } from './history.js';
import {
  hashesDiffer,
  hasPublished,
  isJustRestored,
  isSameState,
  type Restore,
  restoredStateOf,
} from './restored-state.js';

export interface RestoreGuardParts {
  readonly member: Member;
  readonly history: History;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
}

interface Peer extends RunningResponse {
  readonly id: bigint;
}

type Verdict = 'same' | 'different' | 'unknown';

/** The keys of a process that reports no restored state: etcd, an older release, or a member that has joined. */
interface PeerKeys {
  readonly instance: string | undefined;
  /** Undefined while the request is in progress. */
  response?: StateHash | 'none';
  verdict?: Verdict;
}

const OTHER_SNAPSHOT = 'did not begin with the same snapshot';
const tokensOf = ({ id, report }: Peer): readonly string[] => report?.restore?.tokens ?? [id.toString(16)];

export function needsRestoreGuard(member: Member, history: History): boolean {
  const { cluster } = member.machine;
  if (cluster.list().length === 1) return false;
  if (history.restore === undefined) return history.id === undefined && isJustRestored(member);
  return !hasPublished(cluster.get(member.options.memberId));
}

export class RestoreGuard {
  readonly #parts: RestoreGuardParts;
  readonly #vetted = new Map<bigint, string | undefined>();
  readonly #keys = new Map<bigint, PeerKeys>();
  #comparisonsLeft = RESTORE_COMPARISONS_MAX;
  /** The compacted revisions of this member and its peer at each of the last tries in which they differed. */
  #compactions: string[] = [];

  constructor(parts: RestoreGuardParts) {
    this.#parts = parts;
  }

  get #restore(): Restore {
    return must(this.#parts.history.restore, 'the guard has begun');
  }

  /** Must resolve before the member starts. */
  async begin(): Promise<void> {
    const { member, history } = this.#parts;
    history.vetted = this.#vetted;
    if (!isJustRestored(member)) return;
    const keys = must(await this.#hash(member.options.memberId), 'the newest revision can be hashed');
    const ids = member.machine.cluster.list().map(({ id }) => id.toString(16));
    history.noteRestored(restoredStateOf(member, keys), ids);
    await history.settled();
  }

  /** Resolves once the member serves. */
  async run(): Promise<void> {
    const { member, poller, waits } = this.#parts;
    const { clusterId, memberId } = member.options;
    let listed: ClusterMember[] = [];
    for (let ms = WAIT_PAUSE_MS_MIN; !member.isReady; ms = Math.min(1.2 * ms, WAIT_PAUSE_MS_MAX)) {
      const others = new Map([...member.machine.cluster.list(), ...listed].map((each) => [each.id, each]));
      others.delete(memberId);
      const hashed = [...this.#keys.values()].filter(({ response }) => response !== undefined);
      // Vetted peers are asked too, because one may come back with its old volume.
      const responses = await poller.ask([...others.values()].flatMap(({ peerUrls }) => peerUrls));
      if (member.isReady || member.isStopped) return;
      const peers = [...others.values()].flatMap((other) => {
        const response = responseOf(responses, clusterId, other);
        if (response === undefined) this.#keys.delete(other.id);
        return response === undefined ? [] : [{ ...response, id: other.id }];
      });
      for (const peer of peers) await this.#vet(peer, peers, hashed);
      // The leader of a member that starts late may have been added since the restore.
      listed = peers.flatMap(({ id, cluster }) => (this.#vetted.has(id) ? cluster.members : []));
      await this.#confirm();
      await waits.within(ms);
    }
  }

  async #vet(peer: Peer, peers: readonly Peer[], hashed: readonly PeerKeys[]): Promise<void> {
    const { history } = this.#parts;
    if (this.#isOfOldCluster(peer, peers)) return this.#refuse(peer, 'has data in which it has run before');
    const verdict = this.#compareStart(peer, hashed);
    if (verdict === undefined) return;
    if (verdict === 'different') return this.#refuse(peer, OTHER_SNAPSHOT);
    history.noteAdmitted(tokensOf(peer)[0]!);
    await history.settled();
    if (verdict === 'unknown' && this.#comparisonsLeft > 0) history.unconfirmed.add(peer.id);
    this.#vetted.set(peer.id, peer.report?.instance);
  }

  #refuse({ id, cluster, report }: Peer, finding: string): void {
    const { member, history } = this.#parts;
    this.#vetted.delete(id);
    // Later, a peer of this member's own history may be refused for lack of a witness.
    if (report?.history !== undefined && isJustRestored(member)) history.noteForeign(report.history.id);
    history.noteConflict(
      'history',
      `this member has been restored, but the member at ${cluster.peerUrl} ${finding}`,
    );
  }

  /** Once it has had a leader, this member may have been published in its own cluster without having applied that entry. */
  #isOfOldCluster(peer: Peer, peers: readonly Peer[]): boolean {
    const { member, history } = this.#parts;
    const hasRun = ({ cluster }: Peer): boolean =>
      hasPublished(cluster.members.find(({ id }) => id === member.options.memberId));
    if (!hasRun(peer)) return false;
    if (isJustRestored(member)) return true;
    const theirs = peer.report?.history?.id;
    if (history.id !== undefined && theirs !== undefined) return history.differsFrom(theirs);
    const isWitness = (each: Peer): boolean =>
      hasRun(each) && tokensOf(each).some((token) => this.#restore.tokens.includes(token));
    return !peers.some((each) => isWitness(each) && each.report?.history?.id === theirs);
  }

  /** Returns undefined while the peer is hashing its keys. `hashed` has the hashes that are older than the peer's response. */
  #compareStart(peer: Peer, hashed: readonly PeerKeys[]): Verdict | undefined {
    const { state } = this.#restore;
    const { restore, outline, instance } = peer.report ?? {};
    if (restore !== undefined) return isSameState(state, restore.state) ? 'same' : 'different';
    if (outline?.applied === 0) return 'unknown';
    if (outline?.terms.some(({ index }) => index < state.index)) return 'different';
    // Before this member has started, its request would fail, and the election would go ahead unchecked.
    const isConnected = this.#parts.member.connectedSince(peer.id) !== undefined;
    if (!isConnected && !peer.cluster.members.some(hasPublished)) return undefined;
    const keys = this.#keysOf(peer.id, instance);
    if (hashed.includes(keys)) keys.verdict ??= this.#judgeKeys(peer, keys.response!);
    return keys.verdict;
  }

  #keysOf(id: bigint, instance: string | undefined): PeerKeys {
    const known = this.#keys.get(id);
    if (known !== undefined && known.instance === instance) return known;
    const keys: PeerKeys = { instance };
    this.#keys.set(id, keys);
    this.#parts.member.guard.comparison.hashOf(id, 0, (hash) => {
      keys.response = hash ?? 'none';
    });
    return keys;
  }

  #judgeKeys({ cluster }: Peer, theirs: StateHash | 'none'): Verdict {
    const { state } = this.#restore;
    if (theirs === 'none') return 'unknown';
    if (theirs.revision < state.revision || hashesDiffer(state, theirs)) return 'different';
    // No client has written before the first publication.
    if (cluster.members.some(hasPublished)) return 'unknown';
    return theirs.revision === state.revision ? 'same' : 'different';
  }

  /** If a peer cannot show how it began, this member catches up, and compares their keys before it publishes itself. */
  async #confirm(): Promise<void> {
    const { member, history } = this.#parts;
    const peer = [...history.unconfirmed].find((id) => member.isLeader || id === member.leader);
    if (peer === undefined || member.isReady) return;
    const theirs = await this.#hash(peer);
    if (!(await this.#parts.waits.succeeds(member.requestTimeoutMs, (done) => member.readBarrier(done))))
      return;
    const isBehind = theirs !== undefined && member.machine.store.revision < theirs.revision;
    const own = theirs && (await this.#hash(member.options.memberId, theirs.revision));
    const compacted = [member.machine.store.compactedRevision, theirs?.compactRevision ?? 0].map((each) =>
      Math.max(0, each),
    );
    const isUneven = theirs !== undefined && compacted[0] !== compacted[1];
    // Members of one history soon apply the same compactions, so a difference that lasts comes from their snapshots.
    const hasMoved = this.#compactions.some((pair) => pair !== `${compacted}`);
    this.#compactions = isUneven ? [...(hasMoved ? [] : this.#compactions), `${compacted}`] : [];
    const staysUneven = this.#compactions.length === UNEVEN_COMPACTIONS_MAX;
    if (isBehind || staysUneven || (own !== undefined && hashesDiffer(own, theirs!))) {
      const text = `this member has been restored, but member ${peer.toString(16)} ${OTHER_SNAPSHOT}`;
      return member.fail(new ContradictionError(text, undefined));
    }
    if (own !== undefined && !isUneven && own.hash === theirs!.hash) this.#comparisonsLeft = 0;
    // Unknown is not different, unless an earlier comparison has shown a difference.
    else if (!history.wasContradicted && (!isUneven || hasMoved)) this.#comparisonsLeft--;
    if (this.#comparisonsLeft === 0) history.noteConfirmed();
  }

  #hash(id: bigint, revision = 0): Promise<StateHash | undefined> {
    const { member, waits } = this.#parts;
    return waits.until(new Promise((resolve) => member.guard.comparison.hashOf(id, revision, resolve)));
  }
}
