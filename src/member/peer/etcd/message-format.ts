/** The constants of etcd's Raft messages. */
import { encodeUtf8, MalformedError, putUint32BE, readUint32BE } from '../../../base/stdx/index.ts';

export const Type = {
  PROP: 2,
  APP: 3,
  APP_RESP: 4,
  VOTE: 5,
  VOTE_RESP: 6,
  SNAP: 7,
  HEARTBEAT: 8,
  HEARTBEAT_RESP: 9,
  TRANSFER_LEADER: 13,
  TIMEOUT_NOW: 14,
  READ_INDEX: 15,
  READ_INDEX_RESP: 16,
  PRE_VOTE: 17,
  PRE_VOTE_RESP: 18,
} as const;

/** Quoin's own messages. Only members that have asked for them get them, and their numbers are far above etcd's. */
export const NOTICE_TYPES = {
  'leader-lost': 100,
  'cpu-request': 101,
  'cpu-response': 102,
  health: 103,
  handover: 104,
  'lock-abandoned': 105,
  'write-dropped': 106,
  'log-replicated': 107,
} as const;

/** Timestamps and deadlines travel in whole microseconds. */
export const MICROSECONDS_PER_MS = 1000;

/** The context of a vote request whose campaign the current leader asked for. */
export const CAMPAIGN_TRANSFER = encodeUtf8('CampaignTransfer');

/** The tag of an entry in a message. */
export const ENTRIES = 0x3a;

const CONTEXT_BYTES = 8;

/** Encodes the context of a heartbeat or read as 8 bytes. */
export function contextBytes(context: bigint): Uint8Array {
  const bytes = new Uint8Array(CONTEXT_BYTES);
  putUint32BE(bytes, 0, Number(context >> 32n));
  putUint32BE(bytes, 4, Number(context & 0xffffffffn));
  return bytes;
}

export function contextOf(bytes: Uint8Array): bigint {
  if (bytes.length !== CONTEXT_BYTES) throw new MalformedError('the context is not 8 bytes long');
  return (BigInt(readUint32BE(bytes, 0)) << 32n) | BigInt(readUint32BE(bytes, 4));
}
