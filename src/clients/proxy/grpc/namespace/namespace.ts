/** A prefix that callers do not see. It is added to each key in requests, and removed in responses. */
import { concatBytes } from '../../../../base/stdx/index.ts';
import type { KeyValue } from '../../../../rpc/wire/index.ts';

export interface Interval {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export class Namespace {
  readonly prefix: Uint8Array;
  /** The end of the prefix's range, which replaces "no upper bound". */
  readonly #end: Uint8Array;

  constructor(prefix: Uint8Array) {
    this.prefix = prefix;
    this.#end = endOf(prefix);
  }

  /** An empty key stays empty, so that the member decides what it means. */
  add(key: Uint8Array): Uint8Array {
    return key.length === 0 ? key : concatBytes([this.prefix, key]);
  }

  /** Prefixes a lock or election name. Keys are derived from it, so an empty name gets the prefix too. */
  addToName(name: Uint8Array): Uint8Array {
    return concatBytes([this.prefix, name]);
  }

  addTo<T extends Interval>(request: T): T {
    const { rangeEnd } = request;
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    return { ...request, key: this.add(request.key), rangeEnd: isOpen ? this.#end : this.add(rangeEnd) };
  }

  strip(key: Uint8Array): Uint8Array {
    return key.subarray(this.prefix.length);
  }

  stripFrom<T extends KeyValue | undefined>(kv: T): T {
    return kv === undefined ? kv : { ...kv, key: this.strip(kv.key) };
  }

  stripAll(kvs: readonly KeyValue[]): KeyValue[] {
    return kvs.map((kv) => this.stripFrom(kv));
  }

  contains(key: Uint8Array): boolean {
    return key.length >= this.prefix.length && this.prefix.every((byte, i) => key[i] === byte);
  }
}

/** The first key after all that begin with the prefix; a single zero byte if there is none. */
function endOf(prefix: Uint8Array): Uint8Array {
  let length = prefix.length;
  while (length > 0 && prefix[length - 1] === 0xff) length--;
  if (length === 0) return new Uint8Array(1);
  const end = prefix.slice(0, length);
  end[length - 1]!++;
  return end;
}
