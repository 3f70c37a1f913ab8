/** A cluster of whole members in this process, on simulated machines, with its network and its clock in the test's hands. */
import { Client, type ClientOptions } from '../client/index.js';
import {
  DEFAULT_LAB_OPTIONS,
  encodeScript,
  type LabAction,
  LabWorld,
  labScript,
  Operator,
  type TimedAction,
} from '../lab/index.js';
import type { Random } from '../platform/index.js';
import { SimClock, type SimHost } from '../sim/index.js';
import { assert, Prng } from '../stdx/index.js';
import { FrontDoor } from './front-door.js';
import { SimulatedMember } from './member.js';
import { recorded } from './recorded-requests.js';
import { Time } from './time.js';

export interface SimulationOptions {
  /** The same seed and the same calls make the same run. Default: a random one, which a failure names. */
  readonly seed?: number;
  /** How long a message takes between members, and how much longer at most. Defaults: 1 and 1. */
  readonly messageMs?: number;
  readonly messageJitterMs?: number;
  /** Share of the messages between members that get lost. Default: none. */
  readonly lossChance?: number;
  /** How long a write of a disk takes. Default: 1. */
  readonly diskMs?: number;
  /** Defaults: etcd's, 100 and 1000. */
  readonly heartbeatMs?: number;
  readonly electionMs?: number;
}

export interface SimulationPorts {
  /** Resolves when everything that promises hold back has run. */
  readonly settle: () => Promise<void>;
  /** Lets the real event loop take a turn. */
  readonly turn: () => Promise<void>;
  readonly randomSeed: () => number;
}

/** A test writes little, and a log's files are filled with zeros when they are made. */
const SMALL_SEGMENTS = { segmentBytesFirst: 64 * 1024, segmentBytesMax: 4 * 1024 * 1024 };
/** Between a client and a member. */
const CLIENT_MS = 0.5;
const MEMBERS_MAX = 7;
const READY_MS_MAX = 60_000;
/** Time passes in such steps while something is waited for. */
const STEP_MS = 10;
/** Requests that take longer have been lost. */
const UNTIL_MS_MAX = 600_000;
const LAB_SIZE_MIN = 3;
const OPEN_ENDED = /\/(Watch|LeaseKeepAlive|Observe)$/;

/** Members, their links and their time; made by `simulate`. Close it at the end of the test. */
export class SimulatedCluster implements AsyncDisposable {
  /** Replays the run: `simulate(size, { seed })`. */
  readonly seed: number;
  readonly members: readonly SimulatedMember[];
  readonly #world: LabWorld;
  readonly #time: Time;
  readonly #door: FrontDoor;
  readonly #prng: Prng;
  readonly #clients: Client[] = [];
  readonly #actions: TimedAction[] = [];
  #failure: Error | undefined;

