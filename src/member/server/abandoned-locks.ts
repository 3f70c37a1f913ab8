/**
 * Deletes the first key of a lock or an election after the call that created it has given up (docs/decisions/0020-abandoned-locks.md).
 * Only the leader can do that safely, because it alone knows every entry that will precede the deletion.
 */

import { copyOf } from '../../base/stdx/index.ts';
import { EntryKind } from '../../raft/index.ts';
import {
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  decodeTxnRequest,
  ReplicatedRequestView,
  RequestKind,
  RequestOp,
  TxnRequest,
} from '../../rpc/wire/index.ts';
import { rootOf } from './lease/lease-keeper.ts';
import type { MemberParts } from './member-parts.ts';
import type { PeerNetwork } from './peer-network.ts';
import type { Proposals } from './proposals.ts';
import type { EntryFormat } from './protocol.ts';
import type { ReadContinuation } from './read-barrier.ts';

export interface AbandonedLocksParts extends Pick<MemberParts, 'node' | 'machine' | 'clock'> {
  readonly network: PeerNetwork;
  readonly entries: EntryFormat;
  readonly proposals: Proposals;
  readBarrier(read: ReadContinuation): void;
  /** Runs `work`, and then carries out Raft's updates. */
  advance(work: () => void): void;
}

interface AbandonedKey {
  readonly key: Uint8Array;
  readonly createRevision: number;
}

export class AbandonedLocks {
  readonly #parts: AbandonedLocksParts;
  #keys: AbandonedKey[] = [];

  constructor(parts: AbandonedLocksParts) {
    this.#parts = parts;
  }

  /** Asks the leader to delete the key. If the request is lost or declined, the key is left to its lease. */
  release(key: Uint8Array, createRevision: number): void {
    const { node, network } = this.#parts;
    const { id: from, leader: to, term } = node;
    if (to === from) this.accept(key, createRevision);
    else network.failover?.notify({ kind: 'lock-abandoned', from, to, term, key, createRevision });
  }

  accept(key: Uint8Array, createRevision: number): void {
    const { machine, readBarrier } = this.#parts;
    const abandoned = { key: copyOf(key), createRevision };
    // A leader with a slow disk applies the key's creation later than its followers.
    if (createRevision > machine.store.revision) readBarrier(() => this.#enqueue(abandoned));
    else this.#enqueue(abandoned);
  }

  /** The requests of one event-loop iteration share one pass over the log. */
  #enqueue(abandoned: AbandonedKey): void {
    const { clock, advance } = this.#parts;
    if (this.#keys.push(abandoned) === 1) clock.defer(() => advance(() => this.#delete()));
  }

  #delete(): void {
    const { node, machine, network, proposals } = this.#parts;
    const keys = this.#keys;
    this.#keys = [];
    const allRewrite = machine.cluster
      .list()
      .every(({ id }) => id === node.id || network.failover?.rewritesLocks?.(id));
    if (node.role !== 'leader' || !allRewrite || !machine.protocol.usesEtcdFormat) return;
    this.#noteUnapplied();
    for (const { key, createRevision } of keys) {
      if (!machine.foundKeys.isUnfound(key, createRevision)) continue;
      const body = TxnRequest.toBytes(deleteIfUnchanged(key, createRevision));
      // The queue of proposals would let other entries come between the check and the deletion.
      node.step({ kind: 'propose', entries: [proposals.encode(RequestKind.TXN, body, rootOf(machine))] });
    }
  }

  #noteUnapplied(): void {
    const { node, machine, entries } = this.#parts;
    const request = new ReplicatedRequestView();
    for (const entry of node.unapplied()) {
      if (entry.kind !== EntryKind.NORMAL || entry.data.length === 0) continue;
      if (entries.decodeRequest(entry, request) && request.kind === RequestKind.TXN)
        machine.foundKeys.note(decodeTxnRequest(request.buf, request.requestStart, request.requestEnd));
    }
  }
}

export function deleteIfUnchanged(key: Uint8Array, modRevision: number): TxnRequest {
  return {
    compare: [Compare.create({ key, modRevision, target: CompareTarget.MOD, result: CompareResult.EQUAL })],
    success: [RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key }) })],
    failure: [],
  };
}
