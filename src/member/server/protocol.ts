/**
 * What the members of a cluster must agree on besides Raft: the format of log entries and of snapshots. Both are etcd's,
 * unless release 0.1 created the cluster. `src/member/legacy` plugs in that release's formats through {@link LegacyProtocol}.
 */

import type { Clock, HttpClient } from '../../base/platform/index.js';
import type { ConfChange, ConfChangeStep, Entry, ProposedEntry, RaftNode } from '../../raft/index.js';
import type { Credentials, MemberChange, ReplicatedRequestView, RequestKind } from '../../rpc/wire/index.js';
import type { Member as ClusterMember } from '../../store/membership/index.js';
import type { BackendReader, BackendSnapshot } from '../../store/mvcc/index.js';
import type { StateMachine } from '../../store/state-machine/index.js';
import type { Pace } from './maintenance/pacing.js';
import type { SnapshotReader, SnapshotWriter } from './peer-network.js';
import type { SnapshotIntakeParts } from './snapshot/state-staging.js';

/** The encoding of requests and membership changes in a cluster's log. */
export interface EntryFormat {
  /** With `etcd`, requests that only Quoin members understand are never proposed. */
  readonly name: 'quoin' | 'etcd';
  /** Request ids are greater than 0 and less than this. */
  readonly requestIds: number;
  /** Returns the data of an entry that carries a copy of `body[start, end)`. */
  encodeRequest(
    kind: RequestKind,
    requestId: number,
    credentials: Credentials | undefined,
    body: Uint8Array,
    start: number,
    end: number,
  ): Uint8Array;
  /** Decodes a non-empty entry. Returns false if it has no effect on this member. */
  decodeRequest(entry: Entry, request: ReplicatedRequestView): boolean;
  encodeChange(step: ConfChangeStep, context: MemberChange): Uint8Array;
  /** Decodes a conf change, with a {@link MemberChange} as its context. */
  decodeChange(entry: Entry): ConfChange;
  /** True if a Quoin member proposed the entry in this format rather than another. */
  recognizes(entry: ProposedEntry): boolean;
}

/** Identifies a snapshot. */
export interface SnapshotHeader {
  readonly clusterId: bigint;
  readonly index: number;
  readonly term: number;
  /** True if the receiver reads a database in which several records share a leaf with overflow pages. */
  readonly sharesLeaves?: boolean;
}

/** An outgoing snapshot. The counts cover what has been read so far. */
export interface SnapshotSource extends SnapshotReader {
  /** Does the slow preparation before the first chunk, so that no later chunk is delayed. */
  readonly prepare?: () => Promise<void>;
  readonly recordCount: number;
  readonly byteCount: number;
}

/** An incoming snapshot. */
export interface SnapshotSink extends SnapshotWriter {
  readonly recordCount: number;
  readonly byteCount: number;
}

/** The encoding of snapshots between members. */
export interface SnapshotFormat {
  /** Returns the data for Raft's snapshot message, which accompanies the state in `view`. */
  announcement(view: BackendReader): Uint8Array;
  /** Takes ownership of `view`. */
  source(view: BackendSnapshot, header: SnapshotHeader, clock: Clock, pace: Pace): SnapshotSource;
  sink(parts: SnapshotIntakeParts): SnapshotSink;
}

/** Rewrites proposals before they enter the log. Only the legacy protocol needs this. */
export interface ProposalTranscoder {
  /** Returns the entries as the log must store them, or `entries` itself if nothing changes. */
  transcode(entries: readonly ProposedEntry[], proposer: bigint): readonly ProposedEntry[];
}

export interface ClusterProtocol {
  readonly entries: EntryFormat;
  readonly snapshots: SnapshotFormat;
  readonly transcoder?: ProposalTranscoder | undefined;
}

export interface LegacyProtocolParts {
  readonly machine: StateMachine;
  readonly node: RaftNode;
  readonly strictReconfigCheck: boolean;
  /** Creates etcd's protocol as the given member uses it. */
  readonly etcdFor: (member: bigint) => ClusterProtocol;
}

/** The protocol of release 0.1. Without this plug-in, a member can neither open nor join a cluster that uses it. */
export interface LegacyProtocol {
  /** Asks a running member whether its cluster uses this protocol. Rejects if the member does not respond. */
  isUsedAt(peerUrl: string, http: HttpClient): Promise<boolean>;
  /** Encodes the entry that adds an initial member to a new cluster. */
  encodeFounder(member: ClusterMember): Uint8Array;
  /** The format of a stopped member's committed entries, which may include the switch to etcd's format. */
  formatOf(committed: readonly Entry[], machine: StateMachine, etcd: EntryFormat): EntryFormat;
  open(parts: LegacyProtocolParts): ClusterProtocol;
}
