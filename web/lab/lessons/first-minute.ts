/**
 * A newcomer's first view: a cluster that has its leader and is beating, and one thing to do to it. The page's text
 * follows from the run.
 */
import { type Accessor, createSignal, flush, type Setter } from 'solid-js';
import {
  type LabAction,
  type LabScript,
  type LabView,
  labScript,
} from '../../../src/simulation/lab/index.ts';
import type { Session } from '../session/session.ts';
import { candidateOf, leaderOf } from './observe.ts';

/**
 * `steady`: a leader is at work; `silent`: it was killed; `voting`: a member campaigns; `recovered`: another one leads.
 */
export type FirstMinutePhase = 'off' | 'steady' | 'silent' | 'voting' | 'recovered';

/** Raft as the paper has it, with a leader and a write behind it, so that there is something that could be lost. */
const SCRIPT: LabScript = {
  ...labScript(1, 5, { preVote: false, checkQuorum: false, messageMs: 40, messageJitterMs: 20, diskMs: 15 }),
  actions: [
    { atMs: 1100, action: { kind: 'campaign', member: 1 } },
    { atMs: 1650, action: { kind: 'put', via: 1, key: 'hello', value: 'world' } },
  ],
};
/** By then all members have stored the write, and the client has its answer. */
const READY_MS = 1950;

const SPEEDS: Readonly<Record<Exclude<FirstMinutePhase, 'off'>, number>> = {
  steady: 0.12,
  silent: 0.6,
  voting: 0.08,
  recovered: 0.12,
};

export class FirstMinute {
  readonly phase: Accessor<FirstMinutePhase>;
  readonly #setPhase: Setter<FirstMinutePhase>;
  readonly #session: Session;
  #killed = 0;

  constructor(session: Session) {
    this.#session = session;
    [this.phase, this.#setPhase] = createSignal<FirstMinutePhase>('off');
  }

  async start(): Promise<void> {
    this.#become('steady');
    await this.#session.load(SCRIPT, { untilMs: READY_MS });
    if (this.phase() !== 'steady') return;
    this.#session.setPauseWhen((view) => this.#follow(view));
    this.#session.play();
  }

  /** The one thing to do. */
  async killLeader(): Promise<void> {
    const leader = leaderOf(this.#session.view());
    if (leader !== undefined)
      await this.#session.act({ kind: 'crash', member: leader.id, losesUnsynced: false });
  }

  /** Returns true if the action is the one that the first minute asks for. Its captions then go on. */
  follows(action: LabAction | undefined): boolean {
    const isCrash = this.phase() === 'steady' && action?.kind === 'crash';
    if (!isCrash || action.member !== leaderOf(this.#session.view())?.id) return false;
    this.#killed = action.member;
    this.#become('silent');
    return true;
  }

  leave(): void {
    if (this.phase() === 'off') return;
    this.#session.setPauseWhen(null);
    this.#setPhase('off');
  }

  /** Looks on; it never stops the run. */
  #follow(view: LabView): boolean {
    const phase = this.phase();
    if (phase === 'silent' || phase === 'voting') {
      const leader = leaderOf(view);
      if (leader !== undefined && leader.id !== this.#killed) this.#become('recovered');
      else if (phase === 'silent' && candidateOf(view) !== undefined) this.#become('voting');
    }
    return false;
  }

  #become(phase: keyof typeof SPEEDS): void {
    this.#setPhase(phase);
    this.#session.setSpeed(SPEEDS[phase]);
    // The next event of the same frame reads both.
    flush();
  }
}
