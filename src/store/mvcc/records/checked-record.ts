/** Reads a record of the table `key` that comes from a database or a file, and checks that a store can have written it. */
import { ByteReader, MalformedError } from '../../../base/stdx/index.ts';
import { REVISION_MAX } from '../limits.ts';
import { KeyValueFields } from './key-value.ts';
import { isRevisionKey, isTombstoneKey, mainOfRevisionKey, subOfRevisionKey } from './revision-key.ts';

/** No transaction has more changes than this. */
const SUB_REVISION_MAX = 2 ** 31 - 1;

/** Its fields are those of the record that was read last. */
export class CheckedRecord {
  readonly fields = new KeyValueFields();
  main = 0;
  sub = 0;
  isDelete = false;
  readonly #reader = new ByteReader();

  /** Throws MalformedError. */
  read(key: Uint8Array, value: Uint8Array): this {
    if (!isRevisionKey(key)) throw new MalformedError('the key is not a revision');
    const { fields } = this;
    const main = (this.main = mainOfRevisionKey(key));
    this.sub = subOfRevisionKey(key);
    if (main > REVISION_MAX || this.sub > SUB_REVISION_MAX)
      throw new MalformedError('the revision is out of bounds');
    const isDelete = (this.isDelete = isTombstoneKey(key));
    this.#reader.reset(value);
    fields.read(this.#reader);
    // `snapshot restore --bump-revision` writes an empty record. As in etcd, it is a put of the empty key, which no request can name.
    if (value.length === 0 && !isDelete) {
      fields.createRevision = fields.modRevision = main;
      fields.version = 1;
    } else if (fields.keyEnd === fields.keyStart) {
      throw new MalformedError('the KeyValue has no key');
    }
    if (!isDelete && (fields.modRevision !== main || fields.version === 0)) {
      throw new MalformedError('the KeyValue has a different revision');
    }
    return this;
  }
}
