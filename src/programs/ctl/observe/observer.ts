/**
 * Finds the members of a cluster and their status, for `doctor`, `preflight`, `top` and the console. Each member is asked
 * directly, so the result survives the loss of any of them. What costs more, such as metrics and hashes, each tool adds.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  addressKey,
  type EndpointFacts,
  type Facts,
  isBalancer,
  type MemberFacts,
} from '../../../admin/doctor/index.ts';
import type { EtcdError } from '../../../clients/client/index.ts';
import type { Member, MemberView } from '../../../rpc/wire/index.ts';
import { isEtcdError } from '../failures.ts';
import { BRIEF_WAIT_MS, DENIED_RETRY_MS, Polled } from './polled.ts';
import type { Probe } from './probe.ts';

/** A status that takes longer is raced by a new connection, which fails at once if the member is gone. */
const STATUS_EXPECTED_MS = 150;

/** The facts that the observer leaves to the tools. */
export const UNREAD = {
  lag: undefined,
  clockAheadMs: undefined,
  metrics: undefined,
  flags: undefined,
  hash: undefined,
};

export interface ObserverOptions {
  /** Whether to try every URL that a member advertises. Otherwise one address for each member is enough. */
  readonly triesEveryUrl?: boolean;
  /** Whether to ask the inspection service for the members' reports. etcd logs that request as unknown. */
  readonly readsViews?: boolean;
  /** Whether to notice changes at once, at the price of more requests and of a list that may be a moment old. */
  readonly isLive?: boolean;
}

interface Listing {
  readonly members: readonly Member[];
  readonly views?: readonly MemberView[];
  /** Set if the members that respond have refused to give a list. */
  readonly refusal?: EtcdError | undefined;
}

export interface Survey extends Omit<Listing, 'members'> {
  readonly facts: Facts;
}

export class Observer {
  readonly #probe: Probe;
  readonly #given: readonly string[];
  readonly #options: ObserverOptions;
  readonly #looks = new Map<string, Polled<EndpointFacts>>();
  readonly #listing = new Polled<Listing>();
  /** The member that has last responded at each endpoint. */
  readonly #responders = new Map<string, bigint>();

  constructor(probe: Probe, given: readonly string[], options: ObserverOptions = {}) {
    this.#probe = probe;
    this.#given = given;
    this.#options = options;
  }

  async observe(): Promise<Survey> {
    const looks = new Map<string, Promise<EndpointFacts>>();
    const lookAt = (endpoints: readonly string[]) =>
      Promise.all(
        endpoints.map((endpoint) => looks.getOrInsertComputed(endpoint, () => this.#look(endpoint))),
      );
    const last = this.#listing.value;
    const seen = await lookAt([
      ...this.#given,
      ...(last?.members ?? []).flatMap((each) => this.#endpointsOf(each, last!.members)),
    ]);
    const waitMs = this.#options.isLive && last?.members.length ? BRIEF_WAIT_MS : undefined;
    const { members: listed, ...rest } = (await this.#listing.refresh(() => this.#list(seen), waitMs))!;
    const members = await Promise.all(
      listed.map(async (member): Promise<MemberFacts> => {
        const endpoints = await lookAt(this.#endpointsOf(member, listed));
        const status = endpoints.find(({ status }) => status?.header?.memberId === member.id)?.status;
        return { ...member, endpoints, status, ...UNREAD };
      }),
    );
    members.sort((a, b) => (a.name < b.name ? -1 : 1));
    const endpoints = await lookAt([...this.#given, ...this.#furtherBalancers(listed)]);
    const facts = { nowMs: Date.now(), endpoints, members, isAuthEnabled: undefined, ownCertificates: [] };
    return { facts, ...rest };
  }

  /**
   * An endpoint that was given can be reached from here, whatever the member advertises. But it may be a load balancer,
   * which leads to another member the next time, so the member's own addresses come first.
   */
  #endpointsOf({ id, clientUrls }: Member, listed: readonly Member[]): string[] {
    const advertised = clientUrls.map(addressKey);
    const isAdvertised = (endpoint: string): boolean => advertised.includes(addressKey(endpoint));
    const known = this.#given.filter(
      (endpoint) => this.#responders.get(endpoint) === id || isAdvertised(endpoint),
    );
    const asked = known.map(addressKey);
    const unasked = this.#probe.askable(clientUrls).filter((url) => !asked.includes(addressKey(url)));
    const isOwn = (endpoint: string): boolean => !isBalancer(listed, endpoint);
    const hasOwn = [...known, ...unasked].some(isOwn);
    const [given, others] = hasOwn ? [known.filter(isOwn), unasked.filter(isOwn)] : [known, unasked];
    if (!this.#options.triesEveryUrl) return given.length > 0 ? given : others.slice(0, 1);
    return [...given.filter(isAdvertised), ...others, ...given.filter((each) => !isAdvertised(each))];
  }

  /** An advertised load balancer belongs to no member, and is checked like an endpoint that was given. */
  #furtherBalancers(listed: readonly Member[]): string[] {
    if (!this.#options.triesEveryUrl) return [];
    const given = this.#given.map(addressKey);
    const urls = this.#probe.askable([...new Set(listed.flatMap(({ clientUrls }) => clientUrls))]);
    return urls.filter((url) => isBalancer(listed, url) && !given.includes(addressKey(url)));
  }

  async #look(endpoint: string): Promise<EndpointFacts> {
    const polled = this.#looks.getOrInsertComputed(endpoint, () => new Polled());
    const last = polled.value;
    const read = async () => (last?.status && (await this.#lookAgain(last))) ?? this.#probe.look(endpoint);
    const waitMs = last === undefined || last.status ? undefined : BRIEF_WAIT_MS;
    const found = (await polled.refresh(read, waitMs, last?.state === 'denied' ? DENIED_RETRY_MS : 0))!;
    if (found.status?.header) this.#responders.set(endpoint, found.status.header.memberId);
    return found;
  }

  /** Uses the open connection. Undefined if the endpoint no longer responds on it. */
  async #lookAgain(last: EndpointFacts): Promise<EndpointFacts | undefined> {
    const { isLive } = this.#options;
    const request = this.#probe.status(last.endpoint);
    const response = await (isLive ? Promise.race([request, sleep(STATUS_EXPECTED_MS)]) : request);
    if (!response) return undefined;
    const condition = isLive && last.condition ? await this.#probe.condition(last.endpoint) : last.condition;
    return { ...last, ...response, condition };
  }

  /** Asks the cluster of the first endpoint that responds. Keeps the last list while no member gives one. */
  async #list(seen: readonly EndpointFacts[]): Promise<Listing> {
    const responding = [...new Set(seen)].filter(({ status }) => status !== undefined);
    const clusterId = responding[0]?.status?.header?.clusterId;
    const own = responding.filter(({ status }) => status?.header?.clusterId === clusterId);
    // A learner does not serve etcd's member list, and a member without a leader may know less than the others.
    const voters = own.filter(({ status }) => !status?.isLearner);
    voters.sort((a, b) => Number(!a.status?.leader) - Number(!b.status?.leader));
    const best = voters[0] ?? own[0];
    const views = best && this.#options.readsViews ? await this.#probe.views(best.endpoint) : undefined;
    if (views !== undefined) return { members: views.map(({ member }) => member!), views };
    let refusal: EtcdError | undefined;
    for (const { endpoint } of voters) {
      try {
        return { members: (await this.#probe.members(endpoint)).members };
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        refusal = error;
      }
    }
    return { members: this.#listing.value?.members ?? [], refusal };
  }
}
