/** A candidate of an election: it leads while its key is the oldest. */

import { EventEmitter } from 'node:events';
import { isTransient, retry } from '../../client/index.ts';
import { ComparatorBuilder } from '../builders/comparator-builder.ts';
import { MultiRangeBuilder } from '../builders/multi-range-builder.ts';
import { PutBuilder } from '../builders/put-builder.ts';
import { SingleRangeBuilder } from '../builders/single-range-builder.ts';
import { WatchBuilder } from '../builders/watch-builder.ts';
import { NotCampaigningError } from '../errors.ts';
import { toBuffer } from '../range.ts';
import type { Scope } from '../scope.ts';
import { Lease } from './lease.ts';
import type { Watcher } from './watcher.ts';

interface CampaignEvents {
  elected: [];
  /** The campaign has failed: if this candidate led, another one may lead now. */
  error: [error: Error];
}

export class Campaign extends EventEmitter<CampaignEvents> {
  readonly #scope: Scope;
  readonly #lease: Lease;
  /** Resolves with the revision in which the candidate's key was made. */
  readonly #standing: Promise<string>;
  /** Proclaimed last; undefined if that failed. */
  #value: Buffer | undefined;
  #isOver = false;
  #hasWon = false;
  #failure: Error | undefined;
  #watcher: Watcher | undefined;
  readonly #unsubscribe: () => void;

  constructor(scope: Scope, value: string | Buffer, ttl: number) {
    super();
    this.#scope = scope;
    const first = toBuffer(value);
    this.#value = first;
    this.#lease = new Lease(scope, ttl);
    this.#lease.on('lost', (error) => this.#fail(error));
    this.#standing = this.#stand(first);
    this.#unsubscribe = scope.watches.onHistoryChange(() => {
      // A failed read proves nothing, and an ordinary compaction leads here too. So even a refusal ends only the check.
      const { ports, closing } = scope.connections.engine;
      const mayRetry = (error: unknown): boolean => !this.#isOver && isTransient((error as Error).cause);
      retry(ports, closing, () => this.#checkKey(), mayRetry).catch(
        (error) => error instanceof NotCampaigningError && this.#fail(error),
      );
    });
    this.#standing.then((revision) => this.#waitForElection(revision)).catch((error) => this.#fail(error));
  }

  /** Resolves when this candidate leads, and rejects if the campaign fails. Stays pending if it resigns first. */
  wait(): Promise<this> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#hasWon) return Promise.resolve(this);
    const elected = new Promise<this>((resolve, reject) => {
      const onElected = (): void => {
        this.off('error', onError);
        resolve(this);
      };
      const onError = (error: Error): void => {
        this.off('elected', onElected);
        reject(error);
      };
      this.once('elected', onElected);
      this.once('error', onError);
    });
    return this.#scope.connections.engine.wait('a campaign to be elected', elected);
  }

  /** Changes the value that the others see. */
  async proclaim(value: string | Buffer): Promise<void> {
    if (this.#isOver) throw new NotCampaigningError();
    const wanted = toBuffer(value);
    if (this.#value?.equals(wanted)) return;
    this.#value = wanted;
    try {
      const revision = await this.#standing;
      const id = await this.#lease.grant();
      const { succeeded } = await this.#ifStanding(id, revision).then(this.#put(id, wanted)).commit();
      if (!succeeded) throw new NotCampaigningError();
    } catch (error) {
      this.#value = undefined;
      throw error;
    }
  }

  /** The full key, including all namespaces, that holds the candidate's value. */
  async getCampaignKey(): Promise<string> {
    return this.#scope.prefix.bytes.toString() + (await this.#lease.grant());
  }

  /** Ends the campaign. If this candidate was the leader, the next one takes over. */
  async resign(): Promise<void> {
    this.#isOver = true;
    this.#unsubscribe();
    await this.#watcher?.cancel();
    await this.#lease.revoke();
  }

  async #stand(value: string | Buffer): Promise<string> {
    const id = await this.#lease.grant();
    const { header, succeeded } = await this.#ifStanding(id, 0).then(this.#put(id, value)).commit();
    if (!succeeded) throw new NotCampaigningError();
    return header.revision;
  }

  /** After a restore, the candidate's key may be gone or have an earlier value. */
  async #checkKey(): Promise<void> {
    const { kv, prefix } = this.#scope;
    const revision = await this.#standing;
    const id = await this.#lease.grant();
    const wanted = this.#value;
    const [found] = (await new SingleRangeBuilder(kv, prefix, id).exec()).kvs;
    if (found?.create_revision !== revision) throw new NotCampaigningError();
    if (wanted === undefined || wanted !== this.#value || wanted.equals(found.value)) return;
    await new ComparatorBuilder(kv, prefix)
      .and(id, 'Mod', '==', found.mod_revision)
      .then(this.#put(id, wanted))
      .commit();
  }

  #ifStanding(id: string, revision: string | number): ComparatorBuilder {
    const { kv, prefix } = this.#scope;
    return new ComparatorBuilder(kv, prefix).and(id, 'Create', '==', revision);
  }

  #put(id: string, value: string | Buffer): PutBuilder {
    const { kv, prefix } = this.#scope;
    return new PutBuilder(kv, prefix, id).value(value).lease(id);
  }

  /** Waits for the end of the candidate next before this one, again and again until there is none. */
  async #waitForElection(revision: string): Promise<void> {
    const { kv, prefix } = this.#scope;
    const id = await this.#lease.grant();
    while (!this.#isOver) {
      const earlier = new MultiRangeBuilder(kv, prefix)
        .maxCreateRevision(String(BigInt(revision) - 1n))
        .sort('Create', 'Descend')
        .limit(1);
      const { header, succeeded, responses } = await this.#ifStanding(id, revision).then(earlier).commit();
      if (!succeeded) throw new NotCampaigningError();
      const before = responses[0]!.response_range.kvs[0];
      if (before === undefined) {
        if (this.#isOver) return;
        this.#hasWon = true;
        this.emit('elected');
        return;
      }
      await this.#deleted(prefix.strip(before.key), header.revision);
    }
  }

  async #deleted(key: Buffer, readRevision: string): Promise<void> {
    const watcher = new WatchBuilder(this.#scope).key(key).only('delete').afterRead(readRevision);
    this.#watcher = watcher;
    await new Promise<void>((resolve) => {
      watcher.on('delete', () => resolve());
      watcher.on('end', () => resolve());
      // Its revision may be compacted by now: look again.
      watcher.on('error', () => resolve());
    });
    await watcher.cancel();
  }

  #fail(error: Error): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#unsubscribe();
    this.#failure = error;
    this.#watcher?.cancel();
    this.#lease.revoke().catch(() => {});
    // Not inside of whatever has failed: without a listener this ends the process, as with every emitter.
    queueMicrotask(() => this.emit('error', error));
  }
}
