/** The state and counters of all members at one moment. */

import { type Metrics, type RecentSlowRequest, recentSlowRequests } from '../../../admin/doctor/index.ts';
import type { ClientLoad, StatusResponse } from '../../../rpc/wire/index.ts';
import type { Probe } from '../doctor/probe.ts';
import { isEtcdError } from '../failures.ts';

export interface Sample {
  readonly atMs: number;
  readonly members: readonly MemberSample[];
  readonly slowRequests?: readonly RecentSlowRequest[];
  /** Why the members cannot be listed; '' if they can. */
  readonly problem: string;
}

export interface MemberSample {
  readonly id: bigint;
  readonly name: string;
  readonly isLearner?: boolean;
  /** True if it was not asked, because its URLs do not use TLS, so credentials must not be sent to them. */
  readonly isSkipped?: boolean;
  /** Where it has responded. */
  readonly endpoint?: string;
  readonly status: StatusResponse | undefined;
  readonly metrics: Metrics | undefined;
  readonly clients?: readonly ClientLoad[] | undefined;
  /** The round-trip time of the status request. */
  readonly answerMs: number;
}

/** A call that etcd does not know would appear in its log and its counters. */
function isQuoin(metrics: Metrics | undefined): boolean {
  return metrics?.sum('quoin_requests_delayed_total') !== undefined;
}

/** Asks all members of the cluster; remembers where each of them answers. */
export class Sampler {
  readonly #probe: Probe;
  readonly #endpoints: readonly string[];
  readonly #known = new Map<bigint, string>();

  constructor(probe: Probe, endpoints: readonly string[]) {
    this.#probe = probe;
    this.#endpoints = endpoints;
  }

  async take(): Promise<Sample> {
    try {
      if (this.#known.size === 0) await this.#findGiven();
      const { members } = await this.#list();
      const inOrder = [...members].sort((a, b) => (a.name < b.name ? -1 : 1));
      const samples = inOrder.map(async ({ id, name, clientUrls, isLearner }) => {
        const endpoint = this.#known.get(id) ?? this.#probe.askable(clientUrls)[0];
        const shown = name === '' ? id.toString(16) : name;
        const isSkipped = endpoint === undefined && clientUrls.length > 0;
        return { id, name: shown, isLearner, isSkipped, ...(await this.#ask(endpoint)) };
      });
      const atMs = performance.now();
      const sampled = await Promise.all(samples);
      return { atMs, members: sampled, slowRequests: await this.#slowRequests(sampled), problem: '' };
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      return { atMs: performance.now(), members: await this.#byMetricsAlone(), problem: error.message };
    }
  }

  /** Any Quoin member has the reports of all. */
  async #slowRequests(members: readonly MemberSample[]): Promise<RecentSlowRequest[]> {
    const endpoint = members.find(({ metrics }) => isQuoin(metrics))?.endpoint;
    const views = endpoint === undefined ? [] : ((await this.#probe.views(endpoint)) ?? []);
    return recentSlowRequests(
      views.map(({ member, report }) => ({ name: member?.name ?? '', slowRequests: report?.slowRequests })),
    );
  }

  /** A cluster without a leader cannot authenticate clients, but its metrics can be read without authentication. */
  async #byMetricsAlone(): Promise<MemberSample[]> {
    const samples = this.#endpoints.map(async (name) => {
      const metrics = await this.#probe.metrics(name);
      const id = metrics?.samples('etcd_server_id')[0]?.labels['server_id'] ?? '';
      if (metrics?.sum('etcd_server_has_leader') !== 0 || !/^[0-9a-f]+$/.test(id)) return [];
      return [{ id: BigInt(`0x${id}`), name, status: undefined, metrics, answerMs: 0 }];
    });
    return (await Promise.all(samples)).flat();
  }

  /** An endpoint that was given is one that can be reached from here, whatever the member advertises. */
  async #findGiven(): Promise<void> {
    const found = await Promise.all(this.#endpoints.map((endpoint) => this.#probe.look(endpoint)));
    for (const { endpoint, status } of found) {
      if (status?.header !== undefined) this.#known.set(status.header.memberId, endpoint);
    }
  }

  async #list(): ReturnType<Probe['members']> {
    let failure: unknown;
    for (const endpoint of [...this.#known.values(), ...this.#endpoints]) {
      try {
        return await this.#probe.members(endpoint);
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }

  async #ask(endpoint: string | undefined): Promise<Omit<MemberSample, 'id' | 'name'>> {
    if (endpoint === undefined) return { status: undefined, metrics: undefined, answerMs: 0 };
    const startMs = performance.now();
    const status = await this.#probe.status(endpoint);
    const answerMs = performance.now() - startMs;
    if (status === undefined) return { status, answerMs, metrics: undefined };
    const metrics = await this.#probe.metrics(endpoint);
    return {
      endpoint,
      status,
      answerMs,
      metrics,
      clients: isQuoin(metrics) ? await this.#probe.clients(endpoint) : undefined,
    };
  }
}
