/** Sends peer requests about members, versions and hashes. */

import { decodeUtf8, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { Reason, type StateHash } from '../../../rpc/wire/index.ts';
import {
  type EntryDigest,
  type MemberRequests,
  type MemberVersions,
  type PeerLinks,
  type PromotionOutcome,
  REPORT_HEADER,
} from '../../server/index.ts';
import { CALL_TIMEOUT_FACTOR } from '../limits.ts';
import { idOf, incarnationHeaders } from './admission.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { hashOf, hashRequest } from './hash-json.ts';
import { HASH_MS, PROMOTION_MS, URGENT_BEHIND_MAX } from './limits.ts';
import { ENTRY_PATH } from './request-handlers.ts';
import { isFailure, type WholeResponse } from './requests.ts';

const OK = 200;
const NOT_FOUND = 404;
const PRECONDITION_FAILED = 412;

const JSON_TYPE = { 'Content-Type': 'application/json' };

interface PendingRequest {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  readonly timeoutMs: number;
  /** True if it must not wait for a shared connection. */
  readonly isUrgent?: boolean;
}

export class PeerRequests implements MemberRequests {
  readonly #env: EtcdPeerEnvironment;
  readonly #urlOf: (peer: bigint) => string | undefined;
  /** The number of requests in progress, by peer. */
  readonly #open = new Map<bigint, number>();

  /** `urlOf` gives a peer's URL. */
  constructor(env: EtcdPeerEnvironment, urlOf: (peer: bigint) => string | undefined) {
    this.#env = env;
    this.#urlOf = urlOf;
  }

  promote(
    leader: bigint,
    learner: bigint,
    token: string | undefined,
    done: (outcome: PromotionOutcome | undefined) => void,
  ): void {
    const path = `/members/promote/${learner}`;
    const query = {
      method: 'POST',
      path,
      headers: token === undefined ? {} : { Authorization: token },
      body: EMPTY_BYTES,
      timeoutMs: PROMOTION_MS,
    } as const;
    this.#ask(leader, query, (response) => done(response && outcomeOf(response)));
  }

  hashKv(peer: bigint, revision: number, done: (hash: StateHash | undefined) => void): void {
    const headers = {
      ...JSON_TYPE,
      'X-Etcd-Cluster-ID': this.#env.self.clusterId.toString(16),
      'X-Server-Program': 'quoin',
    };
    const path = '/members/hashkv';
    const query = {
      method: 'GET',
      path,
      headers,
      body: hashRequest(revision),
      timeoutMs: HASH_MS,
    } as const;
    this.#ask(peer, query, (response) => {
      done(response?.status === OK ? hashOf(response.body, revision) : undefined);
    });
  }

  versions(peer: bigint, done: (versions: MemberVersions | undefined) => void): void {
    const timeoutMs = CALL_TIMEOUT_FACTOR * this.#env.electionMs;
    const query = { method: 'GET', path: '/version', headers: {}, body: EMPTY_BYTES, timeoutMs } as const;
    this.#ask(peer, query, (response) =>
      done(response?.status === OK ? versionsOf(response.body) : undefined),
    );
  }

  entryDigest(peer: bigint, index: number, done: (digest: EntryDigest | undefined) => void): void {
    const timeoutMs = this.#env.electionMs;
    const query = {
      method: 'GET',
      path: ENTRY_PATH + index,
      // A new leader commits nothing until its followers have compared their logs.
      isUrgent: true,
      headers: {},
      body: EMPTY_BYTES,
      timeoutMs,
    } as const;
    this.#ask(peer, query, (response) => {
      // The address may belong to another cluster by now.
      const isOwn =
        response?.status === OK &&
        response.header('x-etcd-cluster-id') === this.#env.self.clusterId.toString(16);
      const text = isOwn ? decodeUtf8(response.body, 0, response.body.length) : '';
      const match = /^(\d+) (\d+)$/.exec(text);
      done(match === null ? undefined : { term: Number(match[1]), checksum: Number(match[2]) });
    });
  }

  links(peer: bigint, done: (links: PeerLinks | undefined) => void): void {
    const timeoutMs = this.#env.electionMs;
    const query = { method: 'GET', path: '/members', headers: {}, body: EMPTY_BYTES, timeoutMs } as const;
    this.#ask(peer, query, (response) => done(linksOf(peer, response?.header(REPORT_HEADER))));
  }

  /** `done` is called once and asynchronously, with undefined if there is no response. */
  #ask(peer: bigint, query: PendingRequest, done: (response: WholeResponse | undefined) => void): void {
    const server = this.#urlOf(peer);
    if (server === undefined) {
      this.#env.clock.defer(() => done(undefined));
      return;
    }
    const { method, path, body, timeoutMs } = query;
    const headers = { ...query.headers, ...incarnationHeaders(this.#env) };
    const open = this.#open.get(peer) ?? 0;
    const sharesConnection =
      timeoutMs < PROMOTION_MS && (query.isUrgent !== true || open <= URGENT_BEHIND_MAX);
    this.#open.set(peer, open + 1);
    this.#env.requests.send(
      { method, server, path, headers, body, sharesConnection },
      timeoutMs,
      (response) => {
        this.#open.set(peer, this.#open.get(peer)! - 1);
        if (!isFailure(response)) return done(response);
        this.#env.log.warn(`ask ${peer} ${path}`, 'a peer does not answer', {
          'remote-peer-id': peer,
          path,
          error: response.text,
        });
        done(undefined);
      },
    );
  }
}

/** Returns undefined if the peer does not lead or timed out. */
function outcomeOf({ status, body }: WholeResponse): PromotionOutcome | undefined {
  if (status === OK) return { refusal: undefined };
  if (status === NOT_FOUND) return { refusal: Reason.MEMBER_NOT_FOUND };
  if (status !== PRECONDITION_FAILED) return undefined;
  const isReady = !decodeUtf8(body, 0, body.length).includes(Reason.LEARNER_NOT_READY.message);
  return { refusal: isReady ? Reason.MEMBER_NOT_LEARNER : Reason.LEARNER_NOT_READY };
}

/** Returns undefined if the report is missing, malformed or another member's. */
function linksOf(peer: bigint, header: string | undefined): PeerLinks | undefined {
  try {
    const report: { memberId?: string; hears: string[]; relays?: Record<string, string> } = JSON.parse(
      decodeURIComponent(header ?? ''),
    );
    if (idOf(report.memberId) !== peer) return undefined;
    return new Map(report.hears.map((id) => [BigInt(`0x${id}`), idOf(report.relays?.[id])]));
  } catch {
    return undefined;
  }
}

const VERSION = /"etcdserver"\s*:\s*"(\d+\.\d+\.\d+)[^"]*"/;
const CLUSTER_VERSION = /"etcdcluster"\s*:\s*"(\d+\.\d+\.\d+)"/;

function versionsOf(body: Uint8Array): MemberVersions | undefined {
  const text = decodeUtf8(body, 0, body.length);
  const server = VERSION.exec(text)?.[1];
  return server === undefined ? undefined : { server, cluster: CLUSTER_VERSION.exec(text)?.[1] };
}
