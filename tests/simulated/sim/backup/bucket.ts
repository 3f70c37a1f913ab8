/** An object store in memory, whose requests take simulated time, fail and stall. */

import type { Prng } from '../../../../src/base/stdx/index.ts';
import {
  BackupError,
  type ObjectStore,
  RefusedError,
  type StoredObject,
} from '../../../../src/member/backup/index.ts';
import type { EventQueue } from '../../../../src/simulation/sim/index.ts';

const STALL_MS_MAX = 15_000;

export interface BucketFaults {
  readonly latencyMsMax: number;
  /** The chances of each request. Half of the failed writes and deletes take effect all the same. */
  readonly failureChance: number;
  readonly stallChance: number;
  /** The most names in one response. */
  readonly pageSize: number;
  readonly forbids: 'nothing' | 'overwriting' | 'overwriting and deleting';
}

/** A process that uses the bucket. */
export interface Caller {
  /** A dead process gets no response, but its requests still take effect. */
  isAlive(): boolean;
  onPut?(name: string, sentAt: number): void;
  onDelete?(name: string): void;
}

type Request = <T>(effect: () => T) => Promise<T>;

export class Bucket {
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #objects = new Map<string, Uint8Array>();
  /** In ascending order. */
  readonly #names: string[] = [];
  /** When the last request so far takes effect. */
  #busyUntil = 0;
  faults: BucketFaults;
  /** While there is one, every request fails. */
  outages = 0;
  capacityBytes = Number.POSITIVE_INFINITY;
  bytes = 0;
  readonly counts = { requests: 0, failedRequests: 0, stalledRequests: 0, refusals: 0, deletions: 0 };

  constructor(queue: EventQueue, prng: Prng, faults: BucketFaults) {
    this.#queue = queue;
    this.#prng = prng;
    this.faults = faults;
  }

  get names(): readonly string[] {
    return this.#names;
  }

  /** Resolves when the requests that were sent so far have taken effect. */
  idle(): Promise<void> {
    const ms = Math.max(this.#busyUntil - this.#queue.now, 0);
    return new Promise((resolve) => this.#queue.after(ms + 1, 'bucket', resolve));
  }

  /** For the checks: it never fails and takes no time, so that they see one moment of the archive. */
  direct(): ObjectStore {
    return this.#storeOf(
      async (effect) => effect(),
      { isAlive: () => true },
      () => {},
    );
  }

  connect(caller: Caller): ObjectStore {
    const pending = new Set<(error: Error) => void>();
    let isClosed = false;
    const request: Request = (effect) =>
      new Promise((resolve, reject) => {
        if (isClosed) return reject(new BackupError('the store is closed'));
        pending.add(reject);
        this.#queue.after(this.#drawLatencyMs(), 'bucket', () => {
          pending.delete(reject);
          try {
            const result = this.#serve(effect);
            if (caller.isAlive()) resolve(result);
          } catch (error) {
            if (caller.isAlive()) reject(error);
          }
        });
      });
    return this.#storeOf(request, caller, () => {
      isClosed = true;
      for (const reject of pending) reject(new BackupError('the store is closed'));
    });
  }

  #drawLatencyMs(): number {
    const isStalled = this.#prng.chance(this.faults.stallChance);
    this.counts.requests++;
    if (isStalled) this.counts.stalledRequests++;
    const ms = this.#prng.float() * (isStalled ? STALL_MS_MAX : this.faults.latencyMsMax);
    this.#busyUntil = Math.max(this.#busyUntil, this.#queue.now + ms);
    return ms;
  }

  #serve<T>(effect: () => T): T {
    if (this.outages === 0 && !this.#prng.chance(this.faults.failureChance)) return effect();
    this.counts.failedRequests++;
    if (this.outages === 0 && this.#prng.chance(0.5)) effect();
    throw new BackupError('the bucket did not respond');
  }

  #storeOf(request: Request, caller: Caller, close: () => void): ObjectStore {
    const page = (folder: string, after: string, size: number): StoredObject[] =>
      this.#page(folder, after, size);
    const sizeMax = this.faults.pageSize;
    async function* sizes(folder: string, after = '', pageSize = sizeMax): AsyncGenerator<StoredObject> {
      const size = Math.min(pageSize, sizeMax);
      for (let last = after; ;) {
        const objects = await request(() => page(folder, last, size + 1));
        yield* objects.slice(0, size);
        if (objects.length <= size) return;
        last = objects[size - 1]!.name;
      }
    }
    return {
      url: 'memory://archive',
      put: (name, bytes) => {
        const copy = bytes.slice();
        const sentAt = this.#queue.now;
        return request(() => {
          this.#put(name, copy);
          caller.onPut?.(name, sentAt);
        });
      },
      get: (name) => request(() => this.#objects.get(name)),
      delete: (name) => request(() => this.#delete(name, caller)),
      async *list(folder, after, pageSize) {
        for await (const { name } of sizes(folder, after, pageSize)) yield name;
      },
      sizes,
      close,
    };
  }

  #put(name: string, bytes: Uint8Array): void {
    const old = this.#objects.get(name);
    if (old !== undefined && this.faults.forbids !== 'nothing') this.#refuse(`${name} is locked`, false);
    if (this.bytes + bytes.length > this.capacityBytes) this.#refuse('the bucket is full', true);
    if (old === undefined) this.#names.splice(this.#positionOf(name), 0, name);
    this.#objects.set(name, bytes);
    this.bytes += bytes.length - (old?.length ?? 0);
  }

  #delete(name: string, caller: Caller): void {
    const old = this.#objects.get(name);
    if (old === undefined) return;
    if (this.faults.forbids === 'overwriting and deleting') this.#refuse(`${name} is locked`, false);
    this.#names.splice(this.#positionOf(name), 1);
    this.#objects.delete(name);
    this.bytes -= old.length;
    this.counts.deletions++;
    caller.onDelete?.(name);
  }

  #refuse(message: string, isFull: boolean): never {
    this.counts.refusals++;
    throw new RefusedError(message, isFull);
  }

  #page(folder: string, after: string, size: number): StoredObject[] {
    const objects: StoredObject[] = [];
    for (let at = this.#positionOf(after > folder ? after : folder); objects.length < size; at++) {
      const name = this.#names[at];
      if (name === undefined || !name.startsWith(folder)) break;
      if (name !== after) objects.push({ name, bytes: this.#objects.get(name)!.length });
    }
    return objects;
  }

  /** The position of the first name that is not before `name`. */
  #positionOf(name: string): number {
    let [low, high] = [0, this.#names.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#names[middle]! < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
