/** Stalls disks for seconds, and crashes members meanwhile. It has its own random numbers, so that it does not shift the other faults of a seed. */
import { Prng } from '../../../base/stdx/index.ts';
import type { EventQueue } from '../event-queue.ts';
import type { FaultCounts } from '../fault-counts.ts';
import type { SimHost } from '../sim-host.ts';

/** Around the election timeout, well above it, and above the request timeout, after which a member turns clients away. */
const STALL_MS_MAX = [1500, 5000, 15_000];
/** The longest pause between two looks at a member that is to crash. */
const LOOK_MS_MAX = 2000;

export interface StallNemesisParts {
  readonly seed: number;
  readonly queue: EventQueue;
  readonly counts: FaultCounts;
  readonly hosts: readonly SimHost[];
}

/** Stalls the disk of the log, of the backend or both on these machines, and returns the function that ends that. */
export function stallDisks(hosts: readonly SimHost[], prng: Prng): () => void {
  const names = prng.pick([['log'], ['backend'], ['log', 'backend']] as const);
  const ends = hosts.flatMap(({ devices }) => names.map((name) => devices[name].stall()));
  return () => {
    for (const end of ends.splice(0)) end();
  };
}

function isAheadOfLog({ process }: SimHost): boolean {
  return process !== undefined && process.member.machine.appliedIndex > process.log.lastIndex();
}

export class StallNemesis {
  readonly #parts: StallNemesisParts;
  readonly #prng: Prng;
  readonly #ends: (() => void)[] = [];
  #active = true;

  constructor(parts: StallNemesisParts) {
    this.#parts = parts;
    this.#prng = new Prng(parts.seed ^ 0x3d4d51cb);
  }

  start(): void {
    const meanMs = this.#prng.pick([0, 0, 5000, 12_000]);
    if (meanMs > 0) this.#repeat(meanMs);
  }

  stop(): void {
    this.#active = false;
    for (const end of this.#ends) end();
  }

  #after(ms: number, act: () => void): void {
    this.#parts.queue.after(ms, 'fault', () => {
      if (this.#active) act();
    });
  }

  #repeat(meanMs: number): void {
    this.#after(-Math.log(1 - this.#prng.float()) * meanMs, () => {
      this.#stall();
      this.#repeat(meanMs);
    });
  }

  #stall(): void {
    const { hosts, counts } = this.#parts;
    const prng = this.#prng;
    const running = hosts.filter(({ state }) => state !== 'down');
    if (running.length === 0) return;
    const victim = (prng.chance(0.4) && running.find(({ isLeader }) => isLeader)) || prng.pick(running);
    const end = stallDisks(prng.chance(0.1) ? hosts : [victim], prng);
    const ms = prng.pick(STALL_MS_MAX) * (0.3 + 0.7 * prng.float());
    counts.stalls++;
    this.#ends.push(end);
    this.#after(ms, end);
    // An election meanwhile may replace entries that the stalled log is writing.
    if (prng.chance(0.2))
      this.#after(ms * prng.float(), () => this.#crash(hosts.find(({ isLeader }) => isLeader)));
    if (prng.chance(0.25)) this.#after(ms * prng.float(), () => this.#crash(victim));
    else if (prng.chance(0.6)) this.#crashWhenAhead(victim, ms);
  }

  /** Beside the other faults, a member is rarely ahead of its log at a random moment. */
  #crashWhenAhead(host: SimHost, leftMs: number): void {
    const ms = this.#prng.float() * LOOK_MS_MAX;
    if (ms >= leftMs) return;
    this.#after(ms, () => (isAheadOfLog(host) ? this.#crash(host) : this.#crashWhenAhead(host, leftMs - ms)));
  }

  #crash(host: SimHost | undefined): void {
    if (host?.process === undefined) return;
    const { counts } = this.#parts;
    counts.stallCrashes++;
    if (isAheadOfLog(host)) counts.crashesAheadOfLog++;
    const how = this.#prng.pick(['power-failure', 'power-failure', 'kill', 'stop'] as const);
    if (how !== 'stop') host.die(how);
    else if (host.state === 'up' || host.state === 'joining') host.stop();
  }
}
