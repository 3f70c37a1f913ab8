/**
 * Forwards clients' lease requests to the leader, on connections that Raft does not use. Renewals go in batches if the
 * leader has announced that it takes them.
 */
import type { HttpCaller } from '../../../base/platform/index.ts';
import { LeaseRenewals, LeaseRenewalTtls } from '../../../rpc/wire/index.ts';
import type { LeaseForwarder, LeaseTimeToLive } from '../../server/index.ts';
import { CALL_TIMEOUT_FACTOR } from '../limits.ts';
import { RenewalBatches } from '../renewal-batches.ts';
import { incarnationHeaders } from './admission.ts';
import { RELAYED_LEASE_QUERIES_MAX } from './detour/limits.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import type { EtcdLinks } from './etcd-links.ts';
import { decoded, LeaseRequests, NOT_FOUND, type Post } from './lease-requests.ts';
import { RENEWALS_PATH } from './renew-batch.ts';
import { isFailure, Requests, type ResponseDone } from './requests.ts';

type Renewed = (ttls: readonly number[] | undefined) => void;

interface Query {
  readonly id: bigint;
  readonly keys: boolean;
  readonly done: (response: LeaseTimeToLive | undefined) => void;
  readonly isWanted: () => boolean;
}

export class LeaseForwarding implements LeaseForwarder {
  readonly #env: EtcdPeerEnvironment;
  readonly #links: EtcdLinks;
  readonly #pool: HttpCaller;
  readonly #requests: Requests;
  readonly #singles: LeaseRequests;
  readonly #batches: RenewalBatches;
  /** The queries that wait for a place at the relay, oldest first. */
  readonly #waiting = new Set<Query>();
  #queriesUnderWay = 0;
  #leader = 0n;

  constructor(env: EtcdPeerEnvironment, links: EtcdLinks, pool: HttpCaller) {
    this.#env = env;
    this.#links = links;
    this.#pool = pool;
    this.#requests = new Requests({ http: pool, clock: env.clock });
    this.#singles = new LeaseRequests(this.#post);
    this.#batches = new RenewalBatches(env.clock, (leader, ids, done) => this.#sendBatch(leader, ids, done));
  }

  renew(leader: bigint, ids: readonly bigint[], done: Renewed): void {
    this.#follow(leader);
    if (this.#links.linkTo(leader)?.takesBatches === true) this.#batches.add(leader, ids, done);
    else this.#singles.renew(leader, ids, done);
  }

  timeToLive(leader: bigint, id: bigint, keys: boolean, done: Query['done'], isWanted = () => true): void {
    this.#follow(leader);
    this.#waiting.add({ id, keys, done, isWanted });
    this.#sendQueries();
  }

  stop(): void {
    this.#waiting.clear();
    this.#batches.stop();
    this.#requests.stop();
    this.#pool.close();
  }

  /** Fails the requests in progress, which their callers repeat, and closes the connections. */
  reconnect(reason: string): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    this.#requests.failAll(reason);
    this.#pool.close();
    for (const { done } of waiting) done(undefined);
  }

  #sendQueries(): void {
    const isRelayed = this.#links.find(this.#leader)?.route.relay !== undefined;
    for (const query of this.#waiting) {
      if (isRelayed && this.#queriesUnderWay >= RELAYED_LEASE_QUERIES_MAX) return;
      this.#waiting.delete(query);
      if (!query.isWanted()) continue;
      this.#queriesUnderWay++;
      this.#singles.timeToLive(this.#leader, query.id, query.keys, (response) => {
        this.#queriesUnderWay--;
        query.done(response);
        this.#sendQueries();
      });
    }
  }

  /** Requests that hang on a former leader must not keep the descriptors that the new one needs. */
  #follow(leader: bigint): void {
    if (leader === this.#leader) return;
    this.#leader = leader;
    this.reconnect('the leader has changed');
  }

  #sendBatch(leader: bigint, ids: readonly bigint[], done: Renewed): void {
    this.#post(leader, RENEWALS_PATH, LeaseRenewals.toBytes({ ids }), (response) => {
      // The leader was rolled back, or a proxy passes only etcd's paths. This says nothing about the leases.
      if (response?.status === NOT_FOUND) this.#links.linkTo(leader)?.noteBatchRefused();
      done(decoded(response, LeaseRenewalTtls)?.ttls);
    });
  }

  readonly #post: Post = (leader, path, body, done) => {
    const { clock, log, self, electionMs } = this.#env;
    const server = leader === this.#leader ? this.#links.linkTo(leader)?.url : undefined;
    if (server === undefined) return clock.defer(() => done(undefined));
    const headers = {
      'Content-Type': 'application/protobuf',
      'X-Etcd-Cluster-ID': self.clusterId.toString(16),
      ...incarnationHeaders(this.#env),
    };
    const request = { method: 'POST', server, path, headers, body, sharesConnection: true } as const;
    const onResponse: ResponseDone = (response) => {
      if (!isFailure(response)) return done(response);
      const fields = { 'remote-peer-id': leader, path, error: response.text };
      if (leader === this.#leader) log.warn(`ask ${leader} ${path}`, 'a peer does not answer', fields);
      done(undefined);
    };
    // A timeout closes the connection, and a brief stall of the leader must not cost hundreds of them.
    const isPatient = path !== RENEWALS_PATH;
    this.#requests.send(request, CALL_TIMEOUT_FACTOR * electionMs, onResponse, isPatient);
  };
}
