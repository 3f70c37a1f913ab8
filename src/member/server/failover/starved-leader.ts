/**
 * A leader that is starved of CPU time hands over, but only to a follower that has just shown that it can get much more.
 * Comparing delays would not do: under equal limits the leader is always the slowest member, because it has the most work.
 */
import type { Clock, LogSink, Processor } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import { NOBODY, type NodeId, type RaftNode } from '../../../raft/index.ts';
import type { Handovers } from '../handover/handovers.ts';
import type { PeerNetwork } from '../peer-network.ts';
import type { CpuRequestNotice, CpuResponseNotice } from './failover-network.ts';
import {
  PROBE_MS,
  SEARCH_PAUSE_MS_MAX,
  SEARCH_PAUSE_MS_MIN,
  STARVED_WINDOWS,
  SUCCESSOR_CPU_FACTOR,
  SUCCESSOR_CPU_SHARE_MIN,
} from './limits.ts';
import { type Starvation, StarvationMeter } from './starvation-meter.ts';

export interface StarvedLeaderParts {
  readonly node: RaftNode;
  readonly clock: Clock;
  readonly processor: Processor;
  readonly sink: LogSink;
  readonly network: Pick<PeerNetwork, 'failover'>;
  readonly handovers: Pick<Handovers, 'isChosen' | 'successor' | 'begin'>;
  /** Runs the work and then carries out Raft's updates, unless the member has stopped. */
  advance(work: () => void): void;
}

/** A leader's search for a successor in one term. */
interface Search {
  readonly term: number;
  /** The followers that were asked since the last pause. */
  readonly asked: Set<NodeId>;
  pauseMs: number;
  pausedUntil: number;
  /** The open request, and the starved window after which it was sent. */
  request: { readonly to: NodeId; readonly windows: number; cpuShare: number | undefined } | undefined;
}

export class StarvedLeader {
  readonly #parts: StarvedLeaderParts;
  readonly #meter: StarvationMeter;
  #search: Search | undefined;
  #isMeasuring = false;

  constructor(parts: StarvedLeaderParts) {
    this.#parts = parts;
    this.#meter = new StarvationMeter(parts.clock, parts.processor, (starvation) =>
      parts.advance(() => this.#noteStarved(starvation)),
    );
  }

  tick(lateMs: number): void {
    this.#meter.noteTick(lateMs);
  }

  stop(): void {
    this.#meter.stop();
  }

  get wasStarvedRecently(): boolean {
    return this.#meter.wasStarvedRecently;
  }

  respond({ from, term }: CpuRequestNotice): void {
    const { node, processor, network, advance } = this.#parts;
    if (from !== node.leader || this.#isMeasuring) return;
    const send = (share: number): void => {
      const percent = this.#meter.wasStarvedRecently ? 0 : Math.floor(100 * share);
      network.failover?.notify({ kind: 'cpu-response', from: node.id, to: from, term, percent });
    };
    if (this.#meter.wasStarvedRecently) return send(0);
    this.#isMeasuring = true;
    processor.measureShare(PROBE_MS, (share) => {
      this.#isMeasuring = false;
      advance(() => send(share));
    });
  }

  noteResponse({ from, term, percent }: CpuResponseNotice): void {
    const request = this.#search?.term === term ? this.#search.request : undefined;
    if (request?.to === from) request.cpuShare = percent / 100;
  }

  #noteStarved(starvation: Starvation): void {
    const { role, term } = this.#parts.node;
    if (role !== 'leader') return;
    if (this.#search?.term !== term)
      this.#search = {
        term,
        asked: new Set(),
        pauseMs: SEARCH_PAUSE_MS_MIN,
        pausedUntil: 0,
        request: undefined,
      };
    const search = this.#search;
    if (starvation.windows < STARVED_WINDOWS) search.request = undefined;
    else if (!this.#parts.handovers.isChosen && !this.#conclude(search, starvation))
      this.#ask(search, starvation);
  }

  /** Judges the response only now, so that this member was starved while the follower measured. Returns false if it was of no use. */
  #conclude(search: Search, { windows, cpuShare }: Starvation): boolean {
    const { node, sink, handovers } = this.#parts;
    const { request } = search;
    if (request === undefined) return false;
    assert(windows > request.windows, 'a response is judged within the same run of starved windows');
    if (request.cpuShare === undefined && windows === request.windows + 1) return true;
    search.request = undefined;
    const offered = request.cpuShare ?? 0;
    if (offered < Math.max(SUCCESSOR_CPU_SHARE_MIN, SUCCESSOR_CPU_FACTOR * cpuShare)) return false;
    sink.log('warn', 'this leader is starved of CPU time; transferring the leadership', {
      'local-member-id': node.id,
      'transferee-member-id': request.to,
      'local-cpu-percent': Math.round(100 * cpuShare),
      'transferee-cpu-percent': Math.round(100 * offered),
    });
    handovers.begin('starvation', request.to);
    return true;
  }

  /** Asks one follower at a time, so that a majority keeps its CPU time. One that is behind would hold up the transfer. */
  #ask(search: Search, { windows }: Starvation): void {
    const { node, clock, network, handovers } = this.#parts;
    assert(search.request === undefined, 'one follower is asked at a time');
    assert(node.role === 'leader' && node.term === search.term, 'a search belongs to the leader of its term');
    if (clock.now() < search.pausedUntil) return;
    const to = handovers.successor(
      'starvation',
      ({ id, state }) =>
        state === 'replicate' && !search.asked.has(id) && network.failover?.routeTo(id) === 'bound',
    );
    if (to === NOBODY) {
      search.asked.clear();
      search.pausedUntil = clock.now() + search.pauseMs;
      search.pauseMs = Math.min(2 * search.pauseMs, SEARCH_PAUSE_MS_MAX);
      return;
    }
    search.asked.add(to);
    search.request = { to, windows, cpuShare: undefined };
    network.failover?.notify({ kind: 'cpu-request', from: node.id, to, term: search.term });
  }
}
