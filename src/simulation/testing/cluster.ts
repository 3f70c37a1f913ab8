/** A cluster of whole members on simulated machines in this process. The test controls its network and its clock. */

import { assert, Prng } from '../../base/stdx/index.ts';
import {
  CLIENT_RULES,
  Client,
  type ClientOptions,
  type ClientPorts,
  checkValue,
  MILLISECONDS,
  OptionRules,
  rule,
} from '../../clients/client/index.ts';
import {
  DEFAULT_LAB_OPTIONS,
  encodeScript,
  type LabAction,
  LabWorld,
  labScript,
  Operator,
  type TimedAction,
} from '../lab/index.ts';
import type { SimHost } from '../sim/index.ts';
import { ClientHost } from './client-host.ts';
import { FrontDoor } from './front-door.ts';
import { SimulatedMember } from './member.ts';
import type { ProgramClock } from './program-clock.ts';
import { recorded } from './recorded-requests.ts';
import { Time } from './time.ts';
import { type StallPorts, Waits } from './waits.ts';

export interface SimulationOptions {
  /** The same seed and the same calls produce the same run. Default: a random seed, which error messages name. */
  readonly seed?: number | undefined;
  /** The latency between members. Default: 1. */
  readonly messageMs?: number | undefined;
  /** The random extra latency, at most. Default: 1. */
  readonly messageJitterMs?: number | undefined;
  /** The share of messages between members that are lost. Default: 0. */
  readonly lossChance?: number | undefined;
  /** The time that a disk write takes. Default: 1. */
  readonly diskMs?: number | undefined;
  /** Default: 100, as in etcd. */
  readonly heartbeatMs?: number | undefined;
  /** Default: 1000, as in etcd. */
  readonly electionMs?: number | undefined;
  /**
   * If simulated time stands still for this many real milliseconds while the test waits for a lock, a change or a timer, the wait
   * fails. Default: 3000. 0 turns this off.
   */
  readonly stallMs?: number | undefined;
}

export interface SimulationPorts extends StallPorts {
  /** Resolves when everything that promises hold back has run. */
  readonly settle: () => Promise<void>;
  /** Lets the real event loop take a turn. */
  readonly turn: () => Promise<void>;
  readonly randomSeed: () => number;
}

/** A client that a simulated cluster has made: a `Client` or an `Etcd3`. */
export interface SimulatedClient {
  close(): void;
  shutdown?(): Promise<void>;
}

type Truthy<T> = Exclude<T, undefined | null | false>;

const NUMBER = rule('a number', Number.isFinite);
const DURATIONS = ['messageMs', 'messageJitterMs', 'diskMs', 'heartbeatMs', 'electionMs', 'stallMs'];
const OPTIONS = new OptionRules({
  seed: NUMBER,
  lossChance: NUMBER,
  ...Object.fromEntries(DURATIONS.map((name) => [name, MILLISECONDS])),
});
const MEMBERS = rule(
  'an array of members of the cluster',
  (value) => Array.isArray(value) && value.every((member) => member instanceof SimulatedMember),
);
const GOAL = rule('a function or a promise', (value) => typeof value === 'function' || isThenable(value));
const CLIENT_OPTIONS = new OptionRules({ members: MEMBERS, ...CLIENT_RULES }, [
  'members',
  'prefix',
  'user',
  'auth',
]);

/** Below the 5 seconds after which Jest and Vitest give a test up. */
const STALL_MS = 3000;
/** Between a client and a member. */
const CLIENT_MS = 0.5;
const MEMBERS_MAX = 7;
const READY_MS_MAX = 60_000;
/** Time passes in such steps while something is waited for. */
const STEP_MS = 10;
/** Requests that take longer have been lost. */
const UNTIL_MS_MAX = 600_000;
const LAB_SIZE_MIN = 3;

/** A simulated cluster, made by `simulate`. Close it at the end of the test. */
export class SimulatedCluster implements AsyncDisposable {
  /** Pass this to `simulate` to repeat the run. */
  readonly seed: number;
  readonly members: readonly SimulatedMember[];
  /** Timers in simulated time, for the program under test. */
  readonly clock: ProgramClock;
  readonly #world: LabWorld;
  readonly #time: Time;
  readonly #door: FrontDoor;
  readonly #prng: Prng;
  readonly #ports: SimulationPorts;
  readonly #waits: Waits;
  readonly #clients = new Map<SimulatedClient, ClientHost>();
  #closing: Promise<void> | undefined;
  readonly #actions: TimedAction[] = [];
  #failure: Error | undefined;

