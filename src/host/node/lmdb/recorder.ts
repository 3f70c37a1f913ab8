import { assert } from '../../../base/stdx/index.ts';
import type { BackendTransaction, Table } from '../../../store/mvcc/index.ts';

/** lmdb's limit with pages of 4 KiB. Revision keys have 17 bytes. */
export const KEY_BYTES_MAX = 1978;

/** Collects the next writes in reused parallel arrays, so that nothing is allocated per operation. */
export class Recorder implements BackendTransaction {
  readonly tables: Table[] = [];
  readonly keys: (Uint8Array | undefined)[] = [];
  readonly values: (Uint8Array | undefined)[] = [];
  count = 0;
  #open = false;

  begin(): void {
    assert(!this.#open, 'a transaction is not filled within another');
    this.#open = true;
  }

  end(): void {
    this.#open = false;
  }

  put(table: Table, key: Uint8Array, value: Uint8Array): void {
    this.#add(table, key, value);
  }

  delete(table: Table, key: Uint8Array): void {
    this.#add(table, key, undefined);
  }

  cutTo(count: number): void {
    this.keys.fill(undefined, count, this.count);
    this.values.fill(undefined, count, this.count);
    this.count = count;
  }

  #add(table: Table, key: Uint8Array, value: Uint8Array | undefined): void {
    assert(this.#open, 'a transaction is written only while it is filled');
    assert(
      key.length > 0 && key.length <= KEY_BYTES_MAX,
      'backend keys are neither empty nor longer than lmdb allows',
    );
    const at = this.count++;
    this.tables[at] = table;
    this.keys[at] = key;
    this.values[at] = value;
  }
}
