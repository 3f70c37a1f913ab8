/** A scan of a table that can stop or be interrupted at any record, and then be resumed. */
import { ByteWriter, EMPTY_BYTES, successorOf } from '../../base/stdx/index.ts';
import type { BackendReader, Table } from './backend.ts';

export class TableScan {
  /** Where the scan continues. */
  from: Uint8Array;
  readonly table: Table;
  readonly #to: Uint8Array | undefined;
  /** A copy of the key that was visited last. */
  readonly #last = new ByteWriter(32);

  constructor(table: Table, from: Uint8Array = EMPTY_BYTES, to?: Uint8Array) {
    this.table = table;
    this.from = from;
    this.#to = to;
  }

  /** Visits the next records until `visit` returns false. Returns true if it has reached the end instead. */
  resume(reader: BackendReader, visit: (key: Uint8Array, value: Uint8Array) => boolean): boolean {
    const last = this.#last;
    last.reset();
    let goesOn = true;
    try {
      reader.scan(this.table, this.from, this.#to, (key, value) => {
        last.reset();
        last.raw(key);
        goesOn = visit(key, value);
        return goesOn;
      });
    } finally {
      if (last.len > 0) this.from = successorOf(last.view());
    }
    return goesOn;
  }
}
