/**
 * The one place that interprets committed bytes. Applying an entry is deterministic: equal logs give equal stores on
 * every member, whatever the time is. The outcome of a request is its answer or a {@link Refusal}; anything else that
 * goes wrong (a malformed entry, a broken store) is a bug and must stop the member.
 */
import { AuthStore } from '../auth/index.js';
import { Lessor } from '../lease/index.js';
import type { Cluster } from '../membership/index.js';
import type { BackendReader, BackendTransaction, Store } from '../mvcc/index.js';
import type { ConfChange, ConfState, Entry } from '../raft/index.js';
import { assert, ByteWriter } from '../stdx/index.js';
import {
  AlarmRequest,
  AlarmResponse,
  ClusterVersion,
  CompactionRequest,
  DeleteRangeRequestView,
  DowngradeTarget,
  decodeTxnRequest,
  LeaseExpiry,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  LeaseTimes,
  MemberAttributes,
  PutRequestView,
  Reason,
  type Refusal,
  type ReplicatedRequestView,
  RequestKind,
  type RequestOp,
  StateHash,
  TokenIssue,
  type TxnRequest,
} from '../wire/index.js';
import { Alarms } from './alarms.js';
import { Answer, type LongOutcome } from './answer.js';
import { applyAuth, isAuthKind, type LoginListener, loginToken, NO_LOGINS } from './apply-auth.js';
import { type ConfChangeOutcome, changeMembers, NO_CHANGE } from './apply-conf-change.js';
import { GuardedPuts } from './apply-guarded-put.js';
import {
  atOnce,
  checkPutNow,
  executeDeleteRange,
  executePut,
  type KeyInterval,
  type PutFields,
  type Slices,
} from './apply-kv.js';
import {
  checkpointLeases,
  eachKeyOfLease,
  expireLeases,
  grantLease,
  persistLeases,
  restoreLeases,
  revokeLease,
} from './apply-lease.js';
import {
  applyLongTxn,
  changeByPlainPath,
  checkTxnPath,
  choosePlainPath,
  chooseTxnPath,
  executePlainPath,
  readByTxn,
  type TxnView,
} from './apply-txn.js';
import { authReason } from './auth-reason.js';
import { AgreedVersion } from './cluster-version.js';
import { Downgrade } from './downgrade.js';
import { credentialsOf, EntryPermissions } from './entry-permissions.js';
import { LogProtocol } from './log-protocol.js';
import { Permissions } from './permissions.js';
import { type Identity, Persisted } from './persisted.js';
import { PersistedAuth } from './persisted-auth.js';
import type { HeaderWriter } from './response.js';

/**
 * Before 3.7 only the member that is asked looks at a transaction's outermost ranges: the others change the keys, even if a range
 * asks for a revision that there is not.
 */
const ETCD_CHECKS_ALL_RANGES = 7;

/** Memory that the buffer for parts of answers may keep after a large one. */
const PREVIOUS_BYTES_KEPT = 4 * 1024 * 1024;

/** The words in which the log began; see {@link LogProtocol}. */
export type ApplyRules = 'quoin' | 'etcd';

export class StateMachine {
  readonly store: Store;
  readonly cluster: Cluster;
  readonly lessor = new Lessor();
  readonly auth = new AuthStore();
  readonly alarms = new Alarms();
  readonly downgrade = new Downgrade();
  readonly version = new AgreedVersion(() => this.protocol.isEtcds);
  /** Entries of etcd's words are judged as most members of etcd's do. */
  readonly protocol: LogProtocol;
  /** The present permissions of users. */
  readonly permissions: Permissions;
  /** Takes checksums of the leader's state, which are to be compared with this one. */
  onStateHash: ((hash: StateHash) => void) | undefined;
  #logins: LoginListener = NO_LOGINS;
  readonly #header: HeaderWriter;
  readonly #persisted: Persisted;
  readonly #persistedAuth = new PersistedAuth(this.auth);
  readonly #entryPermissions: EntryPermissions;
  readonly #put = new PutRequestView();
  readonly #guardedPuts: GuardedPuts;
  readonly #delete = new DeleteRangeRequestView();
  readonly #prev = new ByteWriter(4096);
  /** An answer without its header. */
  readonly #body = new Answer(this.#prev);
  readonly #newest: TxnView;
  /** Of the entry at hand. */
  #entryTerm = 0;
  #termBefore = 0;
  /** The rest of an entry that takes several slices. */
  #rest: Slices<Refusal | undefined> | undefined;
  #appliedIndex = 0;
  #appliedTerm = 0;

