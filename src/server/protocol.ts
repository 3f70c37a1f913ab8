/**
 * The common ground of a cluster's members besides raft: the words of their log, and the form in which they hand over a
 * state. They are etcd's, but for clusters that the first release began, until these go over. A member learns its own when it
 * joins, and its log remembers.
 */
import type { BackendReader, BackendSnapshot } from '../mvcc/index.js';
import type { Clock } from '../platform/index.js';
import type { ConfChange, ConfChangeStep, Entry, ProposedEntry } from '../raft/index.js';
import type { Identity } from '../state-machine/index.js';
import type { Credentials, MemberChange, ReplicatedRequestView, RequestKind } from '../wire/index.js';
import type { SnapshotReader, SnapshotWriter } from './peer-network.js';
import type { SnapshotHeader } from './snapshot/snapshot-format.js';
import type { SnapshotPace } from './snapshot/snapshot-pace.js';
import type { SnapshotIntakeParts } from './snapshot/state-staging.js';

/** The form of requests and changes of the members in a cluster's log. */
export interface EntryFormat {
  /** `etcd`: what only members of Quoin's know is never proposed. */
  readonly name: 'quoin' | 'etcd';
  /** Ids of requests are above 0 and below it. */
  readonly requestIds: number;
  /** The data of an entry that carries `body[start, end)`, which is copied. */
  encodeRequest(
    kind: RequestKind,
    requestId: number,
    credentials: Credentials | undefined,
    body: Uint8Array,
    start: number,
    end: number,
  ): Uint8Array;
  /** Reads an entry that is not empty; false if nothing follows from it here. */
  decodeRequest(entry: Entry, request: ReplicatedRequestView): boolean;
  encodeChange(step: ConfChangeStep, context: MemberChange): Uint8Array;
  /** The change with a {@link MemberChange} as its context. */
  decodeChange(entry: Entry): ConfChange;
  /** True for what a member of Quoin's has proposed in this format, and in none of the others. */
  recognizes(entry: ProposedEntry): boolean;
}

/** A state on its way out; the counts are of what was read so far. */
export interface SnapshotSource extends SnapshotReader {
  /** Does the long work before the first chunk: once they flow, none has to be waited for. */
  readonly prepare?: () => Promise<void>;
  readonly recordCount: number;
  readonly byteCount: number;
}

/** A state on its way in. */
export interface SnapshotSink extends SnapshotWriter {
  readonly recordCount: number;
  readonly byteCount: number;
}

/** The form of a state between members. */
export interface SnapshotFormat {
  /** The part in raft's own message, beside the state in `view`. */
  announcement(view: BackendReader): Uint8Array;
  /** Takes `view` over. */
  source(
    view: BackendSnapshot,
    header: SnapshotHeader,
    clock: Clock,
    pace: Pick<SnapshotPace, 'pauseAfter'>,
  ): SnapshotSource;
  sink(parts: SnapshotIntakeParts): SnapshotSink;
}

/** Words anew what was proposed before its proposer knew of a change of the words. */
export interface ProposalWording {
  /** The entries as the log takes them from now on; undefined if that is as they are, or not up to this member. */
  fit(entries: readonly ProposedEntry[], proposer: bigint): readonly ProposedEntry[] | undefined;
}

export interface ClusterProtocol {
  readonly entries: EntryFormat;
  /** Default: Quoin's own. */
  readonly snapshots?: SnapshotFormat;
  /** Of a log that goes over to etcd's words, or may. */
  readonly words?: ProposalWording | undefined;
}

/** The member that is to speak as etcd's do. */
export interface EtcdSelf extends Identity {
  /** Shorter times to live of leases are raised to it. */
  readonly leaseTtlMin: number;
  /** The number of learners that the cluster may have now. */
  learnersMax(proposed?: number): number;
}
