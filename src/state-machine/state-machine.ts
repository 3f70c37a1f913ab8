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
import { assert, type ByteWriter } from '../stdx/index.js';
import {
  AlarmRequest,
  AlarmResponse,
  ClusterVersion,
  CompactionRequest,
  DowngradeTarget,
  decodeTxnRequest,
  LeaseExpiry,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  LeaseTimes,
  MemberAttributes,
  type Refusal,
  type ReplicatedRequestView,
  RequestKind,
  type RequestOp,
  StateHash,
  TokenIssue,
  type TxnRequest,
} from '../wire/index.js';
import { Alarms } from './alarms.js';
import type { Answer, LongOutcome } from './answer.js';
import { applyAuth, isAuthKind, type LoginListener, loginToken, NO_LOGINS } from './apply-auth.js';
import { type ConfChangeOutcome, changeMembers, NO_CHANGE } from './apply-conf-change.js';
import { ApplyContext } from './apply-context.js';
import { GuardedPuts } from './apply-guarded-put.js';
import { atOnce, type Slices } from './apply-kv.js';
import {
  applyLeaseGrant,
  applyLeaseRevoke,
  checkpointLeases,
  eachKeyOfLease,
  expireLeases,
  persistLeases,
  restoreLeases,
} from './apply-lease.js';
import { applyTxn, readByTxn } from './apply-txn.js';
import { KeyWrites } from './apply-writes.js';
import { authReason } from './auth-reason.js';
import { AgreedVersion } from './cluster-version.js';
import { isCarriedOutByEtcd } from './contested-requests.js';
import { Downgrade } from './downgrade.js';
import { credentialsOf, EntryPermissions } from './entry-permissions.js';
import { EtcdPeers } from './etcd-peers.js';
import { LogProtocol } from './log-protocol.js';
import { Permissions } from './permissions.js';
import { type Identity, Persisted } from './persisted.js';
import { PersistedAuth } from './persisted-auth.js';
import type { HeaderWriter } from './response.js';
import { checkTxnPath } from './txn/check-path.js';
import { chooseTxnPath } from './txn/choose-path.js';

/**
 * Before 3.7 only the member that is asked looks at a transaction's outermost ranges: the others change the keys, even if a range
 * asks for a revision that there is not.
 */
const ETCD_CHECKS_ALL_RANGES = 7;

/** The words in which the log began; see {@link LogProtocol}. */
export type ApplyRules = 'quoin' | 'etcd';

export class StateMachine {
  readonly store: Store;
  readonly cluster: Cluster;
  readonly lessor = new Lessor();
  readonly auth = new AuthStore();
  readonly alarms = new Alarms();
  readonly etcdPeers = new EtcdPeers();
  readonly downgrade = new Downgrade();
  readonly version = new AgreedVersion(() => this.protocol.isEtcds);
  /** Entries of etcd's words are judged as most members of etcd's do. */
  readonly protocol: LogProtocol;
  /** The present permissions of users. */
  readonly permissions: Permissions;
  /** Takes checksums of the leader's state, which are to be compared with this one. */
  onStateHash: ((hash: StateHash) => void) | undefined;
  #logins: LoginListener = NO_LOGINS;
  readonly #persisted: Persisted;
  readonly #persistedAuth = new PersistedAuth(this.auth);
  readonly #entryPermissions: EntryPermissions;
  readonly #context: ApplyContext;
  readonly #writes: KeyWrites;
  readonly #guardedPuts: GuardedPuts;
  /** The index of the last entry that was begun. */
  #index = 0;
  /** The term of the entry before that one. */
  #termBefore = 0;

  constructor(store: Store, cluster: Cluster, header: HeaderWriter, rules: ApplyRules = 'etcd') {
    this.protocol = new LogProtocol(rules === 'etcd');
    this.store = store;
    this.#context = new ApplyContext(store, this.lessor, header);
    this.#writes = new KeyWrites(this.#context);
    this.#guardedPuts = new GuardedPuts(store, this.lessor, header);
    this.cluster = cluster;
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
    this.#context.abandon();
    this.#persisted.restore(backend);
    this.#persistedAuth.restore(backend);
    // Passwords and users may have changed: what was agreed upon before does not count any more, as after a restart.
    this.#logins.onAllEnded();
    this.alarms.restore(backend);
    this.downgrade.restore(backend);
    this.version.restore(backend);
    this.protocol.restore(backend);
    this.etcdPeers.restore(backend);
    this.etcdPeers.forgetRemoved(this.cluster);
    restoreLeases(backend, this.store, this.lessor);
    this.#index = this.#persisted.appliedIndex;
    this.#context.term = this.#persisted.appliedTerm;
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
    return this.#context.isBusy ? this.#index - 1 : this.#index;
  }

  get appliedTerm(): number {
    return this.#context.isBusy ? this.#termBefore : this.#context.term;
  }

  /** The voting configuration as of the applied index. */
  get confState(): ConfState {
    return this.#persisted.confState;
  }

