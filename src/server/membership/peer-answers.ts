/** Answers to questions of etcd's members. */
import type { Clock } from '../../platform/index.js';
import type { StateMachine } from '../../state-machine/index.js';
import { Reason, type Refusal, type StateHash } from '../../wire/index.js';
import { COMPARISON_PAUSE_MS, COMPARISON_RECORDS } from '../limits.js';
import type { MemberAnswers, PromotionOutcome } from '../peer-network.js';
import { workAtStretch } from '../upkeep/stretch.js';
import type { Reconfiguration } from './reconfiguration.js';

export interface PeerAnswersParts {
  readonly clock: Clock;
  readonly machine: StateMachine;
  readonly reconfiguration: Reconfiguration;
  isStopped(): boolean;
}

export class PeerAnswers implements MemberAnswers {
  readonly #parts: PeerAnswersParts;

  constructor(parts: PeerAnswersParts) {
    this.#parts = parts;
  }

  promoteForPeer(learner: bigint, done: (outcome: PromotionOutcome | undefined) => void): void {
    this.#parts.reconfiguration.promoteForPeer(learner, done);
  }

  /** Hashes in slices, between other work. */
  hashKvForPeer(revision: number, done: (hash: StateHash | Refusal) => void): void {
    const { clock, machine, isStopped } = this.#parts;
    const run = machine.store.hashKv(revision);
    const work = (): void => {
      if (isStopped()) return done(Reason.STOPPED);
      if (workAtStretch(clock, COMPARISON_RECORDS, (records) => !run.step(records)))
        return void clock.setTimer(COMPARISON_PAUSE_MS, work);
      if (run.status === 'ok') {
        const { hashRevision, compactRevision, hash } = run;
        done({ revision: hashRevision, compactRevision, hash });
      } else {
        done(run.status === 'compacted' ? Reason.COMPACTED : Reason.FUTURE_REVISION);
      }
    };
    work();
  }
}
