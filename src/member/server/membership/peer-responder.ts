/** Serves the peer requests of etcd's protocol. */
import type { Clock } from '../../../base/platform/index.ts';
import { crc32c, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import type { RaftNode } from '../../../raft/index.ts';
import { Reason, type Refusal, type StateHash } from '../../../rpc/wire/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { PeerComparison } from '../maintenance/peer-comparison.ts';
import { hashInSlices } from '../maintenance/sliced-hash.ts';
import type { EntryDigest, MemberResponder, PromotionOutcome } from '../peer-network.ts';
import type { Reconfiguration } from './reconfiguration.ts';

export interface PeerResponderParts {
  readonly clock: Clock;
  readonly node: Pick<RaftNode, 'entryAt' | 'lastIndex' | 'role'>;
  readonly machine: StateMachine;
  readonly reconfiguration: Reconfiguration;
  readonly comparison: PeerComparison;
  isStopped(): boolean;
}

export class PeerResponder implements MemberResponder {
  readonly #parts: PeerResponderParts;

  constructor(parts: PeerResponderParts) {
    this.#parts = parts;
  }

  promoteForPeer(learner: bigint, done: (outcome: PromotionOutcome | undefined) => void): void {
    this.#parts.reconfiguration.promoteForPeer(learner, done);
  }

  digestOfEntry(index: number): EntryDigest | undefined {
    const { node } = this.#parts;
    if (node.role === 'leader' && index > node.lastIndex) return { term: 0, checksum: crc32c(EMPTY_BYTES) };
    const entry = node.entryAt(index);
    return entry && { term: entry.term, checksum: crc32c(entry.data) };
  }

  hashKvForPeer(revision: number, done: (hash: StateHash | Refusal) => void, isForEtcd = false): void {
    const { clock, machine, comparison, isStopped } = this.#parts;
    // etcd verifies a compaction with the hash that each member had just before it.
    hashInSlices({ clock, isStopped }, machine.store.hashKv(revision, isForEtcd), (own) => {
      if (own === 'stopped') done(Reason.STOPPED);
      else if (own === 'compacted') done(Reason.COMPACTED);
      else if (typeof own === 'string') done(Reason.FUTURE_REVISION);
      else if (!isForEtcd) done(own);
      else comparison.vouchFor(own, (isSafe) => done(isSafe ? own : Reason.CORRUPT));
    });
  }
}