  constructor(store: Store, cluster: Cluster, header: HeaderWriter, rules: ApplyRules = 'etcd') {
    this.protocol = new LogProtocol(rules === 'etcd');
    this.store = store;
    this.#newest = { store, revision: 0 };
    this.#guardedPuts = new GuardedPuts(store, this.lessor, header);
    this.cluster = cluster;
    this.#header = header;
    this.#persisted = new Persisted(cluster);
    const { lessor } = this;
    this.permissions = new Permissions(this.auth, {
      keysOf: (id) => {
        const lease = lessor.get(id);
        return lease === undefined ? undefined : eachKeyOfLease(store, lease);
      },
    });
    this.#entryPermissions = new EntryPermissions(this.permissions);
    store.listenToLeases({ onLeaseChange: (keyId, from, to) => lessor.move(keyId, from, to) });
  }

  /** Reports logins as they are agreed upon; to one listener at most. */
  listenToLogins(listener: LoginListener): void {
    assert(this.#logins === NO_LOGINS, 'one listener hears of logins');
    this.#logins = listener;
  }

  /** Reads the applied index and the members from the backend: at the start, and when its content was replaced. */
  restore(backend: BackendReader): void {
    // An entry that was begun on the state before is never finished.
    this.#rest = undefined;
    this.#persisted.restore(backend);
    this.#persistedAuth.restore(backend);
    // Passwords and users may have changed: what was agreed upon before does not count any more, as after a restart.
    this.#logins.onAllEnded();
    this.alarms.restore(backend);
    this.downgrade.restore(backend);
    this.version.restore(backend);
    this.protocol.restore(backend);
    restoreLeases(backend, this.store, this.lessor);
    this.#appliedIndex = this.#persisted.appliedIndex;
    this.#appliedTerm = this.#persisted.appliedTerm;
  }

  /** The cluster and member whose state the backend holds; undefined in an empty one. */
  get identity(): Identity | undefined {
    return this.#persisted.identity;
  }

  /** Makes an empty backend this member's own. */
  claim(identity: Identity): void {
    this.#persisted.identity = identity;
  }

  /** Index and term of the last entry that was applied. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get appliedTerm(): number {
    return this.#appliedTerm;
  }

  /** The voting configuration as of the applied index. */
  get confState(): ConfState {
    return this.#persisted.confState;
  }

  /** Adds to a backend transaction what belongs to the store's state at this very index. */
  persist(tx: BackendTransaction): void {
    this.#persisted.write(tx, this.#appliedIndex, this.#appliedTerm);
    this.#persistedAuth.write(tx);
    this.alarms.write(tx);
    this.downgrade.write(tx);
    this.version.write(tx);
    this.protocol.write(tx);
    persistLeases(tx, this.lessor);
  }

  /** Takes the entry as applied; entries come in order, each once. */
  #advance(entry: Entry): void {
    assert(entry.index === this.#appliedIndex + 1, 'entries are applied in order');
    assert(this.#rest === undefined, 'an entry is applied as a whole before the next one');
    this.#appliedIndex = entry.index;
    this.#termBefore = this.#appliedTerm;
    this.#appliedTerm = entry.term;
    this.#entryTerm = entry.term;
  }

  /**
   * True if the last entry was more than a slice of the store allows. It does not count as applied, and all that can be read is
   * the state before it, until {@link goOn} has done the rest.
   */
  get isBusy(): boolean {
    return this.#rest !== undefined;
  }

  /** Applies what is to be done at once, or its first slice. */
  #run(slices: Slices<Refusal | undefined>, out: ByteWriter | undefined): Refusal | undefined {
    const body = this.#body;
    body.resetWithin(PREVIOUS_BYTES_KEPT);
    const step = slices.next();
    if (step.done === true) {
      if (out !== undefined) body.writeTo(out);
      return step.value;
    }
    this.#rest = slices;
    this.#appliedIndex--;
    this.#appliedTerm = this.#termBefore;
    this.store.suspend();
    return undefined;
  }

  /** Does another slice of the entry at hand; returns its outcome if that was the last. `out` is that of {@link apply}. */
  goOn(out: ByteWriter | undefined): LongOutcome | undefined {
    const slices = this.#rest;
    assert(slices !== undefined, 'there is an entry to go on with');
    this.store.resume();
    const step = slices.next();
    if (step.done !== true) {
      this.store.suspend();
      return undefined;
    }
    this.#rest = undefined;
    this.#appliedIndex++;
    this.#appliedTerm = this.#entryTerm;
    return { refusal: step.value, pieces: out === undefined ? [] : this.#body.finish(out) };
  }

  /** The no-op with which a leader opens its term. */
  applyEmpty(entry: Entry): void {
    this.#advance(entry);
  }

  /**
   * A conf change. `switchTo` is raft's own part: it is called with the change, or with one of nothing if this one is
   * refused, and returns the configuration it has taken up.
   */
  applyConfChange(
    entry: Entry,
    change: ConfChange,
    switchTo: (allowed: ConfChange) => ConfState,
  ): ConfChangeOutcome {
    this.#advance(entry);
    const outcome = changeMembers(this.cluster, change, { ...this.confState, updateClearsLearner: false });
    this.#persisted.confState = switchTo(outcome.refusal === undefined ? change : NO_CHANGE);
    return outcome;
  }

  /**
   * Applies a request. `request` is the decoded entry. The whole answer is appended to `out`, if a caller on this
   * member waits for it; on a refusal nothing is.
   */
  apply(entry: Entry, request: ReplicatedRequestView, out: ByteWriter | undefined): Refusal | undefined {
    this.#advance(entry);
    if (request.kind === RequestKind.PROTOCOL_CHANGE) {
      // No alarm and no right may stand in its way: the entries behind it are worded anew in any case.
      this.protocol.apply(entry.index);
      return undefined;
    }
    if (isAuthKind(request.kind)) return this.#applyAuth(entry, request, out);
    if (this.alarms.isAnyRaised) {
      const refusal = this.alarms.refusalOf(request);
      if (refusal !== undefined) return refusal;
    }
    if (this.auth.enabled) {
      const refusal = this.#entryPermissions.check(request, this.protocol.isEtcds);
      if (refusal !== undefined) return authReason(refusal);
    }
    const { buf, requestStart: start, requestEnd: end } = request;
    switch (request.kind) {
      case RequestKind.PUT:
        return this.#applyPut(buf, start, end, out);
      case RequestKind.DELETE_RANGE:
        this.#applyDeleteRange(buf, start, end, out);
        return undefined;
      case RequestKind.TXN:
        if (this.#guardedPuts.apply(request, this.#appliedTerm, out)) return undefined;
        return this.#applyTxn(decodeTxnRequest(buf, start, end), out);
      case RequestKind.COMPACTION:
        return this.#applyCompaction(CompactionRequest.decode(buf, start, end).revision, out);
      case RequestKind.LEASE_GRANT:
        return this.#applyLeaseGrant(LeaseGrantRequest.decode(buf, start, end), out);
      case RequestKind.LEASE_REVOKE:
        return this.#run(this.#applyLeaseRevoke(LeaseRevokeRequest.decode(buf, start, end).id, out), out);
      case RequestKind.LEASE_CHECKPOINT:
        checkpointLeases(this.lessor, entry.term, LeaseTimes.decode(buf, start, end));
        return undefined;
      case RequestKind.LEASE_EXPIRE:
        return this.#run(
          expireLeases(this.store, this.lessor, entry.term, LeaseExpiry.decode(buf, start, end)),
          out,
        );
      case RequestKind.ALARM:
        return this.#applyAlarm(AlarmRequest.decode(buf, start, end), out);
      case RequestKind.CLUSTER_VERSION:
        this.version.apply(ClusterVersion.decode(buf, start, end).version);
        return undefined;
      case RequestKind.DOWNGRADE_TARGET:
        this.downgrade.apply(DowngradeTarget.decode(buf, start, end));
        return undefined;
      case RequestKind.STATE_HASH:
        this.onStateHash?.(StateHash.decode(buf, start, end));
        return undefined;
      case RequestKind.MEMBER_ATTRIBUTES:
        this.#applyMemberAttributes(MemberAttributes.decode(buf, start, end));
        return undefined;
      default:
        assert(false, 'the log holds a kind of request that this version does not know');
    }
  }

  #applyPut(buf: Uint8Array, start: number, end: number, out: ByteWriter | undefined): Refusal | undefined {
    const put = this.#put;
    put.decode(buf, start, end);
    const { keyStart, keyEnd, valueStart, valueEnd, lease } = put;
    const store = this.store;
    const isPlain = lease === 0n && !put.prevKv && !put.ignoreValue && !put.ignoreLease;
    if (!isPlain) return this.#applyPutWithOptions({ ...put, keyBuf: buf, valueBuf: buf }, out);
    store.begin();
    store.put(buf, keyStart, keyEnd, buf, valueStart, valueEnd, lease);
    const revision = store.end();
    if (out !== undefined) this.#header.write(out, revision, this.#appliedTerm);
    return undefined;
  }

  #applyPutWithOptions(put: PutFields, out: ByteWriter | undefined): Refusal | undefined {
    const refusal = checkPutNow(this.store, this.lessor, put);
    if (refusal !== undefined) return refusal;
    const prev = put.prevKv && out !== undefined ? this.#prev : undefined;
    prev?.resetWithin(PREVIOUS_BYTES_KEPT);
    this.store.begin();
    executePut(this.store, put, prev);
    const revision = this.store.end();
    if (out !== undefined) {
      this.#header.write(out, revision, this.#appliedTerm);
      if (prev !== undefined) out.raw(prev.buf, 0, prev.len);
    }
    return undefined;
  }

