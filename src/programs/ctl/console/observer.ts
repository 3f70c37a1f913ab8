/**
 * Observes a cluster from outside, for `quoinctl console`. Each member is asked for its status directly, so the picture
 * survives the loss of any of them. The figures come from the inspection service, or else from `/metrics`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Observation } from '../../../admin/console/index.ts';
import {
  addressKey,
  type EndpointFacts,
  type MemberFacts,
  Metrics,
  reportedFacts,
} from '../../../admin/doctor/index.ts';
import type { Member, MemberView } from '../../../rpc/wire/index.ts';
import type { Probe } from '../doctor/probe.ts';
import { isEtcdError } from '../failures.ts';

/** A status that takes longer is raced by a new connection, which fails at once if the member is gone. */
const STATUS_EXPECTED_MS = 150;
/** An observation waits this long for anything that failed the last time, or that it can do without. */
const BRIEF_WAIT_MS = 100;
const ACTIVE_PEERS = 'etcd_network_active_peers';
const METRICS_MS = 1900;
const AUTH_STATUS_MS = 30_000;
/** Each authentication request that fails costs a member a password check and a line in its log. */
const DENIED_RETRY_MS = 3000;
const ELECTION_MS_DEFAULT = 1000;

/** What the tool's own credentials allow it to do. */
export type Standing = Pick<Observation, 'lacksRoot' | 'rejection'>;

/** A fact that is read again and again, with at most one request in flight. */
class Polled<T> {
  value: T | undefined;
  #pending: Promise<void> | undefined;
  #beganAt = Number.NEGATIVE_INFINITY;

