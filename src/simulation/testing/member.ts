/** One member of a simulated cluster, and the faults that a test can inject into its machine. */
import type { LabAction } from '../lab/index.ts';
import type { SimHost } from '../sim/index.ts';
import type { FrontDoor } from './front-door.ts';

/** A member and its machine. A fault takes effect at once; its consequences follow as time passes. */
export class SimulatedMember {
  /** The member's position, starting at 1. */
  readonly number: number;
  readonly name: string;
  /** Its address, which only clients of the same simulation can reach. */
  readonly endpoint: string;
  readonly #host: SimHost;
  readonly #door: FrontDoor;
  readonly #note: (action: LabAction) => void;
  readonly #usualWriteMs: number;

  /** @internal */
  constructor(host: SimHost, door: FrontDoor, note: (action: LabAction) => void) {
    this.number = host.address + 1;
    this.name = host.name;
    this.endpoint = `${host.name}:2379`;
    this.#host = host;
    this.#door = door;
    this.#note = note;
    this.#usualWriteMs = host.writeMsMax;
  }

  get isServing(): boolean {
    return this.#host.state === 'up';
  }

  get isLeader(): boolean {
    return this.#host.process?.node.role === 'leader';
  }

  /** Its id in the cluster; undefined while it is down. */
  get id(): bigint | undefined {
    return this.#host.memberId;
  }

  /** The last lines of its log. */
  get log(): readonly string[] {
    return this.#host.log;
  }

  /** Kills the process. With `losesUnsynced` the machine loses power, and writes that were not synced are lost. */
  crash({ losesUnsynced = false }: { readonly losesUnsynced?: boolean | undefined } = {}): void {
    this.#host.die(losesUnsynced ? 'power-failure' : 'kill');
    this.#note({ kind: 'crash', member: this.number, losesUnsynced });
  }

  /** Starts a crashed member again from its disk. */
  restart(): void {
    if (this.#host.state === 'down') this.#host.start();
    this.#note({ kind: 'restart', member: this.number });
  }

  /** Freezes the process until it is resumed. */
  pause(): void {
    this.#host.pause(Number.POSITIVE_INFINITY);
    this.#note({ kind: 'pause', member: this.number });
  }

  resume(): void {
    this.#host.resume();
    this.#note({ kind: 'resume', member: this.number });
  }

  /** Makes each disk write take up to `writeMs`. */
  slowDisk(writeMs: number): void {
    this.#host.writeMsMax = writeMs;
    this.#note({ kind: 'slow-disk', member: this.number, writeMs });
  }

  /** Leaves no free space on the disk. */
  fillDisk(): void {
    this.#host.mayFail = true;
    this.#host.disk.capacityBytes = 0;
  }

  /** Undoes {@link slowDisk} and {@link fillDisk}. */
  mendDisk(): void {
    this.#host.disk.capacityBytes = Number.POSITIVE_INFINITY;
    this.#host.writeMsMax = this.#usualWriteMs;
    this.#note({ kind: 'normal-disk', member: this.number });
  }

  /** Makes its clock run `rate` times as fast as the others. */
  setClockRate(rate: number): void {
    this.#host.clock.setRate(rate);
    this.#note({ kind: 'clock-rate', member: this.number, rate });
  }

  /** Closes its client connections and refuses new ones. Other members still reach it. */
  closeToClients(): void {
    this.#door.setOpen(this.#host, false);
  }

  openToClients(): void {
    this.#door.setOpen(this.#host, true);
  }
}
