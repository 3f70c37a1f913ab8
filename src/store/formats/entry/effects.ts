/**
 * Translates the entries of etcd's log that Quoin represents differently. Index and term, which Raft compares, stay.
 */

import {
  ByteReader,
  decodeLossless,
  decodeUtf8,
  EMPTY_BYTES,
  MalformedError,
} from '../../../base/stdx/index.ts';
import {
  type ConfChange,
  decodeConfChange,
  type Entry,
  EntryKind,
  isLeaveJoint,
} from '../../../raft/index.ts';
import {
  ClusterVersion,
  LeaseCheckpointRequest,
  LeaseGrantRequest,
  LeaseTimes,
  MemberAttributes,
  MemberChange,
  RequestKind,
} from '../../../rpc/wire/index.ts';
import { Field, WITHOUT_EFFECT } from './fields.ts';
import { parseMemberJson } from './member-json.ts';

/** The effect of an entry, as an internal request. */
export type Effect = readonly [kind: RequestKind, body: Uint8Array];

/** Translates the request in a field whose encoding differs from Quoin's internal one. */
export function effectOfField(
  field: number,
  body: Uint8Array,
  term: number,
  leaseTtlMin: number,
): Effect | undefined {
  switch (field) {
    case Field.LEASE_GRANT: {
      const request = LeaseGrantRequest.decode(body);
      const ttl = Math.max(request.ttl, leaseTtlMin);
      return [RequestKind.LEASE_GRANT, LeaseGrantRequest.toBytes({ ...request, ttl })];
    }
    case Field.LEASE_CHECKPOINT: {
      const { checkpoints } = LeaseCheckpointRequest.decode(body);
      return [RequestKind.LEASE_CHECKPOINT, LeaseTimes.toBytes({ term, checkpoints })];
    }
    case Field.MEMBER_ATTRIBUTES:
      return attributesOf(body);
    default:
      if (WITHOUT_EFFECT.has(field)) return undefined;
      throw new MalformedError(`request ${field} is unknown: it was written by a later version of etcd`);
  }
}

/** {1 member id, 2 {1 name, 2 client URLs}} */
function attributesOf(body: Uint8Array): Effect {
  const reader = new ByteReader(body);
  let memberId = 0n;
  let name = '';
  const clientUrls: string[] = [];
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x08) {
      memberId = reader.uvarint64();
    } else if (tag === 0x12) {
      const inner = new ByteReader(reader.bytes());
      while (!inner.done) {
        const innerTag = inner.tag();
        if (innerTag === 0x0a) name = inner.string();
        else if (innerTag === 0x12) clientUrls.push(inner.string());
        else inner.skip(innerTag);
      }
    } else {
      reader.skip(tag);
    }
  }
  return [RequestKind.MEMBER_ATTRIBUTES, MemberAttributes.toBytes({ memberId, name, clientUrls })];
}

const ATTRIBUTES_PATH = /^\/0\/members\/([0-9a-f]{1,16})\/attributes$/;

const VERSION_PATH = '/0/version';

export interface V2Request {
  readonly method: string;
  readonly path: string;
  readonly value: Uint8Array;
  readonly isDirectory: boolean;
}

/** {2 method, 3 path, 4 value, 5 directory} */
export function decodeV2Request(data: Uint8Array): V2Request {
  const reader = new ByteReader(data);
  const request = { method: '', path: '', value: EMPTY_BYTES, isDirectory: false };
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x12) request.method = decodeLossless(reader.bytes());
    else if (tag === 0x1a) request.path = decodeLossless(reader.bytes());
    else if (tag === 0x22) request.value = reader.bytes();
    else if (tag === 0x28) request.isDirectory = reader.uvarint() !== 0;
    else reader.skip(tag);
  }
  return request;
}

/** etcd 3.5 still publishes the names of members and the cluster version with v2 requests. */
export function effectOfV2(data: Uint8Array): Effect | undefined {
  const { path, value } = decodeV2Request(data);
  if (path === VERSION_PATH) {
    const version = decodeUtf8(value, 0, value.length);
    return [RequestKind.CLUSTER_VERSION, ClusterVersion.toBytes({ version })];
  }
  const id = ATTRIBUTES_PATH.exec(path)?.[1];
  if (id === undefined) return undefined;
  const { name, clientUrls } = parseMemberJson(value);
  const attributes = { memberId: BigInt(`0x${id}`), name, clientUrls };
  return [RequestKind.MEMBER_ATTRIBUTES, MemberAttributes.toBytes(attributes)];
}

/** The change of a conf change entry, with a MemberChange as its context. */
export function changeOf(
  { kind, data }: Entry,
  limit: (proposed?: number) => number,
  requestId = 0,
): ConfChange {
  const change = decodeConfChange(kind, data);
  // Only the Raft Lab enters joint configurations, which Raft leaves by an entry without changes.
  if (kind === EntryKind.CONF_CHANGE_V2 && isLeaveJoint(change)) return change;
  const [step] = change.changes;
  if (step === undefined) throw new MalformedError('a membership change names no member');
  const member = change.context.length === 0 ? undefined : parseMemberJson(change.context);
  const learnersMax = limit(member?.learnersMax);
  const context = MemberChange.create({ ...member, id: step.nodeId, requestId, learnersMax });
  return { ...change, context: MemberChange.toBytes(context) };
}

/** The text of a member's id in etcd's buckets. */
export function idOfText(bytes: Uint8Array): bigint {
  const text = decodeUtf8(bytes, 0, bytes.length);
  if (!/^[0-9a-f]{1,16}$/.test(text)) throw new MalformedError(`${JSON.stringify(text)} is not a member ID`);
  return BigInt(`0x${text}`);
}