  private constructor(size: number, options: SimulationOptions, ports: SimulationPorts) {
    assert(Number.isInteger(size) && size >= 1 && size <= MEMBERS_MAX, 'a cluster has 1 to 7 members');
    OPTIONS.check('simulate', options, ports.warn);
    const { seed = ports.randomSeed(), stallMs = STALL_MS, ...given } = options;
    this.#ports = ports;
    this.#waits = new Waits(ports, seed, stallMs);
    this.seed = seed;
    this.#prng = new Prng(seed ^ 0x5bd1e995);
    const defined = Object.entries(given).filter(([, value]) => value !== undefined);
    const tuning = { messageMs: 1, messageJitterMs: 1, diskMs: 1, ...Object.fromEntries(defined) };
    const observer = { trace: () => {}, opened: () => {} };
    const script = labScript(seed, size, { ...DEFAULT_LAB_OPTIONS, ...tuning });
    this.#world = new LabWorld(script, observer, (error) => this.#fail(error));
    const { queue, touched, hosts } = this.#world;
    this.#time = new Time({ queue, touched, waits: this.#waits, settle: ports.settle, turn: ports.turn });
    this.#door = new FrontDoor(queue, CLIENT_MS, {
      fail: (error) => this.#fail(error),
      services: (host, services) => recorded(services, (action) => this.#note(action), host.address + 1),
    });
    this.members = hosts.map((host) => new SimulatedMember(host, this.#door, (action) => this.#note(action)));
    for (const host of hosts) host.onDown = () => this.#door.drop(host);
    this.clock = this.#newHost().programClock;
    new Operator(this.#world).found();
  }

  /** @internal Resolves when all members serve. */
  static async start(
    size: number,
    options: SimulationOptions,
    ports: SimulationPorts,
  ): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster(size, options, ports);
    await cluster.until(() => cluster.members.every((member) => member.isServing), READY_MS_MAX);
    return cluster;
  }

  /** Simulated milliseconds since the beginning. */
  get now(): number {
    return this.#time.now;
  }

  /** The member that considers itself the leader; undefined while there is none. */
  get leader(): SimulatedMember | undefined {
    const host = this.#world.leader;
    return this.members.find((member) => member.name === host?.name);
  }

  /** All members but the leader. */
  get followers(): readonly SimulatedMember[] {
    const { leader } = this;
    return this.members.filter((member) => member !== leader);
  }

  /** Creates a client of `quoin/client` for this cluster. It is closed with the cluster. */
  client(options: SimulatedClientOptions = {}): Client {
    CLIENT_OPTIONS.check('client', options, this.#ports.warn);
    const { members, ...rest } = options;
    return this.attach(members, (endpoints, ports) => new Client({ ...rest, endpoints }, ports));
  }

  /** @internal Gives a client a machine of its own. */
  attach<C extends SimulatedClient>(
    members: readonly SimulatedMember[] | undefined,
    create: (endpoints: string[], ports: ClientPorts) => C,
  ): C {
    this.#checkOpen();
    const host = this.#newHost();
    const client = create(
      (members ?? this.members).map((member) => member.endpoint),
      host.ports,
    );
    this.#clients.set(client, host);
    return client;
  }

  #newHost(): ClientHost {
    return new ClientHost({
      queue: this.#world.queue,
      time: this.#time,
      waits: this.#waits,
      door: this.#door,
      random: { float: () => this.#prng.float(), bytes: (length) => this.#prng.bytes(length) },
      hostAt: (endpoint) => this.#hostAt(endpoint),
      warn: this.#ports.warn,
      fail: (error) => this.#fail(error, 'a timer or listener of the test threw'),
    });
  }

  #hostOf(client: SimulatedClient): ClientHost {
    const host = this.#clients.get(client);
    if (host === undefined)
      throw new TypeError('the argument must be a client that was created by this cluster');
    return host;
  }

  /**
   * Cuts one client off from all members. Its connections break and new ones are refused. With `silently`, its packets are held
   * back instead, so that it only finds out through timeouts.
   */
  cutOff(
    client: SimulatedClient,
    { silently = false }: { readonly silently?: boolean | undefined } = {},
  ): void {
    this.#hostOf(client).cutOff(silently);
  }

  /** Undoes {@link cutOff}. Packets that were held back arrive now. */
  reconnect(client: SimulatedClient): void {
    this.#hostOf(client).reconnect();
  }

  /** Freezes one client, like a long garbage collection: its timers do not fire and it receives nothing, while time goes on. */
  pause(client: SimulatedClient): void {
    this.#hostOf(client).pause();
  }

  /** Undoes {@link pause}. The client catches up as soon as time passes. */
  resume(client: SimulatedClient): void {
    const host = this.#hostOf(client);
    this.#world.queue.after(0, 'resume', () => host.resume());
  }

  /** Like {@link clock}, but its timers stop while this client is paused. */
  clockOf(client: SimulatedClient): ProgramClock {
    return this.#hostOf(client).programClock;
  }

  /** @internal For tests of the client itself. */
  timerCountOf(client: SimulatedClient): number {
    return this.#hostOf(client).timerCount;
  }

  #hostAt(endpoint: string): SimHost {
    const host = this.#world.hosts.find(({ name }) => endpoint === `${name}:2379`);
    if (host === undefined) throw new Error(`there is no member at ${endpoint}`);
    return host;
  }

