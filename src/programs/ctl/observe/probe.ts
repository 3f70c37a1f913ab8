/**
 * The requests that can be made to one endpoint. A missing response yields undefined, which is also a fact.
 */
import { X509Certificate } from 'node:crypto';
import {
  type CertificateFacts,
  type EndpointFacts,
  type MemberFacts,
  Metrics,
  type ReadFacts,
  SLOW_READ_MS,
} from '../../../admin/doctor/index.ts';
import type { HttpClient } from '../../../base/platform/index.ts';
import type { EtcdError } from '../../../clients/client/index.ts';
import { parseEndpoint } from '../../../clients/client/index.ts';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import { readTlsFile } from '../../../host/node/tls/reloading-files.ts';
import {
  asCondition,
  type ClientLoad,
  CONDITION_PATH,
  type MemberCondition,
  type MemberListResponse,
  type MemberView,
  type StatusResponse,
} from '../../../rpc/wire/index.ts';
import { isEtcdError } from '../failures.ts';
import { factsOf, reach } from './reach.ts';

export interface ProbeOptions {
  readonly client: RpcClient;
  readonly http: HttpClient;
  /** The endpoint as the client takes it, with the scheme that the flags ask for. */
  readonly addressOf: (endpoint: string) => string;
  /** False for an advertised URL to which credentials must not be sent. */
  readonly mayAsk: (url: string) => boolean;
  readonly timeoutMs: number;
  /** Paths of PEM files. */
  readonly certificateFiles: readonly string[];
}

type Pages = Pick<MemberFacts, 'clockAheadMs' | 'metrics' | 'flags'>;

interface TimedStatus {
  readonly status: StatusResponse;
  readonly answerMs: number;
}

export class Probe {
  readonly #options: ProbeOptions;

  constructor(options: ProbeOptions) {
    this.#options = options;
  }

