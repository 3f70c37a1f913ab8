/**
 * A machine and the member that runs on it, across restarts. The disk and the backend survive, and the next
 * process starts from what the last one left there. Everything that a process has in flight dies with it:
 * timers, disk completions and calls.
 */

import { BootstrapError, type NetworkIdentity, type RaftChoices } from '../lifecycle/index.js';
import type { Sha1 } from '../membership/index.js';
import type { LogLevel, LogSink, Random } from '../platform/index.js';
import type { Entry, Message, TraceEvent } from '../raft/index.js';
import { type Member, type PeerNetwork, VersionMonitor } from '../server/index.js';
import { AssertionError, assert, DamageError, type Prng, untilDamage } from '../stdx/index.js';
import { MemoryBackend, MemoryDisk } from '../storage/index.js';
import type { PilotedParts, PilotedProcess } from './autopilot/piloted-process.js';
import type { AppliedLog } from './check/applied-log.js';
import { MemberCheck } from './check/member-check.js';
import type { RaftTraffic } from './check/raft-traffic.js';
import type { DamageHandler } from './damage/handler.js';
import type { EventQueue } from './event-queue.js';
import type { FaultCounts } from './fault-counts.js';
import { type MemberProcess, openProcess } from './member-process.js';
import type { Machine } from './network/machine.js';
import { SimPeerNetwork } from './network/peer-network.js';
import { type ClusterNews, SimHttp } from './network/sim-http.js';
import type { SimNetwork } from './network/sim-network.js';
import type { OldBehaviour } from './old-behaviour.js';
import type { SimulationOptions } from './options.js';
import type { PortWrappers } from './port-wrappers.js';
import type { SimProtocol } from './protocol.js';
import { SimCall, type SimCallListener } from './sim-call.js';
import { SimClock } from './sim-clock.js';
import { SimEtcdNetwork } from './web/sim-etcd-network.js';
import type { SimWeb } from './web/sim-web.js';

/** Parts that all hosts of a run share. */
export interface HostParts {
  readonly queue: EventQueue;
  readonly network: SimNetwork;
  /** Carries etcd's peer protocol byte by byte. Without it, members exchange whole Raft messages over `network`. */
  readonly web?: SimWeb | undefined;
  /** The response that the member at an address gives to a joining member. */
  readonly newsAt: (address: number) => ClusterNews | undefined;
  readonly traffic: RaftTraffic;
  readonly applied: AppliedLog;
  /** Hosts on which something has happened since they were last checked. */
  readonly touched: Set<SimHost>;
  readonly prng: Prng;
  readonly options: Pick<SimulationOptions, 'member' | 'writeMsMax'>;
  readonly counts: FaultCounts;
  readonly sha1: Sha1;
  readonly protocol: SimProtocol;
  readonly wrappers: PortWrappers;
  readonly oldBehaviour: OldBehaviour | undefined;
  /** Default: yes. */
  readonly preVote?: boolean;
  readonly raft?: Omit<RaftChoices, 'trace'>;
  /** Returns the duration of a write, up to `msMax`. Default: a random one. */
  readonly writeMs?: (msMax: number) => number;
  readonly observer?: HostObserver | undefined;
  /** Receives errors from callbacks whose exceptions the member would otherwise treat as its own. */
  readonly fail: (error: Error) => void;
}

/** Observes machines. It changes nothing, unless it wants to see the effect of a change. */
export interface HostObserver {
  trace(host: SimHost, event: TraceEvent): void;
  /** Called just before a process starts to participate. */
  opened(host: SimHost, opened: MemberProcess): void;
}

/** How a process dies: with or without losing the page cache. */
export type Death = 'power-failure' | 'kill';

/** An operator's settings for a member's first start. */
export interface FirstStart {
  readonly initialCluster: ReadonlyMap<string, readonly string[]>;
  readonly initialClusterState: 'new' | 'existing';
}

export interface HostSettings {
  readonly name: string;
  readonly address: number;
}

/** One process's connection to the other members. */
interface NetworkEnd extends PeerNetwork {
  /** This member's own version; undefined if the protocol has none. */
  readonly version?: () => string;
  /** Called when the process dies. Without power, its operating system dies too. */
  die(hasPower: boolean): void;
}

const LOG_LINES_KEPT = 40;
/** A graceful stop that takes longer is ended by a kill, as init systems do. */
const STOP_MS_MAX = 30_000;

