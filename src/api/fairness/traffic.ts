/**
 * Shares a member fairly among its clients, and bounds the memory that they can make it hold
 * (docs/decisions/0013-fair-shares.md). Raft's messages, lease renewals and health checks pass none of these gates.
 */
import type { Clock } from '../../platform/index.js';
import { UnsentBytes } from '../../transport/index.js';
import { ANSWER_BYTES_MAX, TXN_ITEM_BYTES } from '../v3/limits.js';
import { COMMON_ROOM_SHARE } from './limits.js';
import { ReadQueue } from './read-queue.js';
import { ResponseRoom } from './response-room.js';
import { Shares } from './shares.js';
import { WriteGate } from './write-gate.js';

/** By default memory is not limited. */
export interface TrafficLimits {
  /** The most bytes of requests that may wait in each queue. */
  readonly requestBytesMax?: number;
  /** The most bytes of all responses together. */
  readonly responseBytesMax?: number;
}

/** The response to a transaction may be held this many times while it is built. */
export const TXN_COPIES = 3;

export class Traffic {
  readonly shares = new Shares();
  /** The transports report to this. */
  readonly unsent = new UnsentBytes();
  readonly room: ResponseRoom;
  readonly reads: ReadQueue;
  readonly writes: WriteGate;
  /** The largest response to a range or a watch, and to a transaction or a delete. */
  readonly rangeBytesMax: number;
  readonly txnBytesMax: number;
  /** The most compares and operations of a transaction, with those that are nested. */
  readonly txnItemsMax: number;

  constructor(member: { readonly clock: Clock; readonly hasLeader: boolean }, limits: TrafficLimits = {}) {
    const { requestBytesMax = Number.POSITIVE_INFINITY, responseBytesMax = Number.POSITIVE_INFINITY } =
      limits;
    const parts = { clock: member.clock, shares: this.shares, requestBytesMax };
    this.room = new ResponseRoom({ ...parts, unsent: this.unsent, bytesMax: responseBytesMax });
    this.reads = new ReadQueue({ ...parts, room: this.room });
    this.writes = new WriteGate({ ...parts, room: this.room, hasLeader: () => member.hasLeader });
    const largest = responseBytesMax * (1 - COMMON_ROOM_SHARE);
    this.rangeBytesMax = Math.min(ANSWER_BYTES_MAX, Math.floor(largest));
    this.txnBytesMax = Math.min(ANSWER_BYTES_MAX, Math.floor(largest / TXN_COPIES));
    this.txnItemsMax = this.txnBytesMax / TXN_ITEM_BYTES;
  }
}
