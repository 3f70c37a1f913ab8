/**
 * Chooses the followers to which a leader of three voters announces its durable index (docs/decisions/0029-one-round-trip.md).
 * A read must wait until such a follower responds, or until the other one has the entry. The choice keeps that wait short,
 * and safety does not depend on it. Nothing is announced while a change of permissions or alarms waits.
 */
import type { Clock } from '../../base/platform/index.ts';
import {
  EntryKind,
  type HeartbeatMessage,
  type HeartbeatResponseMessage,
  type NodeId,
  type ProposedEntry,
  type ProposeMessage,
  type RaftNode,
} from '../../raft/index.ts';
import { ReplicatedRequestView, RequestKind } from '../../rpc/wire/index.ts';
import type { StateMachine } from '../../store/state-machine/index.ts';
import type { EntryFormat } from './protocol.ts';

/** The round trip is the shortest of this many, because a busy member delays some responses. */
const SAMPLES = 4;
/** Within a site, round trips differ by this much for no lasting reason. */
const NOISE_MS = 2;

/**
 * The requests that a follower may complete early. A member checks permissions and alarms against its own state, so a client's
 * next request would fail at the others if a change of those took effect there a round trip later.
 */
const EARLY_KINDS: ReadonlySet<RequestKind> = new Set([
  RequestKind.PUT,
  RequestKind.DELETE_RANGE,
  RequestKind.TXN,
  RequestKind.COMPACTION,
  RequestKind.LEASE_GRANT,
  RequestKind.LEASE_REVOKE,
  RequestKind.AUTHENTICATE,
]);

export interface FollowerPaceParts {
  readonly node: Pick<RaftNode, 'id' | 'role' | 'term' | 'lastIndex' | 'matchOf' | 'step'>;
  readonly machine: Pick<StateMachine, 'confState' | 'appliedIndex' | 'protocol'>;
  readonly entries: Pick<EntryFormat, 'decodeRequest'>;
  readonly clock: Clock;
}

class Follower {
  readonly samples: number[] = [];
  /** The round of heartbeats that was timed last, and when it began. That is undefined once the follower has responded. */
  round = 0;
  sentAt: number | undefined;
  /** The entry whose acknowledgement is awaited, and since when. */
  dueIndex = 0;
  dueSince = Number.NEGATIVE_INFINITY;
  lags = true;

  get roundTripMs(): number {
    return Math.min(...this.samples);
  }
}

export class FollowerPace {
  readonly #heartbeatMs: number;
  readonly #parts: FollowerPaceParts;
  readonly #followers = new Map<NodeId, Follower>();
  #term = 0;
  #allowed: readonly NodeId[] = [];
  /** Nothing is announced until this entry is applied. */
  #pausedUntil = 0;
  readonly #request = new ReplicatedRequestView();

  constructor({ heartbeatMs }: { readonly heartbeatMs: number }, parts: FollowerPaceParts) {
    this.#heartbeatMs = heartbeatMs;
    this.#parts = parts;
  }

  noteHeartbeat({ to, term, readRound }: HeartbeatMessage): void {
    const follower = term === this.#term ? this.#followers.get(to) : undefined;
    if (follower === undefined || follower.sentAt !== undefined || readRound <= follower.round) return;
    follower.round = readRound;
    follower.sentAt = this.#parts.clock.now();
  }

  noteResponse({ from, term, readRound }: HeartbeatResponseMessage): void {
    const follower = term === this.#term ? this.#followers.get(from) : undefined;
    if (follower?.sentAt === undefined || readRound < follower.round) return;
    // A response to a later round shows only that the timed one was lost.
    if (readRound === follower.round) follower.samples.push(this.#parts.clock.now() - follower.sentAt);
    if (follower.samples.length > SAMPLES) follower.samples.shift();
    follower.sentAt = undefined;
  }

  /** Raft has just taken a follower's proposal. */
  noteForwarded({ entries }: ProposeMessage): void {
    const { node, machine } = this.#parts;
    const isKnownFormat = machine.protocol.usesEtcdFormat;
    if (node.role !== 'leader' || (isKnownFormat && entries.every(this.#mayCompleteEarly))) return;
    this.#noteTerm();
    this.#pausedUntil = node.lastIndex;
    this.#allow([]);
  }

  readonly #mayCompleteEarly = ({ kind, data }: ProposedEntry): boolean => {
    if (kind !== EntryKind.NORMAL || data.length === 0) return false;
    // The index selects the format, and the log has left the old one.
    const entry = { kind, data, index: Number.MAX_SAFE_INTEGER, term: 0 };
    return this.#parts.entries.decodeRequest(entry, this.#request) && EARLY_KINDS.has(this.#request.kind);
  };

  tick(now: number): void {
    const { node, machine } = this.#parts;
    if (node.role !== 'leader') return;
    this.#noteTerm();
    const others = machine.confState.voters.filter((id) => id !== node.id);
    const followers = others.length === 2 ? this.#choose(others, now) : [];
    this.#allow(machine.appliedIndex < this.#pausedUntil ? [] : followers);
  }

  #noteTerm(): void {
    if (this.#parts.node.term === this.#term) return;
    this.#term = this.#parts.node.term;
    this.#followers.clear();
    this.#allowed = [];
    this.#pausedUntil = 0;
  }

  #allow(followers: readonly NodeId[]): void {
    if (followers.length === this.#allowed.length && followers.every((id) => this.#allowed.includes(id)))
      return;
    this.#allowed = followers;
    this.#parts.node.step({ kind: 'allow-announcements', followers });
  }

  /** A follower that is much farther away than the other would gain little, because the other's acknowledgement comes soon. */
  #choose(ids: readonly NodeId[], now: number): NodeId[] {
    const followers = ids.map((id) => this.#review(id, now));
    if (followers.some(({ lags }) => lags)) return [];
    const nearestMs = Math.min(...followers.map(({ roundTripMs }) => roundTripMs));
    return ids.filter((_, i) => followers[i]!.roundTripMs <= 2 * nearestMs + NOISE_MS);
  }

  /** A follower lags from when an acknowledgement is overdue until it gives one in time. */
  #review(id: NodeId, now: number): Follower {
    const { node } = this.#parts;
    const follower = this.#followers.getOrInsertComputed(id, () => new Follower());
    const hasAcknowledged = node.matchOf(id) >= follower.dueIndex;
    // An acknowledgement is noticed up to one interval after it has come.
    const allowedMs = follower.roundTripMs + (hasAcknowledged ? 2 : 1) * this.#heartbeatMs;
    const isOverdue = follower.samples.length === 0 || now - follower.dueSince > allowedMs;
    if (isOverdue || hasAcknowledged) follower.lags = isOverdue;
    if (hasAcknowledged) {
      follower.dueIndex = node.lastIndex;
      follower.dueSince = now;
    }
    return follower;
  }
}
