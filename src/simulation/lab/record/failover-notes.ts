/** Explains failover in the event list. Raft's trace cannot, because the member decides these things outside Raft. */
import type { RaftCore, RaftEvent, TraceEvent } from '../../../raft/index.ts';
import type { NodeWrapper } from '../../sim/index.ts';
import type { FailoverEvent, LabTraceEvent } from '../view/failover-event.ts';

/** The event of the `campaign` action, which stands for a timer that runs out. It is recognised by its identity. */
export const FORCED_CAMPAIGN: RaftEvent = { kind: 'campaign' };

/** Follows one process. */
export class FailoverNotes implements NodeWrapper {
  readonly #core: RaftCore;
  readonly #note: (event: FailoverEvent) => void;
  /** What has happened since the leader was last heard from. */
  #wasRefused = false;
  #hasTold = false;
  #isStartingEarly = false;
  /** True if the latest election began early. */
  #isEarly = false;
  #timeoutTicks = 0;

  constructor(core: RaftCore, note: (event: FailoverEvent) => void) {
    this.#core = core;
    this.#note = note;
  }

  before(event: RaftEvent): RaftEvent {
    const core = this.#core;
    this.#timeoutTicks = core.randomizedElectionTicks;
    // A sole voter also campaigns without its timer, when it starts.
    this.#isStartingEarly =
      event.kind === 'campaign' && event !== FORCED_CAMPAIGN && core.tracker.voterIds().length > 1;
    if (event.kind !== 'receive') return event;
    const { message } = event;
    if ((message.kind === 'append' || message.kind === 'heartbeat') && message.term >= core.term)
      this.#wasRefused = this.#hasTold = false;
    return event;
  }

  after({ kind }: RaftEvent): void {
    const { id, term, randomizedElectionTicks } = this.#core;
    if (kind === 'postpone-election' && randomizedElectionTicks !== this.#timeoutTicks)
      this.#note({ kind: 'election-postponed', id, term });
  }

  /** The leader has refused a connection. */
  noteRefused(): void {
    this.#wasRefused = true;
  }

  /** The member repeats its notice at every tick, but only the first one is told. */
  noteLeaderLost(): void {
    if (this.#hasTold) return;
    this.#hasTold = true;
    const { id, term } = this.#core;
    this.#note({
      kind: 'leader-lost',
      id,
      term,
      reason: this.#wasRefused ? 'leader-refuses' : 'leader-silent',
    });
  }

  /** Raft gives every campaign the same reason, which the Lab reads as a timer that ran out. */
  explain(event: TraceEvent): LabTraceEvent {
    const { id, term } = event;
    if (event.kind === 'election-started') {
      this.#isEarly = this.#isStartingEarly;
      return this.#isEarly ? { kind: 'election-started-early', id, term } : event;
    }
    if (this.#isEarly && event.kind === 'role-changed' && event.reason === 'campaign')
      return { ...event, reason: 'majority-lost-leader' };
    return event;
  }
}