export class SimHost implements Machine {
  readonly name: string;
  readonly address: number;
  readonly clock: SimClock;
  /** Longest write; faults raise it. */
  writeMsMax: number;
  /** The last lines of the member's log, for the report of a failure. */
  readonly log: string[] = [];
  /** `joining`: takes part, but does not serve yet. */
  state: 'down' | 'starting' | 'joining' | 'up' | 'stopping' = 'down';
  disk!: MemoryDisk;
  backend!: MemoryBackend;
  /** True if an injected fault may make this process stop or fail to start. */
  mayFail = false;
  /** The process has found that it must stop and acknowledges nothing any more. */
  fatal: Error | undefined;
  /** True if the machine is not in the cluster: nothing runs on it, and its disk is empty. */
  isAbsent = true;
  /** Asked at each start; undefined: not now. */
  firstStart: () => FirstStart | undefined = () => undefined;
  /** Called when the member starts serving. */
  onUp: (() => void) | undefined;
  onDown: (() => void) | undefined;
  onRemoved: (() => void) | undefined;
  /** Makes the autopilot of each process, if the member has one. */
  pilot: ((parts: PilotedParts) => PilotedProcess) | undefined;
  damage: DamageHandler | undefined;
  #piloted: PilotedProcess | undefined;
  readonly #parts: HostParts;
  readonly #calls = new Set<SimCall>();
  #process: MemberProcess | undefined;
  /** The settings with which a process started on these disks. */
  #lastStart: FirstStart | undefined;
  #end: NetworkEnd | undefined;
  /** Changes whenever a process starts or exits. */
  #life = 0;
  #lives = 0;
  #pausedUntil = 0;
  /** Work that waits for an indefinite pause to end. */
  #asleep: (() => void)[] = [];
  readonly #check: MemberCheck;
  readonly #random: Random;

  constructor(parts: HostParts, settings: HostSettings) {
    this.#parts = parts;
    this.#random = { float: () => parts.prng.float(), bytes: (length) => parts.prng.bytes(length) };
    this.name = settings.name;
    this.address = settings.address;
    this.#check = new MemberCheck(settings.name, parts.traffic, parts.applied);
    this.clock = new SimClock({
      now: () => parts.queue.now,
      later: (ms, label, fn) => this.later(ms, label, fn),
    });
    this.writeMsMax = parts.options.writeMsMax;
    this.wipe();
  }

  /** Puts empty disks into the machine. */
  wipe(): void {
    assert(this.state === 'down', 'disks are changed while nothing runs');
    this.#lastStart = undefined;
    this.disk = new MemoryDisk({
      schedule: (operation, bytes, complete) => {
        const ms = operation === 'read' ? 0.01 : this.#writeMs() + bytes / 500_000;
        this.later(ms, operation, complete);
      },
    });
    this.wipeBackend();
  }

  wipeBackend(): void {
    const { prng } = this.#parts;
    this.backend = new MemoryBackend({
      schedule: (complete) => this.later(0.1 + prng.float() * 3 * this.writeMsMax, 'commit', complete),
    });
  }

