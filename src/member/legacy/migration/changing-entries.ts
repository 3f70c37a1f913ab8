/**
 * The entry format of a log that may switch from the legacy format to etcd's. Each entry is decoded according to its
 * index.
 */
import type { EntryFormat } from '../../server/index.js';

/** See `state-machine/log-protocol.ts`. */
export interface Changeable {
  readonly changedAt: number;
  readonly usesEtcdFormat: boolean;
}

export class ChangingEntries implements EntryFormat {
  readonly requestIds: number;
  readonly #protocol: Changeable;
  readonly #quoin: EntryFormat;
  readonly #etcd: EntryFormat;

  constructor(protocol: Changeable, quoin: EntryFormat, etcd: EntryFormat) {
    this.#protocol = protocol;
    this.#quoin = quoin;
    this.#etcd = etcd;
    // A request in flight during the switch keeps its id.
    this.requestIds = Math.min(quoin.requestIds, etcd.requestIds);
  }

  get name(): EntryFormat['name'] {
    return this.#present.name;
  }

  get #present(): EntryFormat {
    return this.#protocol.usesEtcdFormat ? this.#etcd : this.#quoin;
  }

  #at(index: number): EntryFormat {
    const { changedAt } = this.#protocol;
    return changedAt > 0 && index > changedAt ? this.#etcd : this.#quoin;
  }

  encodeRequest(...request: Parameters<EntryFormat['encodeRequest']>): Uint8Array {
    return this.#present.encodeRequest(...request);
  }

  decodeRequest(...[entry, request]: Parameters<EntryFormat['decodeRequest']>): boolean {
    return this.#at(entry.index).decodeRequest(entry, request);
  }

  encodeChange(...change: Parameters<EntryFormat['encodeChange']>): Uint8Array {
    return this.#present.encodeChange(...change);
  }

  decodeChange(...[entry]: Parameters<EntryFormat['decodeChange']>): ReturnType<EntryFormat['decodeChange']> {
    return this.#at(entry.index).decodeChange(entry);
  }

  recognizes(...[entry]: Parameters<EntryFormat['recognizes']>): boolean {
    return this.#present.recognizes(entry);
  }
}
