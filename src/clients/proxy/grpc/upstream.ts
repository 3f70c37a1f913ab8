/** The members behind a proxy: picks one for a call, limits its time, and decides which failures to retry. */

import type { Clock, LogSink } from '../../../base/platform/index.ts';
import { Status } from '../../../base/stdx/index.ts';
import { type Engine, isMemberUnfit, type Link, nextStep, reasonOf } from '../../client/index.ts';
import { RETRY_MS_MAX, RETRY_MS_MIN, WAIT_MS } from './limits.ts';

/** How a call ended. */
export interface Outcome {
  readonly code: number;
  readonly message: string;
  /** True if the member certainly has not begun the call. */
  readonly untouched: boolean;
}

export type GiveUp = () => void;

const NOTHING: GiveUp = () => {};
const NOBODY: ReadonlySet<Link> = new Set();

export class Upstream {
  readonly #engine: Engine;
  readonly #log: LogSink;

  constructor(engine: Engine, log: LogSink) {
    this.#engine = engine;
    this.#log = log;
  }

  get clock(): Clock {
    return this.#engine.ports.clock;
  }

  get isClosed(): boolean {
    return this.#engine.isClosed;
  }

  get memberCount(): number {
    return this.#engine.links.all.length;
  }

  /**
   * Calls `next` with a connected member, immediately if possible, or with undefined after {@link
   * WAIT_MS}. Members not in `tried` are preferred. The returned function cancels the wait.
   */
  reach(next: (link: Link | undefined) => void, tried: ReadonlySet<Link> = NOBODY): GiveUp {
    const { links } = this.#engine;
    const found = this.#pick(tried);
    if (found !== undefined || this.isClosed) {
      next(found);
      return NOTHING;
    }
    const look = (): boolean => {
      const link = this.#pick(tried);
      if (link === undefined && !this.isClosed) return false;
      timer.cancel();
      next(link);
      return true;
    };
    const timer = this.clock.setTimer(WAIT_MS, () => {
      links.stopWaiting(look);
      this.#log.log('warn', 'no member can be reached', { error: links.problems });
      next(undefined);
    });
    links.wait(look);
    return () => {
      timer.cancel();
      links.stopWaiting(look);
    };
  }

  #pick(tried: ReadonlySet<Link>): Link | undefined {
    const { links } = this.#engine;
    for (let i = 0; i < tried.size; i++) {
      const link = links.pick();
      if (link !== undefined && !tried.has(link)) return link;
    }
    return links.pick();
  }

  /** The outcome of a call for which no member was found. */
  get unreachable(): Outcome {
    const { code, message } = this.isClosed ? this.#engine.closedError() : this.#engine.unreachableError();
    return { code, message, untouched: true };
  }

  /** True if a call with this outcome may be retried, preferably on another member. */
  mayRetry(outcome: Outcome, isRepeatable: boolean, link: Link | undefined): boolean {
    const reason = reasonOf(outcome.code, outcome.message);
    if (link !== undefined && isMemberUnfit(reason)) this.#engine.links.rest(link);
    if (this.isClosed || outcome.code === Status.OK) return false;
    // The member will stay a learner for a while, and there is no other.
    if (reason === 'NOT_FOR_LEARNER' && this.memberCount === 1) return false;
    const isRetried = nextStep({ ...outcome, reason }, isRepeatable, false) === 'retry';
    const fields = { endpoint: link?.endpoint.name, code: outcome.code, error: outcome.message };
    this.#log.log('debug', isRetried ? 'asking again' : 'a member has refused', fields);
    return isRetried;
  }

  /** The pause before the attempt after so many failures. */
  pauseMs(failures: number): number {
    const pauseMs = Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** (failures - 1));
    return pauseMs * (0.5 + this.#engine.ports.random.float());
  }
}