  #applyDeleteRange(buf: Uint8Array, start: number, end: number, out: ByteWriter | undefined): void {
    const request = this.#delete;
    request.decode(buf, start, end);
    const { keyStart, keyEnd, rangeEndStart, rangeEndEnd } = request;
    if (rangeEndEnd === rangeEndStart && !request.prevKv) {
      this.store.begin();
      const deleted = this.store.deleteRange(buf, keyStart, keyEnd, buf, rangeEndStart, rangeEndEnd);
      const revision = this.store.end();
      if (out === undefined) return;
      this.#header.write(out, revision, this.#appliedTerm);
      out.intField(2, deleted);
      return;
    }
    const prev = request.prevKv && out !== undefined ? this.#body : undefined;
    const interval = { buf, keyStart, keyEnd, rangeEndBuf: buf, rangeEndStart, rangeEndEnd };
    this.#run(this.#deleteRange(interval, prev, out), out);
  }

  *#deleteRange(
    interval: KeyInterval,
    prev: Answer | undefined,
    out: ByteWriter | undefined,
  ): Slices<undefined> {
    this.store.begin();
    const deleted = yield* executeDeleteRange(this.store, interval, prev);
    const revision = this.store.end();
    if (out === undefined) return;
    this.#header.write(out, revision, this.#entryTerm);
    out.intField(2, deleted);
  }

  #applyTxn(request: TxnRequest, out: ByteWriter | undefined): Refusal | undefined {
    const { store } = this;
    const path = choosePlainPath(this.#newest, request);
    const outlives = this.outlivesRanges(request);
    if (path === undefined || outlives) {
      const answer = out && {
        body: this.#body,
        writeHeader: (revision: number) => this.#header.write(out, revision, this.#entryTerm),
      };
      return this.#run(applyLongTxn(this.#newest, this.lessor, request, outlives, answer), out);
    }
    const refusal = checkTxnPath(store, this.lessor, path);
    if (refusal !== undefined) return refusal;
    const body = this.#prev;
    body.resetWithin(PREVIOUS_BYTES_KEPT);
    store.begin();
    if (out === undefined) changeByPlainPath(store, path);
    else executePlainPath(this.#newest, path, body);
    const revision = store.end();
    if (out === undefined) return undefined;
    this.#header.write(out, revision, this.#appliedTerm);
    out.raw(body.buf, 0, body.len);
    return undefined;
  }

  /** True if most members would change the keys of the transaction even if an outermost range cannot be answered. */
  outlivesRanges({ success, failure }: TxnRequest): boolean {
    if (!this.protocol.isEtcds || this.version.minor >= ETCD_CHECKS_ALL_RANGES) return false;
    const isAtRevision = ({ requestRange }: RequestOp): boolean => (requestRange?.revision ?? 0) !== 0;
    return success.some(isAtRevision) || failure.some(isAtRevision);
  }

  /** Why the transaction could not be carried out as things are now. */
  checkTxn(request: TxnRequest): Refusal | undefined {
    return checkTxnPath(this.store, this.lessor, atOnce(chooseTxnPath(this.#newest, request)));
  }

  /** Answers a read-only transaction from the present state, whatever happens between the slices. */
  readTxn(request: TxnRequest, answer: Answer): Slices<Refusal | undefined> {
    const { revision } = this.store;
    const term = this.#appliedTerm;
    return readByTxn({ store: this.store, revision }, this.lessor, request, answer, (out) =>
      this.#header.write(out, revision, term),
    );
  }

  #applyLeaseGrant(request: LeaseGrantRequest, out: ByteWriter | undefined): Refusal | undefined {
    const refusal = grantLease(this.lessor, request);
    if (refusal !== undefined || out === undefined) return refusal;
    this.#header.write(out, this.store.revision, this.#appliedTerm);
    out.int64Field(2, request.id);
    out.intField(3, request.ttl);
    return undefined;
  }

  *#applyLeaseRevoke(id: bigint, out: ByteWriter | undefined): Slices<Refusal | undefined> {
    const refusal = yield* revokeLease(this.store, this.lessor, id);
    if (refusal !== undefined || out === undefined) return refusal;
    this.#header.write(out, this.store.revision, this.#entryTerm);
    return undefined;
  }

  #applyAuth(entry: Entry, request: ReplicatedRequestView, out: ByteWriter | undefined): Refusal | undefined {
    const { kind, buf, requestStart: start, requestEnd: end } = request;
    // Tokens of etcd's name the entry before the login.
    const index = this.protocol.isEtcds ? entry.index - 1 : entry.index;
    const refusal = applyAuth(this.auth, this.#logins, {
      kind,
      buf,
      start,
      end,
      index,
      caller: credentialsOf(request),
      nameBytesMax: this.protocol.nameBytesMax,
    });
    if (refusal !== undefined || out === undefined) return refusal;
    this.#header.write(out, this.store.revision, this.#appliedTerm);
    if (kind !== RequestKind.AUTHENTICATE) return undefined;
    out.stringField(2, loginToken(TokenIssue.decode(buf, start, end).token, index));
    return undefined;
  }

  #applyCompaction(revision: number, out: ByteWriter | undefined): Refusal | undefined {
    const status = this.store.compact(revision);
    if (status === 'compacted') return Reason.COMPACTED;
    if (status === 'future') return Reason.FUTURE_REVISION;
    if (out !== undefined) this.#header.write(out, this.store.revision, this.#appliedTerm);
    return undefined;
  }

  #applyAlarm(request: AlarmRequest, out: ByteWriter | undefined): Refusal | undefined {
    const alarms = this.alarms.apply(request);
    if ('message' in alarms) return alarms;
    if (out === undefined) return undefined;
    this.#header.write(out, this.store.revision, this.#appliedTerm);
    AlarmResponse.encode(out, { header: undefined, alarms });
    return undefined;
  }

  /** A member's name and client URLs, published once it runs; ignored if it has been removed meanwhile. */
  #applyMemberAttributes(attributes: MemberAttributes): void {
    const member = this.cluster.get(attributes.memberId);
    if (member === undefined) return;
    const { name, clientUrls } = attributes;
    this.cluster.amend(member.id, { name, clientUrls });
  }
}
