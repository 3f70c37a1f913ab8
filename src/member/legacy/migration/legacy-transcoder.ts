/**
 * Re-encodes proposals for a log that switches to etcd's format. Some were encoded before their proposer knew of the
 * switch, and only the leader knows where in the log they will go. Membership changes and a member's own requests may
 * be dropped here, because they are retried.
 */

import { copyOf, EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.js';
import { type Entry, EntryKind, type ProposedEntry, type RaftNode } from '../../../raft/index.js';
import { ReplicatedRequestView, RequestKind } from '../../../rpc/wire/index.js';
import type { EntryFormat } from '../../server/index.js';
import type { Changeable } from './changing-entries.js';

export interface LegacyTranscoderParts {
  readonly node: Pick<RaftNode, 'role' | 'term' | 'unapplied'>;
  readonly protocol: Changeable;
  readonly auth: { readonly enabled: boolean };
  readonly quoin: EntryFormat;
  /** Returns etcd's format as the given member encodes it, so that it recognizes its own requests. */
  readonly etcdOf: (member: bigint) => EntryFormat;
}

const NOTHING: ProposedEntry = { kind: EntryKind.NORMAL, data: EMPTY_BYTES };

const COMES_AGAIN: ReadonlySet<RequestKind> = new Set([
  RequestKind.LEASE_EXPIRE,
  RequestKind.LEASE_CHECKPOINT,
  RequestKind.STATE_HASH,
  RequestKind.CLUSTER_VERSION,
  RequestKind.PROTOCOL_CHANGE,
]);

/**
 * The legacy protocol checks the permission for these requests when they are applied, and etcd's before they are
 * proposed.
 */
const CHECKED_BEFORE: ReadonlySet<RequestKind> = new Set([RequestKind.COMPACTION, RequestKind.LEASE_GRANT]);

/** True for the legacy entry that switches the protocol. No entry in etcd's format begins this way. */
export function isProtocolChange({ kind, data }: Pick<Entry, 'kind' | 'data'>): boolean {
  return kind === EntryKind.NORMAL && data[0] === RequestKind.PROTOCOL_CHANGE;
}

export class LegacyTranscoder {
  readonly #parts: LegacyTranscoderParts;
  readonly #request = new ReplicatedRequestView();
  /** The term in which this member leads and has looked into its log. */
  #term = 0;
  /** The log of that term has the change, which may not be applied yet. */
  #isInLog = false;

  constructor(parts: LegacyTranscoderParts) {
    this.#parts = parts;
  }

  /** Returns the entries as the log must store them; undefined if they stay in the legacy format. */
  fit(entries: readonly ProposedEntry[], proposer: bigint): readonly ProposedEntry[] | undefined {
    const { node, protocol } = this.#parts;
    // A follower re-encodes too, because it now forwards over etcd's protocol, whose proposals enter the log unchanged.
    if (protocol.usesEtcdFormat) return entries.map((entry) => this.#toEtcdFormat(entry, proposer));
    if (node.role !== 'leader') return undefined;
    if (this.#term !== node.term) {
      this.#term = node.term;
      this.#isInLog = node.unapplied().some(isProtocolChange);
    }
    if (this.#isInLog) return entries.map((entry) => this.#toEtcdFormat(entry, proposer));
    const at = entries.findIndex(isProtocolChange);
    if (at < 0) return undefined;
    // Raft may reject these entries, so the log is checked again next time.
    this.#term = 0;
    // Membership changes before the switch are dropped, because they would need the leader's verdict.
    const before = entries.slice(0, at).map((entry) => (entry.kind === EntryKind.NORMAL ? entry : NOTHING));
    const behind = entries.slice(at + 1).map((entry) => this.#toEtcdFormat(entry, proposer));
    return [...before, entries[at]!, ...behind];
  }

  #toEtcdFormat(entry: ProposedEntry, proposer: bigint): ProposedEntry {
    const etcd = this.#parts.etcdOf(proposer);
    if (entry.data.length === 0 || etcd.recognizes(entry)) return entry;
    if (entry.kind !== EntryKind.NORMAL) return NOTHING;
    const request = this.#request;
    try {
      if (!this.#parts.quoin.decodeRequest({ ...entry, index: 0, term: 0 }, request)) return NOTHING;
    } catch (error) {
      if (error instanceof MalformedError) return NOTHING;
      throw error;
    }
    const { kind, requestId, buf, requestStart, requestEnd, hasCredentials, authRevision } = request;
    const isUnchecked = (hasCredentials || this.#parts.auth.enabled) && CHECKED_BEFORE.has(kind);
    if (COMES_AGAIN.has(kind) || isUnchecked) return NOTHING;
    const username = copyOf(buf, request.usernameStart, request.usernameEnd);
    const credentials = hasCredentials ? { username, authRevision } : undefined;
    const data = etcd.encodeRequest(kind, requestId, credentials, buf, requestStart, requestEnd);
    return { kind: EntryKind.NORMAL, data };
  }
}
