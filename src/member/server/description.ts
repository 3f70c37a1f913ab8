/**
 * What a running member says about itself. The header `x-quoin-member`, `/quoin/status` and `/quoin/report` are views of this,
 * each in the form that release 0.10 reads.
 */
import type { RaftNode } from '../../raft/index.ts';
import type { StateMachine } from '../../store/state-machine/index.ts';
import { type LogOutline, outlineOf } from './incarnation/log-outline.ts';
import { type Capacity, capacityOf, type DataSize } from './maintenance/memory-shortage.ts';
import type { MemberParts } from './member-parts.ts';
import { beginsRestored } from './membership/publication.ts';
import type { PeerNetwork } from './peer-network.ts';

/** A Quoin member's response to `GET /members` has its report in this header, as JSON that is escaped like a part of a URL. */
export const REPORT_HEADER = 'x-quoin-member';

export interface MemberDescription {
  readonly id: bigint;
  readonly term: number;
  readonly leader: bigint;
  readonly voters: readonly bigint[];
  readonly members: readonly { readonly id: bigint; readonly peerUrls: readonly string[] }[];
  readonly removed: readonly bigint[];
  readonly history: string | undefined;
  readonly outline: LogOutline;
  /** Zero once the member has stopped. */
  readonly databaseBytes: number;
  /** The memory that the data needs, and its limit. Undefined if there is no limit, and once the member has stopped. */
  readonly memory: (DataSize & Pick<Capacity, 'limitBytes'>) | undefined;
  readonly revision: number;
  /** True if the member holds more than the first entries of a new cluster. */
  readonly hasHistory: boolean;
  /** True if its log still begins at a restored state. */
  readonly isRestored: boolean;
  /** The members that have sent this process a vote, an entry or an acknowledgement, and so have a log. */
  readonly heardFrom: readonly bigint[];
  /** The members with which this one is in touch. */
  readonly hears: readonly bigint[];
  /** Those of them that it reaches only through a relay, each with that relay. */
  readonly detours: readonly { readonly to: bigint; readonly via: bigint }[];
  /** How many committed entries each member lacks. Only a leader knows. */
  readonly followers: readonly { readonly id: bigint; readonly behind: number }[];
}

export interface DescribedParts extends Pick<MemberParts, 'backend' | 'incarnation' | 'memory'> {
  readonly node: RaftNode;
  readonly machine: StateMachine;
  readonly network: Pick<PeerNetwork, 'connectedSince' | 'relayTo'>;
  isStopped(): boolean;
}

function describeMemory(memory: MemberParts['memory']): MemberDescription['memory'] {
  if (memory.reading === undefined) return undefined;
  const { dataBytes, leaseBytes, plan } = memory;
  return { dataBytes, leaseBytes, limitBytes: capacityOf(plan, memory).limitBytes };
}

export function describeMember(parts: DescribedParts, heardFrom: Iterable<bigint>): MemberDescription {
  const { node, machine, network } = parts;
  const { appliedIndex, appliedTerm, store, cluster } = machine;
  const { commit, lastIndex, progress } = node.status();
  const members = cluster.list().map(({ id, peerUrls }) => ({ id, peerUrls }));
  const isRestored = beginsRestored(node);
  const isHeard = (id: bigint): boolean =>
    network.connectedSince(id) !== undefined || progress.some((peer) => peer.id === id && peer.recentActive);
  return {
    id: node.id,
    term: node.term,
    leader: node.leader,
    voters: machine.confState.voters,
    members,
    removed: [...cluster.removedIds()],
    history: parts.incarnation?.id,
    outline: outlineOf(node),
    databaseBytes: parts.isStopped() ? 0 : parts.backend.size().inUseBytes,
    memory: parts.isStopped() ? undefined : describeMemory(parts.memory),
    revision: store.revision,
    // A restored snapshot has keys in the first term.
    hasHistory: appliedTerm > 1 || lastIndex > appliedIndex || store.revision > 1 || isRestored,
    isRestored,
    heardFrom: [...heardFrom],
    hears: members.map(({ id }) => id).filter(isHeard),
    detours: members.flatMap(({ id }) => {
      const via = network.relayTo?.(id);
      return via === undefined ? [] : [{ to: id, via }];
    }),
    followers: progress.map(({ id, match }) => ({ id, behind: Math.max(0, commit - match) })),
  };
}