  /** Returns those of a member's advertised URLs to which requests may go. */
  askable(clientUrls: readonly string[]): string[] {
    return clientUrls.filter(this.#options.mayAsk);
  }

  /** Its certificate, its condition and its status, or why there is none. */
  async look(endpoint: string): Promise<EndpointFacts> {
    const [found, condition] = await Promise.all([this.#look(endpoint), this.condition(endpoint)]);
    if (found.status !== undefined || condition === undefined || condition.phase === 'serving')
      return { ...found, condition };
    return { ...found, condition, state: 'not-serving', problem: `${condition.name} is ${condition.phase}` };
  }

  /** A member gives it even while it serves no clients. Undefined for etcd. */
  async condition(endpoint: string): Promise<MemberCondition | undefined> {
    const page = await this.#page(endpoint, CONDITION_PATH);
    try {
      return asCondition(JSON.parse(page ?? 'null'));
    } catch {
      return undefined;
    }
  }

  async #look(endpoint: string): Promise<EndpointFacts> {
    const { addressOf, timeoutMs } = this.#options;
    const reached = await reach(parseEndpoint(addressOf(endpoint)), timeoutMs);
    if (reached.state !== 'answers') return { endpoint, ...reached, status: undefined };
    try {
      return { endpoint, ...reached, ...(await this.#status(endpoint)) };
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      const state = stateOf(error);
      const failed = { endpoint, ...reached, state, problem: error.message, status: undefined };
      if (error.reason === 'PERMISSION_DENIED') return { ...failed, failure: 'forbidden' };
      if (state !== 'silent') return failed;
      // A status needs no leader, so a member that has none and still serves its metrics must have failed to
      // authenticate the client.
      const metrics = await this.metrics(endpoint);
      return {
        ...failed,
        state: metrics?.sum('etcd_server_has_leader') === 0 ? 'leaderless' : state,
        metrics,
      };
    }
  }

  async status(endpoint: string): Promise<TimedStatus | undefined> {
    return orUndefined(this.#status(endpoint));
  }

  /** Times a linearizable read. A slow one is repeated, because a single one may have met an election or a pause. */
  async read(endpoint: string): Promise<ReadFacts> {
    const first = await this.#read(endpoint);
    return first.problem === '' && first.ms >= SLOW_READ_MS ? this.#read(endpoint) : first;
  }

  async #read(endpoint: string): Promise<ReadFacts> {
    const start = performance.now();
    let problem = '';
    try {
      await this.#options.client.rpc.kv.range(
        { key: Buffer.from('health'), countOnly: true },
        this.#only(endpoint),
      );
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      // A user who may not read the key learns nothing bad about the member.
      if (stateOf(error) !== 'denied') problem = error.message;
    }
    return { ms: performance.now() - start, problem };
  }

  /** Reads the member's local list, so that it also works without a leader. */
  members(endpoint: string): Promise<MemberListResponse> {
    const options = { ...this.#only(endpoint), requireLeader: false };
    return this.#options.client.rpc.cluster.memberList({ linearizable: false }, options);
  }

  /** Every member as this one sees it. Undefined if it lacks the inspection service. */
  async views(endpoint: string): Promise<readonly MemberView[] | undefined> {
    return (await orUndefined(this.#options.client.rpc.inspection.cluster({}, this.#only(endpoint))))
      ?.members;
  }

  /** Undefined if the member lacks the inspection service, or the user is not root. */
  async clients(endpoint: string): Promise<readonly ClientLoad[] | undefined> {
    return (await orUndefined(this.#options.client.rpc.inspection.clients({}, this.#only(endpoint))))
      ?.clients;
  }

  /** Hashes all keys up to a revision that every member has reached. */
  async hash(endpoint: string, revision: number): Promise<Pick<MemberFacts, 'hash' | 'isHashDenied'>> {
    try {
      const { maintenance } = this.#options.client.rpc;
      const { hash, compactRevision } = await maintenance.hashKv({ revision }, this.#only(endpoint));
      return { hash: { hash, revision, compactRevision } };
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      return { hash: undefined, isHashDenied: stateOf(error) === 'denied' };
    }
  }

  async isAuthEnabled(): Promise<boolean | undefined> {
    const response = await orUndefined(this.#options.client.rpc.auth.authStatus());
    return response?.enabled;
  }

  /** The member's pages by HTTP: its time, its counters, its command line. */
  async pages(endpoint: string): Promise<Pages> {
    const [clockAheadMs, metrics, flags] = await Promise.all([
      this.#clock(endpoint),
      this.metrics(endpoint),
      this.#page(endpoint, '/debug/vars'),
    ]);
    return {
      clockAheadMs,
      metrics,
      flags: flags === undefined ? undefined : flagsIn(flags),
    };
  }

  async metrics(endpoint: string): Promise<Metrics | undefined> {
    const page = await this.#page(endpoint, '/metrics');
    return page === undefined ? undefined : new Metrics(page);
  }

  /** Undefined if the member does not serve the v2 API. */
  async v2KeyCount(endpoint: string): Promise<number | undefined> {
    const page = await this.#page(endpoint, '/v2/keys/?recursive=true');
    // Within JSON strings a quotation mark is escaped, so this matches only the field of a key.
    return page?.startsWith('{"action"') ? page.split(',"value":"').length - 1 : undefined;
  }

  ownCertificates(): CertificateFacts[] {
    return this.#options.certificateFiles.map((path) =>
      factsOf(new X509Certificate(readTlsFile(path)), path),
    );
  }

  async #status(endpoint: string): Promise<TimedStatus> {
    const startMs = performance.now();
    const status = await this.#options.client.rpc.maintenance.status({}, this.#only(endpoint));
    return { status, answerMs: performance.now() - startMs };
  }

  #only(endpoint: string): { readonly endpoint: string; readonly timeoutMs: number } {
    const { addressOf, timeoutMs } = this.#options;
    return { endpoint: addressOf(endpoint), timeoutMs };
  }

  /** Servers report whole seconds, so assume the middle of the second. */
  async #clock(endpoint: string): Promise<number | undefined> {
    const startMs = Date.now();
    const response = await this.#get(endpoint, '/version');
    const date = Date.parse(response?.header('date') ?? '');
    return Number.isNaN(date) ? undefined : date + 500 - (startMs + Date.now()) / 2;
  }

  async #page(endpoint: string, path: string): Promise<string | undefined> {
    const response = await this.#get(endpoint, path);
    return response?.status === 200 ? response.body : undefined;
  }

  async #get(endpoint: string, path: string): Promise<Awaited<ReturnType<HttpClient['get']>> | undefined> {
    const { http, addressOf, timeoutMs } = this.#options;
    const { name, address, isSecure } = parseEndpoint(addressOf(endpoint));
    if ('path' in address) return undefined;
    try {
      return await http.get(`${isSecure ? 'https' : 'http'}://${name}${path}`, timeoutMs);
    } catch {
      return undefined;
    }
  }
}

const DENIALS: readonly string[] = ['PERMISSION_DENIED', 'AUTH_FAILED', 'USER_EMPTY', 'INVALID_AUTH_TOKEN'];

function stateOf({ reason }: EtcdError): EndpointFacts['state'] {
  if (DENIALS.includes(reason)) return 'denied';
  return reason === 'UNREACHABLE' || reason === 'CONNECTION_LOST' ? 'refused' : 'silent';
}

async function orUndefined<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    return undefined;
  }
}

/** `--name=value`, `--name value` and `--name` in the command line that `/debug/vars` has. */
export function flagsIn(page: string): ReadonlyMap<string, string> | undefined {
  let words: unknown;
  try {
    words = (JSON.parse(page) as { cmdline?: unknown }).cmdline;
  } catch {
    return undefined;
  }
  if (!Array.isArray(words)) return undefined;
  const flags = new Map<string, string>();
  for (let at = 1; at < words.length; at++) {
    const match = /^--?([\w-]+)(?:=(.*))?$/s.exec(String(words[at]));
    if (match === null) continue;
    const next = String(words[at + 1] ?? '-');
    flags.set(match[1]!, match[2] ?? (next.startsWith('-') ? 'true' : next));
  }
  return flags;
}
