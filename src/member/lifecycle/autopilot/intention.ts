/**
 * The desired members. A list or a size counts only once it has held for a while, because files are written in steps and rolled
 * back. A cluster with a cluster file has no such list, and desires the members that it has (docs/decisions/0026-one-secret.md).
 */
import type { Clock } from '../../../base/platform/index.ts';
import { includesUrl } from '../../../base/stdx/index.ts';
import { isRunning, type PeerResponses, type RunningResponse, responseOf } from '../start/peer-poller.ts';
import { nameOf } from './evidence.ts';
import { HOLD_ELECTIONS } from './limits.ts';
import { type AutopilotSettings, hasUrlIn, type MemberList, urlsOf } from './settings.ts';

/** What the settings say at one time. */
interface Statement {
  readonly candidates: MemberList;
  readonly wanted: MemberList;
}

export class Intention {
  readonly settings: AutopilotSettings;
  readonly #clock: Pick<Clock, 'now'>;
  #held: Statement;
  #stated: Statement;
  #statedAt: number;

  constructor(settings: AutopilotSettings, clock: Pick<Clock, 'now'>) {
    this.settings = settings;
    this.#clock = clock;
    this.#held = this.#read(settings.candidates);
    this.#stated = this.#held;
    this.#statedAt = clock.now();
  }

  get hasList(): boolean {
    return this.settings.knownUrls === undefined;
  }

  /** What the settings say at the start of the process counts at once here, so that a new member need not wait. */
  get wanted(): MemberList {
    if (this.isSteady) this.#held = this.#stated;
    return this.#held.wanted;
  }

  /** The possible members, of which {@link wanted} are the first. */
  get candidates(): MemberList {
    return this.#held.candidates;
  }

  /** True if the list has changed while this process runs. */
  get isReloaded(): boolean {
    return this.#held.candidates !== this.settings.candidates;
  }

  /** True if this process has seen the same size and list for long enough to remove a member. */
  get isSteady(): boolean {
    const holdMs = HOLD_ELECTIONS * this.settings.electionMs;
    const now = this.#clock.now();
    const [last, stated] = [this.#stated, this.#read(this.#held.candidates)];
    if (stated.candidates !== last.candidates || stated.wanted.size !== last.wanted.size)
      [this.#stated, this.#statedAt] = [stated, now];
    return now - this.#statedAt >= holdMs;
  }

  /** True if the list is steady, and is still this one. Another may have become steady since the caller read it. */
  confirms(wanted: MemberList): boolean {
    return this.isSteady && wanted === this.wanted;
  }

  /** True if the member may join again when it has lost its ID, provided that the cluster {@link isDesiredBy desires} it. */
  get wantsRejoining(): boolean {
    const { wanted } = this;
    return !this.hasList || (wanted.has(this.settings.name) && wanted.size > 1);
  }

  /** Returns the peer URLs at which to look for the cluster. `dialers` are those of the peers that have asked for a stream. */
  urlsToAsk(dialers: Iterable<string>): string[] {
    const { knownUrls } = this.settings;
    return [...urlsOf(this.wanted), ...(knownUrls === undefined ? [] : [...knownUrls, ...dialers])];
  }

  /** Without a list, whoever responds is expected to, and only the token tells this cluster from another. */
  expectedAmong(responses: PeerResponses): MemberList {
    if (this.hasList) return this.wanted;
    const expected = new Map<string, string[]>();
    for (const response of [...responses.values()].filter(isRunning)) {
      const name = nameOf(response) ?? '';
      expected.set(name, [...(expected.get(name) ?? []), response.cluster.peerUrl]);
    }
    return expected;
  }

  /** A host that was retired while it was dead still has itself in its own list, so the cluster's word counts. */
  isDesiredBy({ cluster }: RunningResponse, responses: PeerResponses): boolean {
    const { peerUrls } = this.settings;
    if (!this.hasList) return cluster.members.some((member) => hasUrlIn(member, peerUrls));
    const lists = cluster.members
      .filter(({ isLearner }) => !isLearner)
      .map((voter) => responseOf(responses, cluster.clusterId, voter)?.report?.wanted)
      .filter((list) => list !== undefined);
    return lists.length === 0 || lists.some((list) => peerUrls.some((url) => includesUrl(list, url)));
  }

  /** An invalid file states the list that is in force, so that one which it has interrupted never counts. */
  #read(inForce: MemberList): Statement {
    const candidates = this.settings.reload?.() ?? inForce;
    return { candidates, wanted: new Map([...candidates].slice(0, this.settings.size?.())) };
  }
}