  #writeMs(): number {
    const { writeMs, prng } = this.#parts;
    return writeMs === undefined ? prng.float() * this.writeMsMax : writeMs(this.writeMsMax);
  }

  get life(): number {
    return this.#life;
  }

  get lives(): number {
    return this.#lives;
  }

  get process(): MemberProcess | undefined {
    return this.#process;
  }

  /** The id of the member that runs here; undefined while none does. */
  get memberId(): bigint | undefined {
    return this.#process?.member.options.memberId;
  }

  get isLeader(): boolean {
    return this.#check.isLeader;
  }

  localTime(): number {
    return this.clock.now();
  }

  /** Runs `fn` in the current process after `ms` simulated milliseconds. */
  later(ms: number, label: string, fn: () => void): void {
    const life = this.#life;
    this.#parts.queue.after(ms, label, () => {
      if (life === this.#life) this.whenAwake(label, fn);
    });
  }

  whenAwake(label: string, fn: () => void): void {
    const { queue } = this.#parts;
    if (this.#pausedUntil === Number.POSITIVE_INFINITY) {
      this.#asleep.push(() => this.later(0, label, fn));
      return;
    }
    if (queue.now < this.#pausedUntil) return this.later(this.#pausedUntil - queue.now, label, fn);
    this.#parts.touched.add(this);
    untilDamage(fn);
  }

  /** Suspends the process for `ms` while the rest of the simulation continues. */
  pause(ms: number): void {
    this.#pausedUntil = this.#parts.queue.now + ms;
  }

  get isPaused(): boolean {
    return this.#parts.queue.now < this.#pausedUntil;
  }

  /** Ends a pause; what has gathered meanwhile comes in its order. */
  resume(): void {
    this.#pausedUntil = 0;
    for (const wake of this.#asleep.splice(0)) wake();
  }

  start(): void {
    assert(this.state === 'down' && !this.isAbsent, 'a life begins when the last one is over');
    // Once a log exists, these settings are ignored.
    const firstStart = this.firstStart() ?? this.#lastStart;
    if (firstStart === undefined) return this.onDown?.();
    this.#parts.web?.lightUp(this.address);
    this.state = 'starting';
    this.#lives++;
    const life = ++this.#life;
    const rejected = (error: unknown): void => {
      if (life === this.#life) this.#onStartFailed(error as Error, firstStart);
    };
    const repair = async (error: unknown): Promise<void> => {
      if (life !== this.#life || this.damage === undefined || !(error instanceof DamageError)) throw error;
      if (this.state !== 'starting') return;
      await this.damage.repair(error, this.#random, this.#sink());
      if (life === this.#life) this.die('kill');
    };
    const opening = this.#open(life, firstStart);
    (this.damage === undefined ? opening : opening.catch(repair)).catch(rejected);
  }

  async #open(life: number, firstStart: FirstStart): Promise<void> {
    const { options, prng, wrappers, sha1, traffic, network, newsAt, observer, protocol } = this.#parts;
    const { name } = this;
    const trace = observer === undefined ? null : (event: TraceEvent) => observer.trace(this, event);
    const later = (fn: () => void): void => this.later(0, 'wrapper', fn);
    const random = this.#random;
    const settings = {
      name,
      tuning: options.member,
      ...firstStart,
      oldBehaviour: this.#parts.oldBehaviour,
      hashSeed: prng.uint32(),
      isUnverified: wrappers.backend !== undefined,
      preVote: this.#parts.preVote ?? true,
      raft: { ...this.#parts.raft, trace },
    };
    const events = { onFatal: (error: Error) => this.#onFatal(error), onRemoved: () => this.#onRemoved() };
    const shared = { clock: this.clock, random, sink: this.#sink(), sha1, events };
    if (this.damage !== undefined) await this.damage.refuseMarked();
    if (life !== this.#life) return;
    this.#piloted = this.pilot?.({ ...shared, web: this.#parts.web!, machine: this });
    const opened = await openProcess(settings, {
      disk: wrappers.disk?.(this.disk, later) ?? this.disk,
      backend: wrappers.backend?.(this.backend, later) ?? this.backend,
      ...shared,
      pilot: this.#piloted?.ports,
      http: new SimHttp(network, this, newsAt, protocol === 'etcd'),
      protocol,
      openNetwork: (self) => this.#openNetwork(self, random, firstStart.initialCluster.get(name) ?? []),
      observer: { applied: (entry, revision) => this.#noteApplied(entry, revision) },
    });
    if (life !== this.#life) return;
    const { member } = opened;
    this.damage?.beforeJoining(member.raftStatus());
    traffic.restarted(member.raftStatus());
    this.#process = { ...opened, services: wrappers.services?.(opened.services) ?? opened.services };
    observer?.opened(this, opened);
    this.#check.forget();
    this.#lastStart = firstStart;
    this.state = 'joining';
    this.#piloted?.attach(member);
    await member.start();
    if (life !== this.#life || this.state !== 'joining') return;
    this.#watchVersions(member);
    this.damage?.scrub(opened, this.#sink());
    this.state = 'up';
    this.onUp?.();
  }

  /** As in a server, the leader maintains the cluster version. */
  #watchVersions(member: Member): void {
    const { questions, version } = this.#end ?? {};
    if (questions === undefined || version === undefined) return;
    new VersionMonitor(member, questions, { clock: this.clock, sink: this.#sink() }, version).start();
  }

  /** A violation is not the member's own error. */
  #noteApplied(entry: Entry, revision: number): void {
    const { applied, fail } = this.#parts;
    try {
      applied.note(this.name, entry, revision);
    } catch (error) {
      fail(error as Error);
    }
  }

  #openNetwork(self: NetworkIdentity, random: Random, peerUrls: readonly string[]): NetworkEnd {
    const { network, web, options } = this.#parts;
    const eavesdrop = (message: Message): void => this.#overhear(message);
    if (web === undefined) {
      this.#end = new SimPeerNetwork(network, this, self, eavesdrop, this.#parts.protocol === 'etcd');
      return this.#end;
    }
    this.#end = new SimEtcdNetwork({
      web,
      machine: this,
      self,
      peerUrls,
      state: () => this.#process?.member.machine,
      clock: this.clock,
      random,
      log: this.#sink(),
      electionMs: options.member.electionMs,
      eavesdrop,
      others: this.#piloted,
    });
    return this.#end;
  }

  #overhear(message: Message): void {
    const { traffic, fail } = this.#parts;
    try {
      traffic.note(message, () => this.#process!.member.raftStatus().confState.voters);
    } catch (error) {
      fail(error as Error);
    }
  }

  #sink(): LogSink {
    return {
      log: (level: LogLevel, message, fields = {}) => {
        const { counts, queue } = this.#parts;
        if (message.startsWith('an unfinished write was cut')) counts.tornTails++;
        if (message.startsWith('the disk is full')) counts.diskFullRetries++;
        const words = Object.entries(fields).map(([name, value]) => `${name}=${String(value)}`);
        this.log.push(`${queue.now.toFixed(1)} ${this.name} ${level} ${message} ${words.join(' ')}`);
        if (this.log.length > LOG_LINES_KEPT) this.log.shift();
      },
    };
  }

  #onStartFailed(error: Error, firstStart: FirstStart): void {
    const { counts, fail } = this.#parts;
    counts.failedStarts++;
    // A joiner's information may be old.
    const isMisled = firstStart.initialClusterState === 'existing' && error instanceof BootstrapError;
    if (!(this.mayFail || isMisled) || error instanceof AssertionError) fail(error);
    this.die('kill');
  }

  /**
   * A server exits at once. Here it keeps running briefly, so that an acknowledgement after the failure is
   * detected.
   */
  #onFatal(error: Error): void {
    const { counts, fail, queue, prng } = this.#parts;
    counts.memberStops++;
    this.fatal = error;
    if (error instanceof DamageError && this.damage !== undefined) void this.damage.mark(error);
    else if (!this.mayFail || error instanceof AssertionError) fail(error);
    const life = this.#life;
    queue.after(prng.float() * 20, 'exit', () => {
      if (life === this.#life) this.die('kill');
    });
  }

  /** A removed server exits, and does so again after every restart. */
  #onRemoved(): void {
    this.#parts.counts.removedStops++;
    this.onRemoved?.();
    const life = this.#life;
    this.#parts.queue.after(0, 'exit', () => {
      if (life === this.#life) this.die('kill');
    });
  }

  /** Kills the process. The next one starts from what this leaves on the disk. */
  die(death: Death): void {
    if (this.state === 'down') return;
    const { prng, wrappers } = this.#parts;
    this.#life++;
    this.state = 'down';
    this.#process = undefined;
    this.#check.forget();
    this.#end?.die(death === 'kill');
    this.#piloted?.die(death === 'kill');
    this.damage?.die(death === 'kill');
    this.#end = undefined;
    this.#pausedUntil = 0;
    this.#asleep = [];
    this.fatal = undefined;
    this.mayFail = false;
    this.disk.halt();
    this.disk = death === 'kill' ? this.disk.killClone() : this.disk.crashClone(prng);
    this.backend = this.backend.crashClone(prng);
    wrappers.beforeRestart?.(this.disk, prng);
    const calls = [...this.#calls];
    this.#calls.clear();
    for (const call of calls) call.cut();
    this.onDown?.();
  }

  /** Shuts down gracefully, as on SIGTERM. */
  stop(): void {
    const opened = this.#process;
    if (this.fatal instanceof DamageError) return;
    if ((this.state !== 'up' && this.state !== 'joining') || opened === undefined) return;
    this.state = 'stopping';
    const life = this.#life;
    const close = async (): Promise<void> => {
      if (this.#piloted !== undefined) await this.#piloted.depart();
      if (this.damage !== undefined) await this.damage.stopScrub();
      await opened.member.handOver();
      await opened.member.stop();
      await opened.wal.close();
      await opened.backend.close();
    };
    const over = (): void => {
      if (life === this.#life) this.die('kill');
    };
    close().then(over, (error: unknown) => {
      if (life === this.#life && !this.mayFail) this.#parts.fail(error as Error);
      over();
    });
    this.#parts.queue.after(STOP_MS_MAX, 'stop-timeout', over);
  }

  /** Begins a call; its first message, if any, arrives a little later. */
  call(path: string, first: Uint8Array | undefined, listener: SimCallListener, user = 'root'): SimCall {
    const call: SimCall = new SimCall(path, user, {
      message: (bytes) => listener.message(bytes),
      end: (code, message) => {
        this.#calls.delete(call);
        listener.end(code, message);
      },
      lost: () => listener.lost(),
    });
    this.#calls.add(call);
    this.later(this.#parts.prng.float() * 0.2, 'request', () => {
      const handler = this.#process?.services.get(path);
      assert(handler !== undefined, 'clients call methods that exist, of a member that serves');
      if (call.finished) return;
      if (handler.kind === 'unary') handler.handle(call, first!, 0, first!.length);
      else handler.handle(call);
      if (handler.kind === 'stream' && first !== undefined) call.write(first);
    });
    return call;
  }

  /** Between two events: what must hold of this member at any time. */
  assertInvariants(): void {
    const member = this.#process?.member;
    if (member !== undefined && this.fatal === undefined) this.#check.look(member);
  }
}
