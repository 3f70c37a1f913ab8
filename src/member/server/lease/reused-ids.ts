/**
 * A client may revoke a lease and grant its ID again at any time. An expiry or a checkpoint names only the ID, so it must not
 * enter the log behind such a grant. The leader can tell, because it knows every entry that will precede its own.
 */
import { EntryKind, type ProposedEntry, type RaftNode } from '../../../raft/index.ts';
import {
  LeaseGrantRequest,
  LeaseRevokeRequest,
  Reason,
  ReplicatedRequestView,
  RequestKind,
} from '../../../rpc/wire/index.ts';
import type { Lease } from '../../../store/lease/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { Proposals, QueuedProposal } from '../proposals.ts';
import type { EntryFormat } from '../protocol.ts';

export interface ReusedIdsParts {
  readonly node: Pick<RaftNode, 'unapplied'>;
  readonly machine: Pick<StateMachine, 'lessor'>;
  readonly entries: Pick<EntryFormat, 'decodeRequest'>;
  readonly proposals: Pick<Proposals, 'fail'>;
}

/** Returns the batch without the entries that could reach a later lease. If the earlier lease survives, they are made again. */
export function withoutReusedIds(batch: QueuedProposal[], parts: ReusedIdsParts): QueuedProposal[] {
  if (!batch.some(({ leases }) => leases !== undefined)) return batch;
  const { lessor } = parts.machine;
  const request = new ReplicatedRequestView();
  const [revoked, reused] = [new Set<bigint>(), new Set<bigint>()];
  const note = ({ kind, data }: ProposedEntry): void => {
    if (kind !== EntryKind.NORMAL || data.length === 0) return;
    // The index selects the format, and none of these entries is in an old one.
    if (!parts.entries.decodeRequest({ kind, data, index: Number.MAX_SAFE_INTEGER, term: 0 }, request))
      return;
    const { buf, requestStart, requestEnd } = request;
    if (request.kind === RequestKind.LEASE_REVOKE) {
      revoked.add(LeaseRevokeRequest.decode(buf, requestStart, requestEnd).id);
    } else if (request.kind === RequestKind.LEASE_GRANT) {
      const { id } = LeaseGrantRequest.decode(buf, requestStart, requestEnd);
      if (revoked.has(id) || lessor.get(id) === undefined) reused.add(id);
    }
  };
  const isReplaced = (lease: Lease): boolean =>
    reused.has(lease.id) || (lessor.get(lease.id) ?? lease) !== lease;
  for (const entry of parts.node.unapplied()) note(entry);
  return batch.filter((entry) => {
    const isKept = entry.leases?.some(isReplaced) !== true;
    if (isKept) note(entry);
    else parts.proposals.fail(entry.requestId, Reason.LEASE_NOT_FOUND);
    return isKept;
  });
}
