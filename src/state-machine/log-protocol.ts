/**
 * Whose words the log has. A cluster that began with Quoin's own goes over to etcd's by an entry of its log, and every entry
 * behind that one is worded anew: so all members change at the same place, whenever they come to it.
 */
import type { BackendReader, BackendTransaction } from '../mvcc/index.js';
import { ByteReader, ByteWriter, encodeUtf8 } from '../stdx/index.js';

const KEY = encodeUtf8('protocol_changed_at');

export function readProtocolChange(backend: BackendReader): number {
  const stored = backend.get('meta', KEY);
  return stored === undefined ? 0 : new ByteReader(stored).uvarint();
}

export function writeProtocolChange(tx: BackendTransaction, changedAt: number): void {
  const out = new ByteWriter(16);
  out.varint(changedAt);
  tx.put('meta', KEY, out.finish());
}

export class LogProtocol {
  /** Index of the last entry in Quoin's words; 0 if there was no change. */
  changedAt = 0;
  /** True if the log has had etcd's words from the first entry on. */
  readonly #isEtcdsByBirth: boolean;
  #isUnwritten = false;

  constructor(isEtcdsByBirth: boolean) {
    this.#isEtcdsByBirth = isEtcdsByBirth;
  }

  /** True if the next entry has etcd's words. */
  get isEtcds(): boolean {
    return this.#isEtcdsByBirth || this.changedAt > 0;
  }

  /** Bytes in the name of a new user or role; a longer one would end every member of etcd's. */
  get nameBytesMax(): number {
    return this.isEtcds ? 32_768 : 1024;
  }

  /** The entry at `index` has said so; a second one says nothing. */
  apply(index: number): void {
    if (this.isEtcds) return;
    this.changedAt = index;
    this.#isUnwritten = true;
  }

  restore(backend: BackendReader): void {
    this.changedAt = readProtocolChange(backend);
    this.#isUnwritten = false;
  }

  write(tx: BackendTransaction): void {
    if (!this.#isUnwritten) return;
    this.#isUnwritten = false;
    writeProtocolChange(tx, this.changedAt);
  }
}
