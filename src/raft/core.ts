/** The state of a raft node, which the handlers read and change, and how it sends. It decides nothing by itself. */
import { assert } from '../base/stdx/index.ts';
import { restoreConfiguration } from './confchange/restore.ts';
import type { RaftConfig } from './config.ts';
import { assertRaftConfig } from './config.ts';
import type { HardState, NodeId } from './entry.ts';
import { NOBODY } from './entry.ts';
import { RaftLog } from './log/log.ts';
import type { LogStorage } from './log/storage.ts';
import type { Message } from './message.ts';
import { Tracker } from './progress/tracker.ts';
import { ReadQueue } from './reads/read-queue.ts';
import type { TraceEvent } from './trace.ts';
import type { Role } from './update.ts';

export class RaftCore {
  readonly id: NodeId;
  readonly config: RaftConfig;
  readonly trace: ((event: TraceEvent) => void) | null;
  readonly log: RaftLog;
  readonly tracker: Tracker;
  readonly reads = new ReadQueue();

  term: number;
  /** This node's vote in `term`. */
  vote: NodeId;
  role: Role = 'follower';
  /** The leader of `term`, as far as known; change it with `setLeader` only. */
  leader: NodeId = NOBODY;

  /** Follower: ticks since the leader was heard or a vote given. Leader: since the last quorum check. */
  electionElapsed = 0;
  /** Leader: ticks since the last heartbeats. */
  heartbeatElapsed = 0;
  /** Chosen again at each change of role or term, so that split votes do not repeat (thesis 3.4). */
  randomizedElectionTicks = 0;

  /** Leader: the node to which the leadership is being handed over. */
  transferee: NodeId = NOBODY;
  /** Leader: a TimeoutNow was sent in this term, so another node may be elected within the lease. */
  leaseVoided = false;
  /**
   * Leader: no conf change is appended until this index is applied. It is an upper bound, because a new
   * leader does not scan its log.
   */
  pendingConfIndex = 0;
  /** Leader: payload appended and not yet applied. */
  uncommittedBytes = 0;
  /** Leader: the followers to which its owner lets it announce its durable index. */
  announcesTo: readonly NodeId[] = [];
  /** Follower: the leader of `term` has its log on disk up to here. */
  announced = 0;

  /** To be sent at once. */
  messages: Message[] = [];
  /** To be sent when everything that is unstable now is durable. */
  messagesAfterAppend: Message[] = [];

  constructor(config: RaftConfig, storage: LogStorage) {
    assertRaftConfig(config);
    this.id = config.id;
    this.config = config;
    this.trace = config.trace;
    const { hardState, confState } = storage.initialState();
    this.term = hardState.term;
    this.vote = hardState.vote;
    this.log = new RaftLog(storage, config.applyingBytesMax);
    this.#loadPointers(hardState, config.applied);
    this.tracker = new Tracker(
      confState,
      config.inflightMessagesMax,
      config.inflightBytesMax,
      config.inflightMessagesMaxOf,
    );
    const configuration = restoreConfiguration(confState);
    this.tracker.switchTo(configuration.confState, configuration.nodes, this.log.lastIndex());
  }

  #loadPointers(hardState: HardState, applied: number): void {
    const log = this.log;
    assert(hardState.commit <= log.lastIndex(), 'the stored commit index lies within the stored log');
    assert(applied <= log.lastIndex(), 'what was applied is in the stored log');
    // Right after a snapshot was installed the hard state may still lag behind it. And what is applied is committed, even
    // if the hard state that said so was not synced.
    log.committed = Math.max(log.committed, hardState.commit, applied);
    if (applied > log.applied) log.appliedTo(applied);
  }

  get hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.committed };
  }

  get isLeader(): boolean {
    return this.role === 'leader';
  }

  /** Sends a message that does not depend on unstable state. */
  send(message: Message): void {
    assert(message.to !== NOBODY, 'a message has a receiver');
    this.messages.push(message);
  }

  /**
   * Sends a message once the term, vote and log that it depends on are durable (thesis 3.8). This includes
   * vote requests.
   */
  sendAfterAppend(message: Message): void {
    assert(message.to !== NOBODY, 'a message has a receiver');
    this.messagesAfterAppend.push(message);
  }

  /** True if this node may become leader: a voter of either half, with no snapshot waiting to be installed. */
  get promotable(): boolean {
    const progress = this.tracker.get(this.id);
    return progress !== null && !progress.learner && this.log.unstable.snapshot === null;
  }

  /**
   * A leader knows what is committed only after it has committed an entry of its own term (thesis 6.4, step
   * 1).
   */
  get committedInTerm(): boolean {
    return this.log.term(this.log.committed) === this.term;
  }
}
