/** A client of one cluster. */
import { EMPTY_BYTES } from '../../base/stdx/index.ts';
import { Maintenance } from './admin/maintenance.ts';
import { Members } from './admin/members.ts';
import { Auth, Roles, Users } from './admin/users.ts';
import { checkMessage } from './checks/messages.ts';
import { OptionRules } from './checks/options.ts';
import { CALL_OPTIONS, CALL_RULES, type CallOptions } from './engine/call-options.ts';
import { Engine, type EngineOptions } from './engine/engine.ts';
import { keepSyncing, type ListMembers, syncEndpoints } from './engine/member-sync.ts';
import type { ClientPorts } from './engine/ports.ts';
import { type ClientEvents, type ClientStatus, StatusTracker } from './engine/status.ts';
import { contextOf } from './keys/context.ts';
import { partOptions } from './keys/options.ts';
import type { Lease, LeaseObserver } from './lease/lease.ts';
import { Namespace } from './namespace.ts';
import { Rpcs } from './rpc/rpc.ts';

export interface ClientOptions extends EngineOptions {
  /**
   * Replaces the endpoints with the members' client URLs, after the first connection and then at this interval. Default: 0,
   * which means never.
   */
  readonly autoSyncMs?: number | undefined;
}

/** What belongs into a request must not be lost among its options. */
const RPC_OPTIONS = partOptions(CALL_RULES);

/** A client of one cluster, made by `connect`. It is also the namespace of all keys. */
export class Client extends Namespace {
  /** Lists, adds and removes members. */
  readonly members: Members;
  readonly users: Users;
  readonly roles: Roles;
  /** Turns authentication on and off. */
  readonly auth: Auth;
  /** Status, alarms, compaction, defragmentation and snapshots. */
  readonly maintenance: Maintenance;
  readonly #options: ClientOptions;
  readonly #rpc: Rpcs;
  readonly #status: StatusTracker;
  readonly #listMembers: ListMembers = (options) => this.members.list(options);
  #closing: Promise<void> | undefined;

  /** @internal */
  constructor(options: ClientOptions, ports: ClientPorts) {
    const engine = new Engine(options, ports);
    super(contextOf(engine), EMPTY_BYTES);
    this.#options = options;
    this.#rpc = new Rpcs(engine, (method, request, callOptions) => {
      const call = method.path.slice(method.path.lastIndexOf('/') + 1);
      checkMessage(`the ${call} request`, method.request, request, ports.warn);
      RPC_OPTIONS.check(call, callOptions, ports.warn);
    });
    this.members = new Members(this.#rpc, ports.warn);
    this.users = new Users(this.#rpc);
    this.roles = new Roles(this.#rpc);
    this.auth = new Auth(this.#rpc);
    this.maintenance = new Maintenance(this.#rpc);
    this.#status = new StatusTracker(engine);
    const { autoSyncMs = 0 } = options;
    if (autoSyncMs > 0)
      this.#status.onFirstConnection = () => void keepSyncing(engine, this.#listMembers, autoSyncMs);
  }

  /** Every RPC of etcd's v3 API, with its raw messages. */
  get rpc(): Rpcs {
    return this.#rpc;
  }

  /** The state of the client's connections. */
  get status(): ClientStatus {
    return this.#status.status;
  }

  /** Adds a listener for one of the {@link ClientEvents}. A client with listeners reconnects without waiting for a request. */
  on<E extends keyof ClientEvents>(event: E, listener: (...values: ClientEvents[E]) => void): this {
    this.#status.events.add(event, listener);
    this.#status.update();
    return this;
  }

  /** Adds a listener that is called once. */
  once<E extends keyof ClientEvents>(event: E, listener: (...values: ClientEvents[E]) => void): this {
    this.#status.events.add(event, listener, true);
    this.#status.update();
    return this;
  }

  /** Removes a listener. */
  off<E extends keyof ClientEvents>(event: E, listener: (...values: ClientEvents[E]) => void): this {
    this.#status.events.remove(event, listener);
    return this;
  }

  /** Connects now, and resolves when an endpoint has been reached. Rejects with the reason `UNREACHABLE` otherwise. */
  async ready(options: Pick<CallOptions, 'signal' | 'timeoutMs'> = {}): Promise<void> {
    READY_OPTIONS.check('ready', options, this.format.warn);
    await this.#status.ready(options);
  }

  /** The endpoints in use, as `host:port`. */
  get endpoints(): readonly string[] {
    return this.context.engine.endpoints.map((endpoint) => endpoint.name);
  }

  /** Replaces the endpoints. Connections to those that remain are kept. */
  setEndpoints(endpoints: readonly string[]): void {
    this.context.engine.setEndpoints(endpoints);
  }

  /** Replaces the endpoints with the client URLs of the voting members. The option `autoSyncMs` does this regularly. */
  async syncEndpoints(options: CallOptions = {}): Promise<void> {
    CALL_OPTIONS.check('syncEndpoints', options, this.format.warn);
    await syncEndpoints(this.context.engine, this.#listMembers, options);
  }

  /** @internal From now on, leases are renewed and released through the other members while the endpoints fail. Never rejects. */
  learnOtherMembers(): Promise<void> {
    return this.context.fallback.learn(this.#options);
  }

  /** @internal Keeps a lease alive that has just been renewed for `ttl` seconds, on behalf of somebody else. */
  keepLeaseFor(id: bigint, ttl: number, observer: LeaseObserver): Lease {
    return this.context.leases.keepFor(id, ttl, observer);
  }

  /**
   * Closes the client. Pending requests reject with the reason `CLOSED`. Locks, leaderships and registrations end, and are removed
   * from the cluster in the background. Leases from {@link lease} are left to expire.
   */
  close(): void;
  // The declared result must stay void for existing programs. Many of them await it, and then get the same as from shutdown.
  close(): Promise<void> {
    return this.shutdown();
  }

  /** Like {@link close}, and resolves when the removal is done, or after 2 seconds. Await this before `process.exit()`. */
  shutdown(): Promise<void> {
    const { engine, cleanup } = this.context;
    this.#closing ??= cleanup.shutDown(() => {
      const second = new Engine(this.#options, engine.ports);
      second.links.setEndpoints(engine.endpoints);
      return second;
    });
    return this.#closing;
  }

  /** The same as {@link shutdown}. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.shutdown();
  }
}

const READY_OPTIONS = new OptionRules({ signal: CALL_RULES.signal, timeoutMs: CALL_RULES.timeoutMs });
