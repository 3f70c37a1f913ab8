/**
 * etcd's entry format. It encodes this member's proposals and decodes committed entries into internal requests. The
 * entries themselves are never changed, because they are sent on to etcd members.
 */

import {
  ByteReader,
  ByteWriter,
  copyOf,
  decodeLossless,
  EMPTY_BYTES,
  encodeUtf8,
  equalBytes,
  Slab,
  type SlabSizes,
} from '../../../base/stdx/index.ts';
import { type ConfChange, type ConfChangeStep, type Entry, encodeConfChange } from '../../../raft/index.ts';
import {
  AS_OF_ENTRY,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  ClusterVersion,
  type Credentials,
  DowngradeTarget,
  encodeReplicatedRequest,
  type MemberChange,
  type MessageType,
  OVERLONG_REVISION,
  type ReplicatedRequestView,
  RequestKind,
  TokenIssue,
} from '../../../rpc/wire/index.ts';
import { v2ClientRequestOf } from './cluster-entries.ts';
import { changeOf, type Effect, effectOfField, effectOfV2 } from './effects.ts';
import { Field, HEADER_TAG, KIND_OF_FIELD, ROOT } from './fields.ts';
import { encodeMemberJson } from './member-json.ts';
import { EtcdRequestView } from './read-request.ts';
import { ownerOf, REQUEST_IDS, readRequestId, writeRequestId } from './request-id.ts';
import { writeRequest } from './write-request.ts';

export interface EtcdEntriesOptions {
  readonly memberId: bigint;
  /** The minimum TTL. Each member raises a shorter one when it applies the grant. */
  readonly leaseTtlMin: number;
  /** Returns how many learners are allowed now. `proposed` is the proposer's limit, if the entry carries one. */
  learnersMax(proposed?: number): number;
  /** Called for a request of the v2 API, which has no effect here. */
  readonly onV2Keys?: (() => void) | undefined;
  /** bcrypt, for entries of etcd 3.4. Without it such a user cannot log in. */
  readonly hashPassword?: ((password: string) => Uint8Array) | undefined;
}

/** A slab that takes seconds to fill outlives the minor collections. */
const SLAB_SIZES: SlabSizes = { first: 64 * 1024, others: 128 * 1024, pieceMax: 32 * 1024 };

/** A lookup table for the first fields, so that the most frequent requests need no search. */
const SAME_KINDS = Array.from({ length: 16 }, (_, field) =>
  field === Field.TXN ? RequestKind.TXN : KIND_OF_FIELD.get(field),
);

const ROOT_NAME = encodeUtf8(ROOT);

export class EtcdEntries {
  readonly requestIds = REQUEST_IDS;
  readonly #options: EtcdEntriesOptions;
  readonly #owner: number;
  readonly #view: EtcdRequestView;
  readonly #slab: Slab;

  constructor(options: EtcdEntriesOptions) {
    this.#options = options;
    this.#slab = new Slab(SLAB_SIZES);
    this.#owner = ownerOf(options.memberId);
    this.#view = new EtcdRequestView(this.#owner);
  }

