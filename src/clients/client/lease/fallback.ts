/**
 * The other members of the cluster, through which a tool renews and releases its leases while its own endpoints fail. They have
 * an engine of their own, so no other request can reach them.
 */

import { Status } from '../../../base/stdx/index.ts';
import type { ClientConnection } from '../../../rpc/transport/index.ts';
import { TxnResponse } from '../../../rpc/wire/index.ts';
import type { Endpoint } from '../engine/endpoint.ts';
import { Engine, type EngineOptions } from '../engine/engine.ts';
import { endpointsToFollow } from '../engine/member-sync.ts';
import { sleep } from '../engine/timers.ts';
import { isTransient } from '../errors.ts';
import { FALLBACK_LIST_MS, FALLBACK_LIST_RETRY_MS, FALLBACK_RELEASE_MS } from '../limits.ts';
import { KV_METHODS } from '../rpc/methods.ts';
import { Rpcs } from '../rpc/rpc.ts';
import { Renewals } from './renewals.ts';

export interface OtherMembers {
  readonly engine: Engine;
  readonly rpc: Rpcs;
  readonly renewals: Renewals;
}

export class Fallback {
  /** Undefined until {@link learn} has found a member that may be used. */
  members: OtherMembers | undefined;
  readonly #engine: Engine;
  readonly #rpc: Rpcs;
  #clusterId: bigint | undefined;

  constructor(engine: Engine, rpc: Rpcs) {
    this.#engine = engine;
    this.#rpc = rpc;
  }

  /** Follows the member list until the client is closed. Resolves after the first attempt, even if that fails. */
  async learn(options: EngineOptions): Promise<void> {
    const { ports, closing } = this.#engine;
    const attempt = (): Promise<number> =>
      this.#list(options).then(
        () => FALLBACK_LIST_MS,
        (error: unknown) => (isTransient(error) ? FALLBACK_LIST_RETRY_MS : FALLBACK_LIST_MS),
      );
    const repeat = async (pauseMs: number): Promise<void> => {
      for (; !closing.aborted; pauseMs = await attempt()) await sleep(ports.clock, pauseMs, closing);
    };
    void repeat(await attempt());
  }

  async #list(options: EngineOptions): Promise<void> {
    const own = this.#engine;
    const { header, members } = await this.#rpc.cluster.memberList({}, { requireLeader: false });
    this.#clusterId ??= header?.clusterId;
    if (own.isClosed || header === undefined || header.clusterId !== this.#clusterId) return;
    const peers = members.filter(({ id }) => id !== header.memberId);
    // Clusters with the same settings have the same ID, so the check below cannot tell a remote one from another on this host.
    const isHere = own.named.some(isOnThisHost);
    const others = endpointsToFollow(own, peers).filter(
      (other) => own.named.every(({ name }) => name !== other.name) && (isHere || !isOnThisHost(other)),
    );
    if (this.members === undefined) {
      if (others.length === 0) return;
      const admit = (connection: ClientConnection) => checkCluster(connection, header.clusterId);
      const engine = new Engine(options, { ...own.ports, admit });
      this.members = { engine, rpc: new Rpcs(engine), renewals: new Renewals(engine) };
    }
    this.members.engine.links.setEndpoints(others);
  }

  /** Makes a request with `own`, and also through the other members if that fails or is late. It must do no harm twice. */
  async release(own: Rpcs, request: (rpc: Rpcs) => Promise<void>): Promise<void> {
    const first = request(own);
    const { members } = this;
    if (members === undefined) return first;
    const ended = new AbortController();
    let isAnswered = false;
    const onEnd = (error?: unknown): void => {
      isAnswered = !isTransient(error);
      ended.abort();
    };
    first.then(() => onEnd(), onEnd);
    await sleep(this.#engine.ports.clock, FALLBACK_RELEASE_MS, ended.signal);
    if (isAnswered) return first;
    // If both fail, the error of the client's own endpoints is the one to report.
    return Promise.any([first, request(members.rpc)]).catch(() => first);
  }

  close(): void {
    this.members?.engine.close();
  }
}

function isOnThisHost({ address }: Endpoint): boolean {
  return 'path' in address || /^(?:localhost|127(?:\.\d+){3}|0\.0\.0\.0|::1?)$/i.test(address.host);
}

/**
 * An advertised URL can lead to another cluster, which must get no password and has no say about a lease.
 * An empty transaction reveals the cluster's ID without a login or a leader.
 */
function checkCluster(connection: ClientConnection, clusterId: bigint): Promise<void> {
  return new Promise<TxnResponse>((resolve, reject) => {
    connection.unary(KV_METHODS.txn.path, new Uint8Array(), undefined, (code, text, ...message) => {
      if (code !== Status.OK) reject(new Error(text));
      else resolve(Promise.try(() => TxnResponse.decode(...message)));
    });
  }).then(({ header }) => {
    if (header?.clusterId !== clusterId) throw new Error('the server belongs to another cluster');
  });
}
