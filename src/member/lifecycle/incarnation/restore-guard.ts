/**
 * A restored member has no cluster incarnation until its cluster has committed a publication. Raft cannot tell its
 * peers from the members of the old cluster, from those of another snapshot, or from the initial members of an empty
 * cluster: all have the same IDs, and logs that begin alike. Until it has served, also across restarts, a restored
 * member therefore exchanges messages only with peers that it has vetted.
 */

import { must } from '../../../base/stdx/index.ts';
import type { StateHash } from '../../../rpc/wire/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import { ContradictionError, type Member } from '../../server/index.ts';
import { WAIT_PAUSE_MS_MAX, WAIT_PAUSE_MS_MIN } from '../limits.ts';
import type { CancellableWait } from '../start/cancellable-wait.ts';
import { type PeerPoller, responseOf } from '../start/peer-poller.ts';
import {
  FIRST_COMPARISON,
  judgeKeys,
  judgePeer,
  nextComparison,
  type Peer,
  tokensOf,
  type Verdict,
} from './admission-rules.ts';
import type { Incarnation } from './incarnation.ts';
import { hasPublished, isJustRestored, type Restore, restoredStateOf } from './restored-state.ts';

export interface RestoreGuardParts {
  readonly member: Member;
  readonly incarnation: Incarnation;
  readonly poller: PeerPoller;
  readonly waits: CancellableWait;
}

/** The keys of a process that reports no restored state: etcd, or a member that has joined. */
interface PeerKeys {
  readonly instance: string | undefined;
  /** Undefined while the request is in progress. */
  response?: StateHash | 'none';
  verdict?: Verdict;
}

const OTHER_SNAPSHOT = 'did not begin with the same snapshot';

export function needsRestoreGuard(member: Member, incarnation: Incarnation): boolean {
  const { cluster } = member.machine;
  if (cluster.list().length === 1) return false;
  if (incarnation.restore === undefined) return incarnation.id === undefined && isJustRestored(member);
  return !hasPublished(cluster.get(member.options.memberId));
}

export class RestoreGuard {
  readonly #parts: RestoreGuardParts;
  readonly #keys = new Map<bigint, PeerKeys>();
  #comparison = FIRST_COMPARISON;

  constructor(parts: RestoreGuardParts) {
    this.#parts = parts;
  }

  get #restore(): Restore {
    return must(this.#parts.incarnation.restore, 'the guard has begun');
  }

  /** Must resolve before the member starts. */
  async begin(): Promise<void> {
    const { member, incarnation } = this.#parts;
    incarnation.peers.beginVetting();
    if (!isJustRestored(member)) return;
    const keys = must(await this.#hash(member.options.memberId), 'the newest revision can be hashed');
    const ids = member.machine.cluster.list().map(({ id }) => id.toString(16));
    incarnation.noteRestored(restoredStateOf(member, keys), ids);
    await incarnation.settled();
  }

  /** Resolves once the member serves. */
  async run(): Promise<void> {
    const { member, incarnation, poller, waits } = this.#parts;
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
      listed = peers.flatMap(({ id, cluster }) => (incarnation.peers.isVetted(id) ? cluster.members : []));
      await this.#confirm();
      await waits.within(ms);
    }
  }

  async #vet(peer: Peer, peers: readonly Peer[], hashed: readonly PeerKeys[]): Promise<void> {
    const { member, incarnation } = this.#parts;
    const own = {
      memberId: member.options.memberId,
      incarnationId: incarnation.id,
      restore: this.#restore,
      isJustRestored: isJustRestored(member),
      isConnected: member.connectedSince(peer.id) !== undefined,
    };
    const first = judgePeer(own, peer, peers);
    const verdict = first === 'compare-keys' ? this.#compareKeys(peer, hashed) : first;
    if (verdict === 'wait') return;
    if (verdict === 'old')
      return this.#refuse(
        peer,
        'has already run with its current data, which may be from before the restore',
      );
    if (verdict === 'different') return this.#refuse(peer, OTHER_SNAPSHOT);
    incarnation.noteAdmitted(tokensOf(peer)[0]!);
    await incarnation.settled();
    const kind = this.#comparison.triesLeft > 0 ? verdict : 'same';
    incarnation.peers.note(peer.id, { kind, instance: peer.report?.instance });
  }

  #refuse({ id, cluster, report }: Peer, finding: string): void {
    const { member, incarnation } = this.#parts;
    incarnation.peers.note(id, { kind: 'refused' });
    // Later, a peer of this member's own incarnation may be refused for lack of a witness.
    if (report?.history !== undefined && isJustRestored(member)) incarnation.noteForeign(report.history.id);
    incarnation.noteConflict(
      'history',
      `this member has been restored, but the member at ${cluster.peerUrl} ${finding}`,
    );
  }

  /** `hashed` has the hashes that are older than the peer's response. */
  #compareKeys(peer: Peer, hashed: readonly PeerKeys[]): Verdict | 'wait' {
    const keys = this.#keysOf(peer.id, peer.report?.instance);
    if (hashed.includes(keys)) keys.verdict ??= judgeKeys(this.#restore.state, peer, keys.response!);
    return keys.verdict ?? 'wait';
  }

  #keysOf(id: bigint, instance: string | undefined): PeerKeys {
    const known = this.#keys.get(id);
    if (known !== undefined && known.instance === instance) return known;
    const keys: PeerKeys = { instance };
    this.#keys.set(id, keys);
    this.#parts.member.storageChecks.comparison.hashOf(id, 0, (hash) => {
      keys.response = hash ?? 'none';
    });
    return keys;
  }

  /** If a peer cannot show how it began, this member catches up, and compares their keys before it publishes itself. */
  async #confirm(): Promise<void> {
    const { member, incarnation } = this.#parts;
    const peer = incarnation.peers.unconfirmed.find((id) => member.isLeader || id === member.leader);
    if (peer === undefined || member.isReady) return;
    const theirs = await this.#hash(peer);
    if (!(await this.#parts.waits.succeeds(member.requestTimeoutMs, (done) => member.readBarrier(done))))
      return;
    const { revision } = member.machine.store;
    const own = theirs && (await this.#hash(member.options.memberId, theirs.revision));
    const { compactedRevision } = member.machine.store;
    const { wasContradicted } = incarnation;
    const next = nextComparison(this.#comparison, {
      theirs,
      own,
      revision,
      compactedRevision,
      wasContradicted,
    });
    if (next === 'different') {
      const text = `this member has been restored, but member ${peer.toString(16)} ${OTHER_SNAPSHOT}`;
      return member.fail(new ContradictionError(text, undefined));
    }
    this.#comparison = next;
    if (next.triesLeft === 0) incarnation.peers.noteConfirmed();
  }

  #hash(id: bigint, revision = 0): Promise<StateHash | undefined> {
    const { member, waits } = this.#parts;
    return waits.until(
      new Promise((resolve) => member.storageChecks.comparison.hashOf(id, revision, resolve)),
    );
  }
}
