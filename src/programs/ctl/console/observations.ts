/** What `quoinctl console` shows of a cluster. The figures come from the inspection service, or else from `/metrics`. */
import type { Observation } from '../../../admin/console/index.ts';
import { type MemberFacts, Metrics, reportedFacts, respondingAt } from '../../../admin/doctor/index.ts';
import type { MemberView } from '../../../rpc/wire/index.ts';
import { Observer } from '../observe/observer.ts';
import { BRIEF_WAIT_MS, DENIED_RETRY_MS, Polled } from '../observe/polled.ts';
import type { Probe } from '../observe/probe.ts';

const ACTIVE_PEERS = 'etcd_network_active_peers';
const METRICS_MS = 1900;
const AUTH_STATUS_MS = 30_000;
const ELECTION_MS_DEFAULT = 1000;

/** What the tool's own credentials allow it to do. */
export type Standing = Pick<Observation, 'lacksRoot' | 'rejection'>;

export class Observations {
  readonly #probe: Probe;
  readonly #observer: Observer;
  readonly #metrics = new Map<bigint, Polled<readonly [latest: Metrics, earlier: Metrics | undefined]>>();
  readonly #auth = new Polled<boolean>();
  readonly #standing = new Polled<Standing>();
  readonly #checkLogin: () => Promise<Standing>;
  readonly #reached = new Set<bigint>();

  constructor(probe: Probe, given: readonly string[], checkLogin: () => Promise<Standing>) {
    this.#checkLogin = checkLogin;
    this.#probe = probe;
    this.#observer = new Observer(probe, given, { readsViews: true, isLive: true });
  }

  async next(): Promise<Observation> {
    const { facts, views } = await this.#observer.observe();
    const statuses = [...facts.endpoints, ...facts.members].flatMap(({ status }) => status ?? []);
    if (statuses.some(({ leader }) => leader !== 0n)) await this.#refreshLogin();
    const committed = Math.max(0, ...statuses.map(({ raftIndex }) => raftIndex));
    const found = await Promise.all(
      facts.members.map((member) => this.#withFigures(member, committed, views)),
    );
    const members = found.map((member) => this.#withPeersView(member, found));
    return {
      facts: { ...facts, members, isAuthEnabled: this.#auth.value },
      ...(this.#auth.value !== false && this.#standing.value),
      electionMs: views?.find(({ report }) => report)?.report?.electionMs ?? ELECTION_MS_DEFAULT,
    };
  }

  async #refreshLogin(): Promise<void> {
    // etcd writes this request to its log.
    await this.#auth.refresh(() => this.#probe.isAuthEnabled(), BRIEF_WAIT_MS, AUTH_STATUS_MS);
    // Some servers tell only root whether authentication is enabled.
    if (this.#auth.value === false) return;
    const periodMs = this.#standing.value?.rejection ? DENIED_RETRY_MS : AUTH_STATUS_MS;
    await this.#standing.refresh(this.#checkLogin, BRIEF_WAIT_MS, periodMs);
  }

  async #withFigures(
    member: MemberFacts,
    committed: number,
    views: readonly MemberView[] | undefined,
  ): Promise<MemberFacts> {
    const { id, status } = member;
    const view = views?.find((each) => each.member?.id === id);
    // A view may be older than the failure of the member.
    const report = status !== undefined || view?.report?.serving === false ? view?.report : undefined;
    const polled = this.#metrics.getOrInsertComputed(id, () => new Polled());
    const scrape = async () => {
      const latest = await this.#probe.metrics(respondingAt(member));
      return latest && ([latest, polled.value?.[0]] as const);
    };
    const scraped =
      status && report === undefined ? await polled.refresh(scrape, BRIEF_WAIT_MS, METRICS_MS) : undefined;
    const [metrics, earlierMetrics] = report ? [new Metrics(report.metrics)] : (scraped ?? []);
    return {
      ...member,
      ...reportedFacts(report, status === undefined ? view?.condition : undefined),
      metrics,
      earlierMetrics,
      lag: status && Math.max(0, committed - status.raftAppliedIndex),
    };
  }

  /**
   * The peers' metrics are a moment old, and would show a member that has just died as connected. So they count only
   * for a member that was never within reach, as when a tunnel leads to one member alone.
   */
  #withPeersView(member: MemberFacts, all: readonly MemberFacts[]): MemberFacts {
    const { id, status, endpoints, metrics } = member;
    if (status !== undefined) this.#reached.add(id);
    const isConnected =
      !this.#reached.has(id) &&
      endpoints.every(({ state }) => state === 'closed' || state === 'answers') &&
      all.some((peer) => peer.metrics?.sum(ACTIVE_PEERS, { Remote: id.toString(16) }));
    return {
      ...(isConnected && { seenByPeer: 'running' }),
      ...member,
      metrics: metrics?.without(ACTIVE_PEERS),
    };
  }
}
