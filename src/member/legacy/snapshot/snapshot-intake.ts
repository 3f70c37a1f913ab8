/** Receives a snapshot in the format of `snapshot-format.ts`. */

import { MalformedError } from '../../../base/stdx/index.js';
import type { Table } from '../../../store/mvcc/index.js';
import { isAppliedRecord, isIdentityRecord, writeIdentity } from '../../../store/state-machine/index.js';
import type { SnapshotHeader, SnapshotWriter } from '../../server/index.js';
import { type SnapshotIntakeParts, StateStaging } from '../../server/index.js';
import { SnapshotDecoder } from './snapshot-format.js';

export class SnapshotIntake implements SnapshotWriter {
  readonly #parts: SnapshotIntakeParts;
  readonly #decoder: SnapshotDecoder;
  readonly #staging: StateStaging;
  /** The record with the applied index, which is held back until the end. */
  #applied: readonly [table: Table, key: Uint8Array, value: Uint8Array] | undefined;
  #bytes = 0;

  constructor(parts: SnapshotIntakeParts) {
    this.#parts = parts;
    this.#decoder = new SnapshotDecoder({
      header: (header) => this.#checkHeader(header),
      record: (table, key, value) => this.#take(table, key, value),
    });
    this.#staging = new StateStaging(parts);
  }

  get recordCount(): number {
    return this.#decoder.recordCount;
  }

  get byteCount(): number {
    return this.#bytes;
  }

  async write(chunk: Uint8Array): Promise<void> {
    await this.#staging.attempt(async () => {
      this.#bytes += chunk.length;
      this.#decoder.push(chunk);
      while (this.#decoder.step()) {
        await this.#staging.commitGathered();
        await this.#staging.nextTurn();
      }
    });
  }

  async finish(): Promise<void> {
    await this.#staging.attempt(async () => {
      if (!this.#decoder.isComplete) throw new MalformedError('the snapshot ends too early');
      await this.#staging.settle();
      await this.#staging.load();
      const applied = this.#applied;
      if (applied === undefined) throw new MalformedError('the snapshot does not say how far it is');
      await this.#staging.complete(this.#parts.snapshot, (tx) => {
        writeIdentity(tx, this.#parts.identity);
        tx.put(...applied);
      });
    });
  }

  abort(): void {
    this.#staging.abort();
  }

  #checkHeader({ clusterId, index, term }: SnapshotHeader): void {
    const { snapshot, identity } = this.#parts;
    if (clusterId !== identity.clusterId) throw new MalformedError('the snapshot is of another cluster');
    if (index !== snapshot.index || term !== snapshot.term) {
      throw new MalformedError('the snapshot is not the one that was announced');
    }
  }

  #take(table: Table, key: Uint8Array, value: Uint8Array): void {
    if (isIdentityRecord(table, key)) throw new MalformedError('a snapshot says whose backend it was');
    if (isAppliedRecord(table, key)) {
      this.#applied = [table, key, value];
      return;
    }
    if (table === 'key') this.#parts.builder.add(key, value);
    this.#staging.put(table, key, value);
  }
}
