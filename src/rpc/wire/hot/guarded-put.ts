/**
 * A zero-copy view of Kubernetes' write: a TxnRequest that puts one key if its revision matches, and
 * otherwise may read it. Only those fields, in that order, are recognised. Any other transaction goes to
 * `decodeTxnRequest`.
 */
import { ByteReader, MalformedError } from '../../../base/stdx/index.ts';
import { CompareTarget } from '../rpc-kv.ts';
import { PutRequestView } from './put-request.ts';
import { TxnKey } from './txn-keys.ts';

export class GuardedPutView {
  /** The key that is compared; never empty. */
  keyStart = 0;
  keyEnd = 0;
  /** True if `revision` is compared with the key's create revision, false if with its mod revision. */
  isOfCreation = false;
  revision = 0;
  /** Has a key, and none of the options but a lease. */
  readonly put = new PutRequestView();
  /** Where the key begins that is read on failure. It ends with the request, and is empty if there is none. */
  readStart = 0;
  readonly #reader = new ByteReader();

  /** Reads `buf[start, end)`; false if that is anything else, or malformed. */
  decode(buf: Uint8Array, start: number, end: number): boolean {
    const reader = this.#reader;
    reader.reset(buf, start, end);
    try {
      const isGuarded = this.#readCompare() && this.#readPut() && (reader.done || this.#skipGet());
      this.readStart = reader.pos;
      return isGuarded;
    } catch (error) {
      if (error instanceof MalformedError) return false;
      throw error;
    }
  }

  #readCompare(): boolean {
    const reader = this.#reader;
    const end = this.#enter(TxnKey.COMPARE);
    if (end < 0 || reader.byte() !== TxnKey.TARGET) return false;
    const target = reader.byte();
    this.isOfCreation = target === CompareTarget.CREATE;
    if (!this.isOfCreation && target !== CompareTarget.MOD) return false;
    this.keyEnd = this.#enter(TxnKey.COMPARED_KEY);
    this.keyStart = reader.pos;
    if (this.keyEnd <= this.keyStart) return false;
    reader.pos = this.keyEnd;
    if (reader.byte() !== (this.isOfCreation ? TxnKey.CREATE_REVISION : TxnKey.MOD_REVISION)) return false;
    this.revision = reader.varint();
    return reader.pos === end;
  }

  #readPut(): boolean {
    const reader = this.#reader;
    const end = this.#enter(TxnKey.SUCCESS);
    if (end < 0 || this.#enter(TxnKey.OP_PUT) !== end) return false;
    const { put } = this;
    put.decode(reader.buf, reader.pos, end);
    reader.pos = end;
    return put.keyEnd > put.keyStart && !put.prevKv && !put.ignoreValue && !put.ignoreLease;
  }

  /** Skips the single-key range that ends the request. */
  #skipGet(): boolean {
    const { end } = this.#reader;
    const isGet = this.#enter(TxnKey.FAILURE) === end && this.#enter(TxnKey.OP_RANGE) === end;
    return isGet && this.#enter(TxnKey.RANGE_KEY) === end && !this.#reader.done;
  }

  /** Enters the next field and returns its end, or returns −1 if it has a different key. */
  #enter(key: number): number {
    const reader = this.#reader;
    if (reader.done || reader.byte() !== key) return -1;
    const length = reader.length();
    return reader.pos + length;
  }
}