  /** Starts a reading unless one began within `periodMs`, and waits for it for at most `waitMs`. */
  async refresh(read: () => Promise<T | undefined>, waitMs?: number, periodMs = 0): Promise<T | undefined> {
    if (this.#pending === undefined && performance.now() - this.#beganAt >= periodMs) {
      this.#beganAt = performance.now();
      this.#pending = read()
        .then((value) => {
          this.value = value;
        })
        .finally(() => {
          this.#pending = undefined;
        });
    }
    await Promise.race([this.#pending, ...(waitMs === undefined ? [] : [sleep(waitMs)])]);
    return this.value;
  }
}

function polledIn<T>(map: Map<string, Polled<T>>, endpoint: string): Polled<T> {
  if (!map.has(endpoint)) map.set(endpoint, new Polled());
  return map.get(endpoint)!;
}

export class Observer {
  readonly #probe: Probe;
  readonly #given: readonly string[];
  readonly #looks = new Map<string, Polled<EndpointFacts>>();
  readonly #metrics = new Map<string, Polled<readonly [latest: Metrics, earlier: Metrics | undefined]>>();
  readonly #views = new Polled<readonly MemberView[]>();
  readonly #list = new Polled<readonly Member[]>();
  readonly #auth = new Polled<boolean>();
  readonly #standing = new Polled<Standing>();
  readonly #checkLogin: () => Promise<Standing>;
  readonly #reached = new Set<bigint>();
  /** The given endpoint at which each member has answered. */
  readonly #known = new Map<bigint, string>();

  constructor(probe: Probe, given: readonly string[], checkLogin: () => Promise<Standing>) {
    this.#checkLogin = checkLogin;
    this.#probe = probe;
    this.#given = given;
  }

  async observe(): Promise<Observation> {
    const [endpoints] = await Promise.all([
      Promise.all(this.#given.map((endpoint) => this.#look(endpoint))),
      Promise.all((this.#list.value ?? []).map((member) => this.#lookAside(member))),
    ]);
    for (const { endpoint, status } of endpoints)
      if (status?.header) this.#known.set(status.header.memberId, endpoint);
    const answering = [...this.#looks.values()].flatMap(({ value }) => (value?.status ? [value] : []));
    const best = answering.find(({ status }) => status!.leader !== 0n && !status!.isLearner) ?? answering[0];
    const isFirst = this.#list.value === undefined;
    const [listed = [], views] = await Promise.all([
      this.#list.refresh(() => this.#members(best), isFirst ? undefined : BRIEF_WAIT_MS),
      this.#views.refresh(
        async () => best && this.#probe.views(best.endpoint),
        isFirst ? undefined : BRIEF_WAIT_MS,
      ),
      // etcd writes this request to its log.
      best?.status?.leader &&
        this.#auth.refresh(() => this.#probe.isAuthEnabled(), BRIEF_WAIT_MS, AUTH_STATUS_MS),
    ]);
    // Some servers tell only root whether authentication is enabled.
    if (this.#auth.value !== false && best?.status?.leader) {
      const periodMs = this.#standing.value?.rejection ? DENIED_RETRY_MS : AUTH_STATUS_MS;
      await this.#standing.refresh(this.#checkLogin, BRIEF_WAIT_MS, periodMs);
    }
    if (isFirst) await Promise.all(listed.map((member) => this.#lookAside(member)));
    const committed = Math.max(0, ...answering.map(({ status }) => status!.raftIndex));
    const found = await Promise.all(listed.map((member) => this.#factsOf(member, committed, views)));
    const members = found.map((member) => this.#withPeersView(member, found));
    members.sort((a, b) => (a.name < b.name ? -1 : 1));
    const facts = {
      nowMs: Date.now(),
      endpoints,
      members,
      isAuthEnabled: this.#auth.value,
      ownCertificates: [],
    };
    return {
      facts,
      ...(this.#auth.value !== false && this.#standing.value),
      electionMs: views?.find(({ report }) => report)?.report?.electionMs ?? ELECTION_MS_DEFAULT,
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

  #endpointOf({ id, clientUrls }: Member): string | undefined {
    const advertised = clientUrls.map(addressKey);
    return (
      this.#known.get(id) ??
      this.#given.find((each) => advertised.includes(addressKey(each))) ??
      this.#probe.askable(clientUrls)[0]
    );
  }

  /** Looks at a member that is not among the given endpoints. */
  async #lookAside(member: Member): Promise<void> {
    const endpoint = this.#endpointOf(member);
    if (endpoint !== undefined && !this.#given.includes(endpoint)) await this.#look(endpoint);
  }

  async #look(endpoint: string): Promise<EndpointFacts> {
    const polled = polledIn(this.#looks, endpoint);
    const last = polled.value;
    const read = async (): Promise<EndpointFacts> => {
      const status =
        last?.status && (await Promise.race([this.#probe.status(endpoint), sleep(STATUS_EXPECTED_MS)]));
      if (!status) return this.#probe.look(endpoint);
      return { ...last!, status, condition: last!.condition && (await this.#probe.condition(endpoint)) };
    };
    const waitMs = last === undefined || last.status ? undefined : BRIEF_WAIT_MS;
    return (await polled.refresh(read, waitMs, last?.state === 'denied' ? DENIED_RETRY_MS : 0))!;
  }

  /** Keeps the last list while no member gives one. */
  async #members(from: EndpointFacts | undefined): Promise<readonly Member[] | undefined> {
    try {
      if (from !== undefined) return (await this.#probe.members(from.endpoint)).members;
    } catch (error) {
      if (!isEtcdError(error)) throw error;
    }
    return this.#views.value?.map(({ member }) => member!) ?? this.#list.value;
  }

  async #factsOf(
    member: Member,
    committed: number,
    views: readonly MemberView[] | undefined,
  ): Promise<MemberFacts> {
    const endpoint = this.#endpointOf(member);
    const look = endpoint === undefined ? undefined : this.#looks.get(endpoint)?.value;
    const status = look?.status?.header?.memberId === member.id ? look.status : undefined;
    const view = views?.find((each) => each.member?.id === member.id);
    // A view may be older than the failure of the member.
    const report = status !== undefined || view?.report?.serving === false ? view?.report : undefined;
    const polled = polledIn(this.#metrics, endpoint ?? '');
    const scrape = async () => {
      const latest = await this.#probe.metrics(endpoint!);
      return latest && ([latest, polled.value?.[0]] as const);
    };
    const scraped =
      status && report === undefined ? await polled.refresh(scrape, BRIEF_WAIT_MS, METRICS_MS) : undefined;
    const [metrics, earlierMetrics] = report ? [new Metrics(report.metrics)] : (scraped ?? []);
    return {
      ...{
        ...member,
        status,
        earlierMetrics,
        ...reportedFacts(report, status === undefined ? view?.condition : undefined),
      },
      metrics,
      endpoints: look === undefined ? [] : [look],
      lag: status && Math.max(0, committed - status.raftAppliedIndex),
      ...{ clockAheadMs: undefined, flags: undefined, hash: undefined },
    };
  }
}
