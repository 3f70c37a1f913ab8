/**
 * A client with the interface of the npm package `etcd3`, built on Quoin's own client. `src/programs/exports/etcd3.ts`
 * publishes it as `quoin/etcd3`.
 *
 * `builders` has the chained request builders, `coordination` has leases, locks, elections and watchers, and `stm` has
 * software transactions. `rpc` and `messages` offer the raw RPCs and their types. Start with the class below, and then
 * read `namespace.ts`, which has the operations on keys.
 */
import { type ClientPorts, Engine, Renewals, WatchHub } from '../client/index.ts';
import { KeyPrefix } from './key-prefix.ts';
import { Namespace } from './namespace.ts';
import { type Etcd3Options, engineOptionsOf } from './options.ts';
import { AuthClient } from './rpc/auth-client.ts';
import { ClusterClient } from './rpc/cluster-client.ts';
import { Connections, type ICallable } from './rpc/connections.ts';
import { KVClient } from './rpc/kv-client.ts';
import { LeaseClient } from './rpc/lease-client.ts';
import { MaintenanceClient } from './rpc/maintenance-client.ts';
import { Role, User } from './users.ts';

const LIMIT_NAMES = { call: 'the deadline', client: 'the default deadline', offline: 'dialTimeout' };

export class ClientOnPorts extends Namespace {
  readonly auth: AuthClient;
  readonly maintenance: MaintenanceClient;
  readonly cluster: ClusterClient;
  readonly #connections: Connections;

  constructor(options: Etcd3Options, ports: ClientPorts) {
    const engine = new Engine(engineOptionsOf(options), { ...ports, limitNames: LIMIT_NAMES });
    engine.waitsForFirstDial = true;
    const connections = new Connections(engine, options);
    super({
      connections,
      kv: new KVClient(connections),
      leaseClient: new LeaseClient(connections),
      watches: new WatchHub(engine),
      attaching: new Set(),
      renewals: new Renewals(engine),
      prefix: new KeyPrefix(Buffer.alloc(0)),
    });
    this.#connections = connections;
    this.auth = new AuthClient(connections);
    this.maintenance = new MaintenanceClient(connections);
    this.cluster = new ClusterClient(connections);
  }

  async getRoles(): Promise<Role[]> {
    const { roles } = await this.auth.roleList();
    return roles.map((name) => new Role(this.auth, name));
  }

  role(name: string): Role {
    return new Role(this.auth, name);
  }

  async getUsers(): Promise<User[]> {
    const { users } = await this.auth.userList();
    return users.map((name) => new User(this.auth, name));
  }

  user(name: string): User {
    return new User(this.auth, name);
  }

  /** Sends all calls to `callable.exec(service, method, request)` until {@link unmock} is called. */
  mock<T extends Partial<ICallable>>(callable: T): T {
    this.#connections.mock(callable);
    return callable;
  }

  unmock(): void {
    this.#connections.unmock();
  }

  /** Closes all connections. Later calls reject with `ClientClosedError`. */
  close(): void {
    this.#connections.engine.close();
  }
}
