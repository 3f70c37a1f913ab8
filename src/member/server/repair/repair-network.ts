/** How a damaged member and its peers talk. etcd members take no part. */
import type { SnapshotMessage } from '../../../raft/index.ts';
import type { SnapshotWriter } from '../peer-network.ts';
import type { RepairRequest, ServingStatus } from './repair-responder.ts';

export type PeerStatus =
  | ServingStatus
  /** The peer is being repaired too, and takes no part in Raft meanwhile. */
  | { readonly kind: 'repairing'; readonly id: bigint }
  /** The peer is etcd, which cannot help. */
  | { readonly kind: 'unable' }
  /** The peer has the same cluster ID, but belongs to another cluster incarnation. */
  | { readonly kind: 'foreign' }
  | { readonly kind: 'silent' };

/** A snapshot that is sent for a repair. It never reaches Raft, so its sender need not be the leader. */
export interface RepairSnapshotMessage extends SnapshotMessage {
  readonly ticket: string;
}

export interface RepairNetwork {
  /** The URLs of the members that have tried to connect to this one. */
  readonly callers: ReadonlySet<string>;
  status(url: string): Promise<PeerStatus>;
  /** Resolves with the reason why no snapshot will be sent, or with undefined. */
  request(url: string, request: RepairRequest): Promise<string | undefined>;
  /** Sets the receiver of snapshots, which returns undefined to reject one. */
  receive(begin: (message: RepairSnapshotMessage) => SnapshotWriter | undefined): void;
  stop(): void;
}
