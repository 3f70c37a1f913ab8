/**
 * What clients observed, for the checks: operations with the state known before and after, and watches with
 * their events.
 */
import type { Event } from '../../../rpc/wire/index.ts';
import type { KvRequest } from './model.ts';

export type Outcome =
  | { readonly kind: 'answered'; readonly bytes: Uint8Array }
  | { readonly kind: 'refused'; readonly code: number; readonly message: string }
  /** The request may have been applied, or may still be. */
  | { readonly kind: 'lost' };

export interface Operation {
  readonly id: number;
  readonly request: KvRequest;
  /** The newest revision that any client had seen when it began. */
  readonly floor: number;
  /** The newest compaction that was acknowledged when it began. */
  readonly compactedFloor: number;
  outcome: Outcome | undefined;
  /** The answering member's revision at the end. */
  ceiling: number;
  /** The newest compaction that any client had asked for at the end. */
  compactedCeiling: number;
  /** True if it may have been rejected because permissions changed while it was in flight. */
  readonly rightsChange: boolean;
}

/** Complete responses: fragments are joined. */
export interface WatchDelivery {
  readonly events: readonly Event[];
  /** The revision in the response's header. */
  readonly revision: number;
  /** The newest compaction that any client had asked for. */
  readonly compactedCeiling: number;
}

/** One watch over all its reconnections. */
export interface WatchRecord {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly wantsPuts: boolean;
  readonly wantsDeletes: boolean;
  readonly prevKv: boolean;
  /** The first revision that the watch should deliver; 0 until the member has sent it. */
  start: number;
  /** Responses without events are progress: nothing older than their revision is to come. */
  readonly deliveries: WatchDelivery[];
  /** The member ended it because `next` was below this. */
  compactRevision: number | undefined;
  /** The next revision asked for. */
  next: number;
}

/** The checksum of a store right after a start. */
export interface HashSample {
  readonly revision: number;
  readonly compactRevision: number;
  readonly hash: number;
}

/** A snapshot file that a client has downloaded. */
export interface SnapshotSample {
  readonly file: Uint8Array;
  /** The member's revision at the request. */
  readonly floor: number;
}