  /** Adds to a backend transaction what belongs to the store's state at this very index. */
  persist(tx: BackendTransaction): void {
    this.#persisted.write(tx, this.appliedIndex, this.appliedTerm);
    this.#persistedAuth.write(tx);
    this.alarms.write(tx);
    this.downgrade.write(tx);
    this.version.write(tx);
    this.protocol.write(tx);
    this.etcdPeers.write(tx);
    persistLeases(tx, this.lessor);
  }

  /** Takes the entry as applied; entries come in order, each once. */
  #advance(entry: Entry): void {
    const context = this.#context;
    assert(entry.index === this.#index + 1, 'entries are applied in order');
    assert(!context.isBusy, 'an entry is applied as a whole before the next one');
    this.#index = entry.index;
    this.#termBefore = context.term;
    context.term = entry.term;
  }

  /**
   * True if the last entry was more than a slice of the store allows. It does not count as applied, and all that can be read is
   * the state before it, until {@link goOn} has done the rest.
   */
  get isBusy(): boolean {
    return this.#context.isBusy;
  }

  /** Does another slice of the entry at hand; returns its outcome if that was the last. `out` is that of {@link apply}. */
  goOn(out: ByteWriter | undefined): LongOutcome | undefined {
    return this.#context.resume(out);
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
    const updateClearsLearner = this.etcdPeers.follows('update-clears-learner', true);
    const outcome = changeMembers(this.cluster, change, {
      voters: this.confState.voters,
      updateClearsLearner,
    });
    this.etcdPeers.forgetRemoved(this.cluster);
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
      if (refusal !== undefined && !isCarriedOutByEtcd(this, request)) return refusal;
    }
    if (this.auth.enabled) {
      const refusal = this.#entryPermissions.check(request, this.protocol.isEtcds);
      if (refusal !== undefined && !isCarriedOutByEtcd(this, request)) return authReason(refusal);
    }
    const context = this.#context;
    const { buf, requestStart: start, requestEnd: end } = request;
    switch (request.kind) {
      case RequestKind.PUT:
        return this.#writes.put(buf, start, end, out);
      case RequestKind.DELETE_RANGE:
        this.#writes.deleteRange(buf, start, end, out);
        return undefined;
      case RequestKind.TXN: {
        if (this.#guardedPuts.apply(request, entry.term, out)) return undefined;
        const txn = decodeTxnRequest(buf, start, end);
        return applyTxn(context, txn, this.outlivesRanges(txn), out);
      }
      case RequestKind.COMPACTION:
        return this.#writes.compact(CompactionRequest.decode(buf, start, end).revision, out);
      case RequestKind.LEASE_GRANT:
        return applyLeaseGrant(context, LeaseGrantRequest.decode(buf, start, end), out);
      case RequestKind.LEASE_REVOKE:
        return context.run(
          applyLeaseRevoke(context, LeaseRevokeRequest.decode(buf, start, end).id, out),
          out,
        );
      case RequestKind.LEASE_CHECKPOINT:
        checkpointLeases(this.lessor, entry.term, LeaseTimes.decode(buf, start, end));
        return undefined;
      case RequestKind.LEASE_EXPIRE:
        return context.run(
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

  /** True if most members would change the keys of the transaction even if an outermost range cannot be answered. */
  outlivesRanges({ success, failure }: TxnRequest): boolean {
    if (!this.protocol.isEtcds || this.version.minor >= ETCD_CHECKS_ALL_RANGES) return false;
    // The cluster version stays behind the etcd members' for as long as a Quoin member does not let it rise.
    if (this.etcdPeers.count > 0 && !this.etcdPeers.follows('txn-range-unchecked', true)) return false;
    const isAtRevision = ({ requestRange }: RequestOp): boolean => (requestRange?.revision ?? 0) !== 0;
    return success.some(isAtRevision) || failure.some(isAtRevision);
  }

  /** Why the transaction could not be carried out as things are now. */
  checkTxn(request: TxnRequest): Refusal | undefined {
    return checkTxnPath(this.store, this.lessor, atOnce(chooseTxnPath(this.#context.newest, request)));
  }

  /** Answers a read-only transaction from the present state, whatever happens between the slices. */
  readTxn(request: TxnRequest, answer: Answer): Slices<Refusal | undefined> {
    const { revision } = this.store;
    const term = this.appliedTerm;
    return readByTxn({ store: this.store, revision }, this.lessor, request, answer, (out) =>
      this.#context.header.write(out, revision, term),
    );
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
      isCarriedOut: () => isCarriedOutByEtcd(this, request),
      nameBytesMax: this.protocol.nameBytesMax,
    });
    if (refusal !== undefined || out === undefined) return refusal;
    this.#context.writeHeader(out);
    if (kind !== RequestKind.AUTHENTICATE) return undefined;
    out.stringField(2, loginToken(TokenIssue.decode(buf, start, end).token, index));
    return undefined;
  }

  #applyAlarm(request: AlarmRequest, out: ByteWriter | undefined): Refusal | undefined {
    const wasRaised = this.alarms.isAnyRaised;
    const alarms = this.alarms.apply(request);
    if (!wasRaised && this.alarms.isAnyRaised) this.etcdPeers.noteAlarmRaised();
    if ('message' in alarms) return alarms;
    if (out === undefined) return undefined;
    this.#context.writeHeader(out);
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
