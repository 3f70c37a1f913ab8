/**
 * Tracks the entry format of the log. A cluster that began in format 1 switches to etcd's with a log entry,
 * and all later entries use etcd's format. Every member therefore switches at the same index.
 */

import { ByteReader, ByteWriter, encodeUtf8 } from '../../base/stdx/index.ts';
import type { BackendReader, BackendTransaction } from '../mvcc/index.ts';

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
  /** The index of the last entry in format 1, or 0 if the log never switched. */
  changedAt = 0;
  /** True if the log has used etcd's format from its first entry. */
  readonly #beganWithEtcdFormat: boolean;
  #isUnwritten = false;

  constructor(beganWithEtcdFormat: boolean) {
    this.#beganWithEtcdFormat = beganWithEtcdFormat;
  }

  /** True if the next entry uses etcd's format. */
  get usesEtcdFormat(): boolean {
    return this.#beganWithEtcdFormat || this.changedAt > 0;
  }

  /** The longest name of a new user or role, in bytes. A longer one would crash every etcd member. */
  get nameBytesMax(): number {
    return this.usesEtcdFormat ? 32_768 : 1024;
  }

  /** Applies the switch at `index`. A second switch has no effect. */
  apply(index: number): void {
    if (this.usesEtcdFormat) return;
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
