/** What travels between two members of the whole-message network. */

import { copyOf } from '../../../base/stdx/index.ts';
import { readRaftMessage } from '../../../member/peer/index.ts';
import type { PeerNotice } from '../../../member/server/index.ts';
import type { Message } from '../../../raft/index.ts';

interface Envelope {
  /** The sender's cluster id. Messages from other clusters are rejected. */
  readonly clusterId: bigint;
  readonly from: number;
}

export interface MessageParcel extends Envelope {
  readonly bytes: Uint8Array;
  /** The term of a bound proposal. The encoding has no field for it. */
  readonly boundTerm?: number | undefined;
}

export interface NoticeParcel extends Envelope {
  readonly notice: PeerNotice;
}

export type Parcel = MessageParcel | NoticeParcel;

const NOTICE_BYTES = 40;

export function sizeOf(parcel: Parcel): number {
  return 'notice' in parcel ? NOTICE_BYTES : parcel.bytes.length;
}

/** Copies the bytes, since each frame of a real connection has its own memory. */
export function messageIn({ bytes, boundTerm }: MessageParcel): Message {
  const message = readRaftMessage(copyOf(bytes));
  return message.kind === 'propose' && boundTerm !== undefined ? { ...message, boundTerm } : message;
}
