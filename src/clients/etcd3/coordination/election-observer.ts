/** The leader of an election, as it changes. */
import { EventEmitter } from 'node:events';
import { hasReason } from '../../client/index.ts';
import { MultiRangeBuilder } from '../builders/multi-range-builder.ts';
import { WatchBuilder } from '../builders/watch-builder.ts';
import type { IKeyValue } from '../messages/common.ts';
import type { IWatchResponse } from '../messages/watch.ts';
import type { Scope } from '../scope.ts';
import type { Watcher } from './watcher.ts';

interface ObserverEvents {
  /** The leader proclaims something else, or another one leads; undefined: there is none. */
  change: [value: string | undefined];
  /** The observer connects again by itself. */
  disconnected: [error: Error];
  error: [error: Error];
}

export class ElectionObserver extends EventEmitter<ObserverEvents> {
  readonly #scope: Scope;
  readonly #candidates = new Map<string, IKeyValue>();
  #leader: IKeyValue | undefined;
  #watcher: Watcher | undefined;
  #isOver = false;

  constructor(scope: Scope) {
    super();
    this.#scope = scope;
  }

  get hasLeader(): boolean {
    return this.#leader !== undefined;
  }

  /** The leader's value; undefined without one. */
  leader(encoding?: BufferEncoding): string | undefined;
  leader(encoding: 'buffer'): Buffer | undefined;
  leader(encoding: BufferEncoding | 'buffer' = 'utf8'): string | Buffer | undefined {
    const value = this.#leader?.value;
    return encoding === 'buffer' ? value : value?.toString(encoding);
  }

  /** @internal Reads the current leader, and watches from there on. */
  async start(): Promise<this> {
    const { kv, prefix } = this.#scope;
    const { header, kvs } = await new MultiRangeBuilder(kv, prefix).exec();
    this.#candidates.clear();
    for (const candidate of kvs) this.#candidates.set(candidate.key.toString(), candidate);
    this.#elect();
    if (this.#isOver) return this;
    const watcher = new WatchBuilder(this.#scope).prefix('').afterRead(header.revision);
    this.#watcher = watcher;
    watcher.on('data', (response) => this.#onChanges(response));
    watcher.on('disconnected', (error) => this.emit('disconnected', error));
    watcher.on('error', (error) => this.#onError(error));
    return this;
  }

  async cancel(): Promise<void> {
    this.#isOver = true;
    await this.#watcher?.cancel();
  }

  #onChanges({ events }: IWatchResponse): void {
    for (const { type, kv } of events) {
      if (type === 'Put') this.#candidates.set(kv.key.toString(), kv);
      else this.#candidates.delete(kv.key.toString());
    }
    this.#elect();
  }

  #elect(): void {
    let leader: IKeyValue | undefined;
    for (const candidate of this.#candidates.values()) {
      if (leader === undefined || isBefore(candidate, leader)) leader = candidate;
    }
    if (leader !== undefined && isNested(leader)) leader = undefined;
    const before = this.#leader;
    this.#leader = leader;
    const isSame = leader && before ? leader.value.equals(before.value) : leader === before;
    if (!isSame) this.emit('change', this.leader());
  }

  #onError(error: Error): void {
    if (this.#isOver) return;
    // The changes that it has missed are gone, but it can read the current state.
    if (hasReason(error.cause, 'COMPACTED') || hasReason(error.cause, 'HISTORY_CHANGED'))
      this.start().catch((problem: Error) => this.emit('error', problem));
    else this.emit('error', error);
  }
}

/** Candidates wait for the keys of a nested election too, so nobody leads while one of them is the oldest. */
export function isNested({ key }: IKeyValue): boolean {
  return key.includes('/');
}

function isBefore(one: IKeyValue, other: IKeyValue): boolean {
  return BigInt(one.create_revision) < BigInt(other.create_revision);
}