  encodeRequest(
    kind: RequestKind,
    requestId: number,
    credentials: Credentials | undefined,
    body: Uint8Array,
    start: number,
    end: number,
  ): Uint8Array {
    const head = { owner: this.#owner, count: requestId, credentials };
    return writeRequest(this.#slab, kind, head, body, start, end);
  }

  decodeRequest(entry: Entry, request: ReplicatedRequestView): boolean {
    const { data } = entry;
    const view = this.#view;
    view.decode(data);
    request.authRevision = view.authRevision;
    if (view.authRevision === OVERLONG_REVISION) return false;
    request.isFromEtcd = data[0] !== HEADER_TAG[0];
    const same = view.field < SAME_KINDS.length ? SAME_KINDS[view.field] : KIND_OF_FIELD.get(view.field);
    const hasPassword = same === RequestKind.AUTH_USER_ADD || same === RequestKind.AUTH_USER_CHANGE_PASSWORD;
    if (same !== undefined && same !== RequestKind.COMPACTION && !hasPassword) {
      request.buf = data;
      request.kind = same;
      request.requestId = view.count;
      request.hasCredentials = view.userEnd > view.userStart;
      request.usernameStart = view.userStart;
      request.usernameEnd = view.userEnd;
      request.requestStart = view.start;
      request.requestEnd = view.end;
      return true;
    }
    const effect = view.field === 0 ? effectOfV2(data) : this.#effectOf(entry);
    if (effect === undefined) {
      if (v2ClientRequestOf(entry) !== undefined) this.#options.onV2Keys?.();
      return false;
    }
    const [kind, body] = effect;
    const credentials = this.#credentialsOf(kind, data);
    request.decode(encodeReplicatedRequest(kind, view.count, credentials, body, 0, body.length));
    return true;
  }

  encodeChange(step: ConfChangeStep, context: MemberChange): Uint8Array {
    const out = new ByteWriter(256);
    // The first entries of a cluster, which are the same on all its members, have no waiting callers.
    if (context.requestId > 0) {
      out.tag(1, 0);
      writeRequestId(out, this.#owner, context.requestId);
    }
    const isRemoval = step.type === 'remove';
    const member = isRemoval ? EMPTY_BYTES : encodeUtf8(encodeMemberJson({ ...context, id: step.nodeId }));
    out.raw(encodeConfChange({ transition: 'auto', changes: [step], context: member }, true));
    return out.finish();
  }

  decodeChange(entry: Entry): ConfChange {
    return changeOf(entry, this.#options.learnersMax, this.#requestIdOf(entry.data));
  }

  #requestIdOf(change: Uint8Array): number {
    const reader = new ByteReader(change);
    while (!reader.done) {
      const tag = reader.tag();
      if (tag === 0x08) return readRequestId(reader, this.#owner);
      reader.skip(tag);
    }
    return 0;
  }

  /** Requests that the proposer makes itself need no permission, because they run as root. */
  #credentialsOf(kind: RequestKind, data: Uint8Array): Credentials | undefined {
    const { userStart, userEnd, authRevision } = this.#view;
    if (kind === RequestKind.COMPACTION || kind === RequestKind.LEASE_GRANT)
      return { username: ROOT_NAME, authRevision };
    if (userStart === userEnd) return undefined;
    const username = copyOf(data, userStart, userEnd);
    // Root may revoke any lease, even if the auth revision has changed since.
    const isAlways = kind === RequestKind.LEASE_REVOKE && equalBytes(username, ROOT_NAME);
    return { username, authRevision: isAlways ? Number.MAX_SAFE_INTEGER : authRevision };
  }

  /** etcd 3.4 logs passwords in plain text, and each member hashes them. A member that joins later may replay such an entry. */
  #withHash<T extends { password: string; hashedPassword: string }>(
    type: MessageType<T>,
    body: Uint8Array,
  ): Uint8Array {
    const request = type.decodeUnchecked(body);
    const { hashPassword } = this.#options;
    if (request.password === '' || request.hashedPassword !== '' || hashPassword === undefined) return body;
    const hash = hashPassword(request.password);
    return type.toBytes({ ...request, password: '', hashedPassword: hash.toBase64() });
  }

  #effectOf({ data, term }: Entry): Effect | undefined {
    const { field, start, end } = this.#view;
    const body = data.subarray(start, end);
    switch (field) {
      case Field.COMPACTION:
        return [RequestKind.COMPACTION, body];
      case Field.LEASE_REVOKE:
        return [RequestKind.LEASE_REVOKE, body];
      case Field.USER_ADD:
        return [RequestKind.AUTH_USER_ADD, this.#withHash(AuthUserAddRequest, body)];
      case Field.USER_CHANGE_PASSWORD:
        return [RequestKind.AUTH_USER_CHANGE_PASSWORD, this.#withHash(AuthUserChangePasswordRequest, body)];
      case Field.AUTHENTICATE:
        return [RequestKind.AUTHENTICATE, loginOf(body)];
      case Field.CLUSTER_VERSION:
        return [RequestKind.CLUSTER_VERSION, ClusterVersion.toBytes(ClusterVersion.decode(body))];
      case Field.DOWNGRADE:
        return [RequestKind.DOWNGRADE_TARGET, DowngradeTarget.toBytes(DowngradeTarget.decode(body))];
      default:
        return effectOfField(field, body, term, this.#options.leaseTtlMin);
    }
  }
}

/** {1 name, 2 password, 3 simple token}: valid as of the entry, whatever has changed since the password was checked. */
function loginOf(body: Uint8Array): Uint8Array {
  const reader = new ByteReader(body);
  const login = { name: '', token: '', authRevision: AS_OF_ENTRY };
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x0a) login.name = decodeLossless(reader.bytes());
    else if (tag === 0x1a) login.token = reader.string();
    else reader.skip(tag);
  }
  return TokenIssue.toBytes(login);
}