  /** Lets `ms` simulated milliseconds pass. */
  async advance(ms: number): Promise<void> {
    checkValue(
      'advance: the time',
      ms,
      rule(MILLISECONDS.expected, (value) => NUMBER.accepts(value) && ms >= 0),
    );
    this.#checkOpen();
    this.#waits.noteAction();
    await this.#time.pass(ms);
    this.#throwFailure();
  }

  /**
   * Lets time pass until the function returns a truthy value or the promise settles, and resolves with that value. Rejects after
   * `timeoutMs` of simulated time, by default ten minutes.
   */
  until<T>(goal: () => T, timeoutMs?: number): Promise<Truthy<Awaited<T>>>;
  until<T>(goal: PromiseLike<T> | (() => T), timeoutMs?: number): Promise<T>;
  async until<T>(goal: PromiseLike<T> | (() => T), timeoutMs = UNTIL_MS_MAX): Promise<T> {
    checkValue('until: the goal', goal, GOAL);
    checkValue('until: the time limit', timeoutMs, MILLISECONDS);
    const end = this.now + timeoutMs;
    let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
    let isPending = false;
    const follow = (promise: PromiseLike<T>, isFinal: (value: T) => boolean): void => {
      isPending = true;
      promise.then(
        (value) => {
          isPending = false;
          if (isFinal(value)) outcome = { value };
        },
        (error: unknown) => {
          outcome = { error };
        },
      );
    };
    if (typeof goal !== 'function') follow(goal, () => true);
    for (;;) {
      if (outcome !== undefined) {
        if ('error' in outcome) throw outcome.error;
        return outcome.value;
      }
      const value = typeof goal === 'function' && !isPending ? goal() : undefined;
      if (isThenable<T>(value)) follow(value, Boolean);
      else if (value) return value;
      if (this.now >= end) break;
      await this.advance(STEP_MS);
    }
    const open = this.#waits.description;
    const problem = `until: the goal was not reached in ${timeoutMs} simulated milliseconds (seed ${this.seed})`;
    throw new Error(open === '' ? problem : `${problem}. The test waits for ${open}.`);
  }

  /** Cuts all links between members of different groups. A member that is in no group is alone. Clients still reach all. */
  partition(...groups: readonly (readonly SimulatedMember[])[]): void {
    for (const group of groups) checkValue('partition: each group', group, MEMBERS);
    const numbers = groups.map((group) => group.map((member) => member.number));
    this.#world.cuts.partition(numbers);
    this.#note({ kind: 'partition', groups: numbers });
  }

  /** Restores all links between members, and reconnects all clients. */
  heal(): void {
    this.#world.cuts.healAll();
    for (const host of this.#clients.values()) host.reconnect();
    this.#note({ kind: 'heal-all' });
  }

  /**
   * A URL fragment that replays the members' faults and the requests in the Raft Lab. Append it to `/lab/#` of any running
   * member. Undefined for fewer than three members.
   */
  get labFragment(): string | undefined {
    if (this.members.length < LAB_SIZE_MIN) return undefined;
    return encodeScript({ ...this.#world.script, actions: this.#actions });
  }

  #note(action: LabAction): void {
    this.#actions.push({ atMs: this.now, action });
  }

  #fail(cause: Error, what = 'a member failed'): void {
    this.#failure ??= new Error(`${what}: ${cause.message} (seed ${this.seed})`, { cause });
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw new Error('the simulated cluster is closed');
  }

  /** Closes all clients and stops all members. Rejects if a member has failed, or a timer of the test has thrown. */
  async close(): Promise<void> {
    this.#closing ??= Promise.all(
      [...this.#clients].map(([client, host]) => {
        client.close();
        host.resume();
        return client.shutdown?.();
      }),
    ).then(() => this.#time.stop());
    await this.#closing;
    this.#throwFailure();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** The options of `connect` that make sense in a simulation. */
export interface SimulatedClientOptions extends Omit<ClientOptions, 'endpoints'> {
  /** The members that the client knows. Default: all. */
  readonly members?: readonly SimulatedMember[] | undefined;
}

function isThenable<T>(value: unknown): value is PromiseLike<T> {
  return typeof (value as { then?: unknown } | null | undefined)?.then === 'function';
}
