/** A client of one cluster. */
import { EMPTY_BYTES } from '../stdx/index.js';
import { Maintenance } from './admin/maintenance.js';
import { Members } from './admin/members.js';
import { Auth, Roles, Users } from './admin/users.js';
import type { CallOptions } from './engine/call-options.js';
import { Engine, type EngineOptions } from './engine/engine.js';
import type { ClientPorts } from './engine/ports.js';
import { text } from './keys/codec.js';
import type { ClientContext } from './keys/context.js';
import { RequestWriter } from './keys/hot-requests.js';
import type { Key } from './keys/key.js';
import { Keyspace } from './keys/keyspace.js';
import { ServerAbilities } from './keys/list.js';
import { type Operation, type TxnPlan, type TxnResult, txn } from './keys/txn.js';
import type { Lease } from './lease/lease.js';
import { type LeaseOptions, Leases } from './lease/leases.js';
import { Election } from './locks/election.js';
import { type HoldOptions, type Lock, Locks } from './locks/locks.js';
import { Rpcs } from './rpc/rpc.js';
import { WatchHub } from './watch/watch-hub.js';

export type ClientOptions = EngineOptions;

/** All keys, with text as values; {@link prefix} gives keys of other types. */
export class Client extends Keyspace<string> {
  readonly #leases: Leases;
  readonly #locks: Locks;
  readonly members: Members;
  readonly users: Users;
  readonly roles: Roles;
  /** True if the cluster wants users to log in. */
  readonly auth: Auth;
  readonly maintenance: Maintenance;

  constructor(options: ClientOptions, ports: ClientPorts) {
    const engine = new Engine(options, ports);
    const context: ClientContext = {
      engine,
      rpc: new Rpcs(engine),
      watches: new WatchHub(engine),
      requests: new RequestWriter(),
      abilities: new ServerAbilities(),
    };
    super(context, EMPTY_BYTES, text);
    this.#leases = new Leases(context);
    this.#locks = new Locks(context, this.#leases);
    this.members = new Members(context.rpc);
    this.users = new Users(context.rpc);
    this.roles = new Roles(context.rpc);
    this.auth = new Auth(context.rpc);
    this.maintenance = new Maintenance(context.rpc);
  }

  /** Every RPC of etcd's v3 API by its messages, for what has no friendlier function. */
  get rpc(): Rpcs {
    return this.context.rpc;
  }

  /** The endpoints in use, as `host:port`. */
  get endpoints(): readonly string[] {
    return this.context.engine.endpoints.map((endpoint) => endpoint.name);
  }

  /** Other endpoints from now on; connections to those that stay are kept. */
  setEndpoints(endpoints: readonly string[]): void {
    this.context.engine.setEndpoints(endpoints);
  }

  /** Conditions, and what is done if they hold and if not, as one step. */
  txn<const T extends readonly Operation<unknown>[] = [], const E extends readonly Operation<unknown>[] = []>(
    plan: TxnPlan<T, E>,
    options?: CallOptions,
  ): Promise<TxnResult<T, E>> {
    return txn(this.context, plan, options);
  }

  /** A lease that is kept alive until it is revoked. */
  lease(options?: LeaseOptions): Promise<Lease> {
    return this.#leases.grant(options);
  }

  /** Resolves when this process holds the lock. Locks of etcdctl and of etcd's lock service with that name exclude it. */
  lock(name: Key, options?: HoldOptions): Promise<Lock> {
    return this.#locks.lock(name, options);
  }

  /** The lock if it is free, else undefined. */
  tryLock(name: Key, options?: HoldOptions): Promise<Lock | undefined> {
    return this.#locks.tryLock(name, options);
  }

  election(name: Key): Election {
    const candidates = this.prefix(name).prefix('/');
    return new Election(this.context, this.#leases, name, candidates);
  }

  /** Ends all connections; what is still asked fails with the reason `CLOSED`. */
  close(): void {
    this.context.engine.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}
