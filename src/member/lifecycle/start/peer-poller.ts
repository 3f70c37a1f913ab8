/** Asks many peers at once for their member lists and reports, again and again. */

import type { HttpClient } from '../../../base/platform/index.ts';
import { includesUrl } from '../../../base/stdx/index.ts';
import type { Member as ClusterMember } from '../../../store/membership/index.ts';
import type { MemberIncarnation } from '../../server/index.ts';
import {
  ASK_BEFORE_NEW_MS,
  ASK_TO_JOIN_MS,
  parseRemoteCluster,
  REPORT_HEADER,
  type RemoteCluster,
} from '../../server/index.ts';
import { ASK_FOR_CURRENT_MS } from '../limits.ts';
import type { CancellableWait } from './cancellable-wait.ts';
import { type MemberReport, parseReport } from './member-report.ts';

export interface PeerResponse {
  /** Undefined if the peer has not started yet. */
  readonly cluster: RemoteCluster | undefined;
  readonly report: MemberReport | undefined;
}

export interface RunningResponse extends PeerResponse {
  readonly cluster: RemoteCluster;
}

/** The responses by peer URL. A silent URL has no entry. */
export type PeerResponses = ReadonlyMap<string, PeerResponse>;

export const isRunning = (response: PeerResponse | undefined): response is RunningResponse =>
  response?.cluster !== undefined;

export function responseAt(responses: PeerResponses, urls: readonly string[]): PeerResponse | undefined {
  const exact = urls.map((url) => responses.get(url)).find((response) => response !== undefined);
  return exact ?? [...responses].find(([url]) => includesUrl(urls, url))?.[1];
}

/** Returns the response of a member that is running. Another process may have taken over its address. */
export function responseOf(
  responses: PeerResponses,
  clusterId: bigint,
  { id, peerUrls }: ClusterMember,
): RunningResponse | undefined {
  const response = responseAt(responses, peerUrls);
  if (!isRunning(response) || response.cluster.clusterId !== clusterId) return undefined;
  return response.report === undefined || response.report.memberId === id.toString(16) ? response : undefined;
}

/** Leaves out the responses of other cluster incarnations, whose members may have the same IDs. */
export function withoutForeign(
  responses: PeerResponses,
  incarnation: Pick<MemberIncarnation, 'differsFrom'>,
): PeerResponses {
  return new Map([...responses].filter(([, { report }]) => !incarnation.differsFrom(report?.history?.id)));
}

/** The URL to try follows, encoded. The response is the report of the process there, as its header has it. */
export const REACH_PATH = '/quoin/reach/';

const NOT_FOUND = 404;

export class PeerPoller {
  readonly #http: HttpClient;
  readonly #waits: CancellableWait;
  readonly #pending = new Set<string>();
  /** Responses that came after their round. They count until the next one, so that a slow peer is not a silent one. */
  readonly #late = new Map<string, PeerResponse>();
  readonly #problems = new Map<string, string>();

  constructor(http: HttpClient, waits: CancellableWait) {
    this.#http = http;
    this.#waits = waits;
  }

  /** A URL that does not respond delays only the round in which its request began. `fresh` leaves out late responses. */
  async ask(urls: readonly string[], age: 'fresh' | 'any' = 'any'): Promise<PeerResponses> {
    const prompt = new Map<string, PeerResponse>();
    let isOver = false;
    const requests = [...new Set(urls)]
      .filter((url) => !this.#pending.has(url))
      .map(async (url) => {
        this.#pending.add(url);
        const response = await this.#get(url);
        this.#pending.delete(url);
        this.#late.delete(url);
        if (response !== undefined) (isOver ? this.#late : prompt).set(url, response);
      });
    await this.#waits.within(ASK_BEFORE_NEW_MS, Promise.all(requests));
    isOver = true;
    if (age === 'fresh') return prompt;
    return new Map([...[...this.#late].filter(([url]) => urls.includes(url)), ...prompt]);
  }

  /** Asks `urls`, and then the further members that they list, except at the URLs `skipped`. */
  async explore(urls: readonly string[], skipped: readonly string[] = []): Promise<PeerResponses> {
    const first = await this.ask(urls);
    const further = [...first.values()]
      .flatMap(({ cluster }) => cluster?.members.flatMap(({ peerUrls }) => peerUrls) ?? [])
      .filter((url) => !urls.includes(url) && !includesUrl(skipped, url));
    return further.length === 0 ? first : new Map([...first, ...(await this.ask(further))]);
  }

  /**
   * Returns a response that includes all committed changes, or undefined if none of these peers has a quorum. The
   * downgrade query is the one request on etcd's peer port that waits for a linearizable read. Releases without it
   * cannot be verified, and are trusted.
   */
  current(peers: readonly RunningResponse[]): Promise<RunningResponse | undefined> {
    const requests = peers.map(async ({ cluster: { peerUrl, clusterId } }) => {
      const { status } = await this.#http.get(`${peerUrl}/downgrade/enabled`, ASK_FOR_CURRENT_MS);
      const response = status === 200 || status === NOT_FOUND ? await this.#get(peerUrl) : undefined;
      if (isRunning(response) && response.cluster.clusterId === clusterId) return response;
      throw new Error('the peer has no quorum');
    });
    return this.#waits.within(
      2 * ASK_FOR_CURRENT_MS,
      Promise.any(requests).catch(() => undefined),
    );
  }

  /**
   * Asks the peers to connect to this process at `urls`. Resolves with true if the leader, or any peer if the leader
   * does not say, has reached `instance` at one of them, and with undefined if no peer can be asked, because they are
   * etcd.
   */
  async isReached(
    peers: readonly RunningResponse[],
    urls: readonly string[],
    instance: string,
  ): Promise<boolean | undefined> {
    const able = peers.filter(({ report }) => report?.condition !== undefined);
    if (able.length === 0) return undefined;
    const leaders = able.filter(({ report }) => report!.leader === report!.memberId);
    const requests = (leaders.length > 0 ? leaders : able).flatMap(({ cluster }) =>
      urls.map(async (url) => {
        const { body } = await this.#http.get(
          cluster.peerUrl + REACH_PATH + encodeURIComponent(url),
          ASK_TO_JOIN_MS,
        );
        if (parseReport(body)?.instance !== instance)
          throw new Error('a different process responds at that URL, or none does');
        return true;
      }),
    );
    return (
      (await this.#waits.within(
        ASK_FOR_CURRENT_MS,
        Promise.any(requests).catch(() => false),
      )) === true
    );
  }

  /** Lists members for the log, each with the reason why it did not respond. */
  describe(responses: PeerResponses, members: readonly ClusterMember[]): string {
    const texts = members.map(({ name, peerUrls }) => {
      const url = peerUrls[0] ?? '';
      const problem =
        responseAt(responses, peerUrls) === undefined ? (this.#problems.get(url) ?? 'no response') : '';
      return `${name || url}${problem && ` (${problem})`}`;
    });
    return texts.join(', ');
  }

  async #get(url: string): Promise<PeerResponse | undefined> {
    try {
      const response = await this.#http.get(`${url}/members`, ASK_TO_JOIN_MS);
      const cluster = response.status === 200 ? parseRemoteCluster(url, response) : undefined;
      return { cluster, report: parseReport(response.header(REPORT_HEADER)) };
    } catch (error) {
      this.#problems.set(url, (error as Error).message);
      return undefined;
    }
  }
}
