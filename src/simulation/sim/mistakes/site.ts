/** The machines of a run with mistakes, their settings, and the service manager that restarts them. */
import type { Prng } from '../../../base/stdx/index.ts';
import type { EventQueue } from '../event-queue.ts';
import type { Death, FirstStart } from '../host-parts.ts';
import type { Volume } from '../memory-copies.ts';
import type { SimNetwork } from '../network/sim-network.ts';
import type { SimHost } from '../sim-host.ts';

const RESTART_MS_MIN = 500;
const RESTART_MS_MAX = 3000;
const POLL_MS = 50;

export type Flags = Required<Omit<FirstStart, 'autopilot'>> & Pick<FirstStart, 'autopilot'>;

/** What the checks know of the data on a volume. It outlasts a setting aside, until the member runs with other data. */
export interface DataFacts {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** Tells data apart that was created separately for one ID. */
  readonly birth: object;
  readonly origin: 'founded' | 'restored' | 'joined';
  readonly history?: string | undefined;
  readonly hasServed?: boolean;
  readonly isDamaged?: boolean;
  readonly isContradicted?: boolean;
  readonly wasForced?: boolean;
}

export interface Image {
  readonly volume: Volume;
  readonly data: DataFacts | undefined;
}

export const urlOf = (name: string): string => `http://${name}:2380`;

export class Machine {
  readonly host: SimHost;
  /** The right settings. */
  rightFlags: Flags;
  /** What is wrong with them at present. A process reads them at its start. */
  readonly wrongFlags = new Set<Partial<Flags>>();
  /** The settings of the latest process. */
  flags: Flags;
  /** The content of the size file. */
  size: number;
  data: DataFacts | undefined;
  startedAt = 0;
  /** A process acts on the size that it started with until another has held for a while. */
  wantedAtStart: readonly string[] = [];
  /** Since when the mounted volume has held data that was served. */
  servedSince = Number.POSITIVE_INFINITY;
  fullSince = Number.POSITIVE_INFINITY;
  /** The number of mistakes that keep the machine down. */
  holds = 0;

  constructor(host: SimHost, flags: (machine: Machine) => Flags, size: number) {
    this.host = host;
    this.size = size;
    this.rightFlags = flags(this);
    this.flags = this.rightFlags;
  }

  /** The names that the latest process wants as members. */
  get wantedNames(): string[] {
    const { initialCluster, autopilot } = this.flags;
    return [...initialCluster.keys()].slice(0, autopilot?.size?.());
  }
}

export class Site {
  readonly queue: EventQueue;
  readonly prng: Prng;
  readonly network: SimNetwork;
  /** The machines of the cluster. */
  readonly members: readonly Machine[];
  /** A second machine with a member's name, and a machine of another cluster. Both are off unless a mistake uses them. */
  readonly twin: Machine;
  readonly stranger: Machine;
  readonly machines: readonly Machine[];
  /** The volumes that exist, but are not mounted. */
  readonly unmounted = new Set<Image>();
  onEnding: (machine: Machine) => void = () => {};

  constructor(network: SimNetwork, machines: readonly Machine[]) {
    this.network = network;
    this.queue = network.queue;
    this.prng = network.prng;
    this.machines = machines;
    this.members = machines.slice(0, -2);
    this.twin = machines.at(-2)!;
    this.stranger = machines.at(-1)!;
    for (const machine of machines) this.#manage(machine);
  }

  #manage(machine: Machine): void {
    const { host } = machine;
    this.network.addName(urlOf(host.name), host.address);
    host.firstStart = () => {
      machine.flags = Object.assign({ ...machine.rightFlags }, ...machine.wrongFlags) as Flags;
      machine.startedAt = this.queue.now;
      machine.wantedAtStart = machine.wantedNames;
      return machine.flags;
    };
    host.onDown = () =>
      this.queue.after(this.prng.between(RESTART_MS_MIN, RESTART_MS_MAX), 'restart', () =>
        this.#start(machine),
      );
  }

  #start({ host, holds }: Machine): void {
    if (host.state === 'down' && !host.isAbsent && holds === 0) host.start();
  }

  switchOn(machine: Machine): void {
    machine.host.isAbsent = false;
    this.#start(machine);
  }

  switchOff({ host }: Machine): void {
    host.isAbsent = true;
    host.die('kill');
  }

  /** Resolves after a random time between the two bounds. */
  sleep(msMin: number, msMax = msMin): Promise<void> {
    return new Promise((resolve) => this.queue.after(this.prng.between(msMin, msMax), 'mistake', resolve));
  }

  /** Ends the process, by a signal or otherwise, and starts the next one when `meanwhile` is done. */
  async restart(machine: Machine, how: Death | 'stop', meanwhile?: () => unknown): Promise<void> {
    const { host } = machine;
    machine.holds++;
    this.onEnding(machine);
    if (how === 'stop') host.stop();
    else host.die(how);
    while (host.state !== 'down') await this.sleep(POLL_MS);
    await meanwhile?.();
    machine.holds--;
    this.#start(machine);
  }

  imageOf({ host, data }: Machine): Image {
    return { volume: host.cloneVolume(), data };
  }

  /** Mounts a volume, or an empty one, on a machine that is down. The previous volume is gone. */
  mount(machine: Machine, image: Image | undefined): void {
    if (image === undefined) machine.host.wipe();
    else machine.host.mount(image.volume);
    machine.data = image?.data;
    machine.servedSince = image?.data?.hasServed === true ? this.queue.now : Number.POSITIVE_INFINITY;
  }

  forgetData(machine: Machine): void {
    machine.data = undefined;
    machine.servedSince = Number.POSITIVE_INFINITY;
  }

  /** Like {@link mount}, but the previous volume lives on, and is returned. */
  exchange(machine: Machine, image: Image | undefined): Image {
    const previous = this.imageOf(machine);
    this.unmounted.add(previous);
    if (image !== undefined) this.unmounted.delete(image);
    this.mount(machine, image);
    return previous;
  }

  /** Some members in random order, at least `least` of them. */
  someMembers(least: number, most = this.members.length): Machine[] {
    return this.prng.shuffle([...this.members]).slice(0, this.prng.between(least, most));
  }
}
