/**
 * Encodes requests in etcd's entry format: an InternalRaftRequest with a header and one body. The header comes first,
 * which identifies a Quoin request. An empty `range_end` is omitted, because etcd reads it as "all following keys".
 */
import {
  assert,
  ByteWriter,
  encodeUtf8,
  HEADROOM_CONTENT_BYTES_MIN,
  prependInPlace,
  type Slab,
} from '../../../base/stdx/index.ts';
import {
  beginLength,
  ClusterVersion,
  CompactionRequest,
  type Credentials,
  DeleteRangeRequest,
  DowngradeTarget,
  endLength,
  LeaseCheckpointRequest,
  LeaseTimes,
  MemberAttributes,
  PutRequest,
  RequestKind,
  TokenIssue,
  TxnRequest,
} from '../../../rpc/wire/index.ts';
import { FIELD_OF_KIND, Field } from './fields.ts';
import { needsReencoding } from './reencoding.ts';
import { writeRequestId } from './request-id.ts';

/** An upper bound on the size of the tags, lengths, id and auth revision. */
const OVERHEAD_BYTES = 48;

interface Codec {
  decode(buf: Uint8Array, start: number, end: number): unknown;
  toBytes(request: unknown): Uint8Array;
}

/** Requests that are proposed as a client's bytes. */
const CLIENT_ENCODED = new Map<RequestKind, Codec>([
  [RequestKind.PUT, PutRequest],
  [RequestKind.DELETE_RANGE, DeleteRangeRequest],
  [RequestKind.TXN, TxnRequest],
  [RequestKind.COMPACTION, CompactionRequest],
]);

export interface RequestHead {
  /** See `request-id.ts`. */
  readonly owner: number;
  readonly count: number;
  readonly credentials: Credentials | undefined;
}

/** Returns the entry that carries `buf[start, end)`, an internal request of `kind`. */
export function writeRequest(
  slab: Slab,
  kind: RequestKind,
  head: RequestHead,
  buf: Uint8Array,
  start: number,
  end: number,
): Uint8Array {
  const field = kind === RequestKind.TXN ? Field.TXN : FIELD_OF_KIND.get(kind);
  const type = CLIENT_ENCODED.get(kind);
  if (type !== undefined && needsReencoding(kind, buf, start, end)) {
    buf = type.toBytes(type.decode(buf, start, end));
    start = 0;
    end = buf.length;
  }
  if (field !== undefined) return writeFields(slab, field, head, buf, start, end);
  const [otherField, body] = bodyOf(kind, buf, start, end);
  return writeFields(slab, otherField, head, body, 0, body.length);
}

function writeFields(
  slab: Slab,
  field: number,
  head: RequestHead,
  buf: Uint8Array,
  start: number,
  end: number,
): Uint8Array {
  if (end - start >= HEADROOM_CONTENT_BYTES_MIN && end - start === buf.length) {
    const header = new ByteWriter(OVERHEAD_BYTES);
    writeHeader(header, head);
    header.tag(field, 2);
    header.varint(buf.length);
    const entry = prependInPlace(header.view(), buf);
    if (entry !== undefined) return entry;
  }
  const out = slab.begin(end - start + (head.credentials?.username.length ?? 0) + OVERHEAD_BYTES);
  writeHeader(out, head);
  out.bytesFieldAlways(field, buf, start, end);
  return slab.finish();
}

/** The header's length fits in one byte unless the user name is long. */
function writeHeader(out: ByteWriter, { owner, count, credentials }: RequestHead): void {
  out.tag(Field.HEADER, 2);
  const at = beginLength(out);
  out.byte(0x08);
  writeRequestId(out, owner, count);
  if (credentials !== undefined) {
    out.bytesField(2, credentials.username);
    out.intField(3, credentials.authRevision);
  }
  endLength(out, at);
}

/** Encodes the body of a request whose internal encoding differs from etcd's. */
function bodyOf(
  kind: RequestKind,
  buf: Uint8Array,
  start: number,
  end: number,
): readonly [field: number, body: Uint8Array] {
  switch (kind) {
    case RequestKind.LEASE_GRANT:
      return [Field.LEASE_GRANT, buf.subarray(start, end)];
    case RequestKind.LEASE_REVOKE:
      return [Field.LEASE_REVOKE, buf.subarray(start, end)];
    case RequestKind.LEASE_CHECKPOINT: {
      const { checkpoints } = LeaseTimes.decode(buf, start, end);
      return [Field.LEASE_CHECKPOINT, LeaseCheckpointRequest.toBytes({ checkpoints })];
    }
    case RequestKind.AUTHENTICATE:
      return [Field.AUTHENTICATE, loginBody(TokenIssue.decode(buf, start, end))];
    case RequestKind.CLUSTER_VERSION: {
      const { version } = ClusterVersion.decode(buf, start, end);
      assert(/^\d+\.\d+\.\d+$/.test(version), 'a member of etcd ends at a version that is not semantic');
      return [Field.CLUSTER_VERSION, ClusterVersion.toBytes({ version })];
    }
    case RequestKind.MEMBER_ATTRIBUTES:
      return [Field.MEMBER_ATTRIBUTES, attributesBody(MemberAttributes.decode(buf, start, end))];
    case RequestKind.DOWNGRADE_TARGET:
      return [Field.DOWNGRADE, DowngradeTarget.toBytes(DowngradeTarget.decode(buf, start, end))];
    default:
      assert(false, 'etcd members know this kind of request');
  }
}

/** {1 name, 2 password, 3 simple token}: the password was checked. */
function loginBody({ name, token }: TokenIssue): Uint8Array {
  const out = new ByteWriter(64);
  out.stringField(1, name);
  out.stringField(3, token);
  return out.finish();
}

/** {1 member id, 2 {1 name, 2 client URLs}} */
function attributesBody({ memberId, name, clientUrls }: MemberAttributes): Uint8Array {
  const inner = new ByteWriter(128);
  inner.stringField(1, name);
  for (const url of clientUrls) inner.bytesFieldAlways(2, encodeUtf8(url));
  const out = new ByteWriter(inner.len + OVERHEAD_BYTES);
  out.int64Field(1, memberId);
  out.bytesFieldAlways(2, inner.buf, 0, inner.len);
  return out.finish();
}
