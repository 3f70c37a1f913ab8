/** Finds the records that hold a live key, for tools that read a file once and keep neither values nor a history. */
import { ByteWriter } from '../../base/stdx/index.ts';
import { KeyIndex } from './key-index/key-index.ts';
import { CheckedRecord } from './records/checked-record.ts';

export class LiveRecords {
  /** The number of live keys. */
  count = 0;
  readonly #index = new KeyIndex(1);
  readonly #marks = new ByteWriter();
  readonly #record = new CheckedRecord();

  /** Has 1 for each record so far that holds a live key, and 0 for the others. It changes with further records. */
  get marks(): Uint8Array {
    return this.#marks.view();
  }

  /** Takes a record of the table `key`, in the table's order. Throws MalformedError. */
  add(key: Uint8Array, value: Uint8Array): void {
    const index = this.#index;
    const marks = this.#marks;
    const { fields, isDelete } = this.#record.read(key, value);
    const { keyStart, keyEnd } = fields;
    const hash = index.hash(value, keyStart, keyEnd);
    let id = index.findHashed(hash, value, keyStart, keyEnd);
    if (id < 0) {
      id = index.add(hash, value, keyStart, keyEnd);
    } else {
      const previous = index.table.seq(id);
      this.count -= marks.buf[previous]!;
      marks.buf[previous] = 0;
    }
    index.table.setNewest(id, 0, 0, marks.len, 0, 0, 0);
    const mark = isDelete ? 0 : 1;
    marks.byte(mark);
    this.count += mark;
  }
}