  private constructor(size: number, options: SimulationOptions, ports: SimulationPorts) {
    assert(Number.isInteger(size) && size >= 1 && size <= MEMBERS_MAX, 'a cluster has 1 to 7 members');
    const { seed = ports.randomSeed(), ...given } = options;
    this.seed = seed;
    this.#prng = new Prng(seed ^ 0x5bd1e995);
    const tuning = { messageMs: 1, messageJitterMs: 1, diskMs: 1, ...given };
    const observer = { trace: () => {}, opened: () => {} };
    const script = labScript(seed, size, { ...DEFAULT_LAB_OPTIONS, ...tuning });
    this.#world = new LabWorld(script, observer, (error) => this.#fail(error), { segments: SMALL_SEGMENTS });
    const { queue, touched, hosts } = this.#world;
    this.#time = new Time({ queue, touched, settle: ports.settle, turn: ports.turn });
    this.#door = new FrontDoor(queue, CLIENT_MS, {
      fail: (error) => this.#fail(error),
      services: (host, services) => recorded(services, (action) => this.#note(action), host.address + 1),
    });
    this.members = hosts.map((host) => new SimulatedMember(host, this.#door, (action) => this.#note(action)));
    for (const host of hosts) host.onDown = () => this.#door.drop(host);
    new Operator(this.#world).found();
  }

  /** Resolves when all members serve. */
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

  /** The leader, as far as it knows itself; undefined while there is none. */
  get leader(): SimulatedMember | undefined {
    const host = this.#world.leader;
    return this.members.find((member) => member.name === host?.name);
  }

  get followers(): readonly SimulatedMember[] {
    const { leader } = this;
    return this.members.filter((member) => member !== leader);
  }

  /** The client of `quoin/client`, at home in this cluster. `members`: those it knows; default: all. */
  client({ members = this.members, ...options }: SimulatedClientOptions = {}): Client {
    const { queue } = this.#world;
    const clock = new SimClock({
      now: () => queue.now,
      later: (ms, label, run) => queue.after(ms, label, run),
    });
    const random: Random = {
      float: () => this.#prng.float(),
      bytes: (length) => this.#prng.bytes(length),
    };
    const client = new Client(
      { ...options, endpoints: members.map((member) => member.endpoint) },
      {
        clock,
        random,
        connect: ({ name }) => this.#door.connect(this.#hostAt(name)),
        tracer: {
          begin: (path) => {
            if (OPEN_ENDED.test(path)) return undefined;
            return { metadata: [], end: this.#time.begin() };
          },
        },
      },
    );
    this.#clients.push(client);
    return client;
  }

  #hostAt(endpoint: string): SimHost {
    const host = this.#world.hosts.find(({ name }) => endpoint === `${name}:2379`);
    if (host === undefined) throw new Error(`there is no member at ${endpoint}`);
    return host;
  }

  /** Lets so much simulated time pass. */
  async advance(ms: number): Promise<void> {
    await this.#time.pass(ms);
    this.#throwFailure();
  }

  /**
   * Lets time pass until something is so, or a promise settles, and resolves with its value. Rejects when that takes
   * more than `timeoutMs` of simulated time (default: ten minutes).
   */
  async until<T>(goal: Promise<T> | (() => T), timeoutMs = UNTIL_MS_MAX): Promise<T> {
    const end = this.now + timeoutMs;
    let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
    if (typeof goal !== 'function') {
      goal.then(
        (value) => {
          outcome = { value };
        },
        (error: unknown) => {
          outcome = { error };
        },
      );
    }
    while (this.now < end) {
      const value = typeof goal === 'function' ? goal() : undefined;
      if (typeof goal === 'function' && value) return value;
      if (outcome !== undefined) {
        if ('error' in outcome) throw outcome.error;
        return outcome.value;
      }
      await this.advance(STEP_MS);
    }
    throw new Error(`not so after ${timeoutMs} simulated milliseconds (seed ${this.seed})`);
  }

  /** Cuts every link between members of different groups; a member in none is alone. Clients still reach all. */
  partition(...groups: readonly (readonly SimulatedMember[])[]): void {
    const numbers = groups.map((group) => group.map((member) => member.number));
    this.#world.cuts.partition(numbers);
    this.#note({ kind: 'partition', groups: numbers });
  }

  /** Mends all links. */
  heal(): void {
    this.#world.cuts.healAll();
    this.#note({ kind: 'heal-all' });
  }

  /**
   * The fragment that opens the same cluster in the Raft Lab, under the same faults and requests at the same times: put
   * it behind the `#` of a Lab's address, such as a member's `/lab/`. Undefined for fewer than three members.
   */
  get labFragment(): string | undefined {
    if (this.members.length < LAB_SIZE_MIN) return undefined;
    return encodeScript({ ...this.#world.script, actions: this.#actions });
  }

  #note(action: LabAction): void {
    this.#actions.push({ atMs: this.now, action });
  }

  #fail(error: Error): void {
    this.#failure ??= error;
  }

  #throwFailure(): void {
    if (this.#failure === undefined) return;
    const { message } = this.#failure;
    throw new Error(`a member failed: ${message} (seed ${this.seed})`, { cause: this.#failure });
  }

  /** Ends clients and members; nothing of it is left. */
  async close(): Promise<void> {
    for (const client of this.#clients) client.close();
    this.#time.stop();
    this.#throwFailure();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

export interface SimulatedClientOptions extends Omit<ClientOptions, 'endpoints'> {
  readonly members?: readonly SimulatedMember[];
}
