/** Numbered keys whose values tell their number, so that any response can be checked without a copy of the data. */

import { Prng } from '../../../src/base/stdx/index.ts';
import { callUnary, type LoadConnection, TXN } from '../../../src/clients/bench/index.ts';
import type { Method } from '../../../src/clients/client/index.ts';
import { type KeyValue, PutRequest, RequestOp, TxnRequest } from '../../../src/rpc/wire/index.ts';
import { varint } from '../../support/harness/index.ts';
import { TRIAL_TIMEOUT_MS, WrongResponse } from './limited-cluster.ts';

const PREFIX = 'data/';
const DIGITS = 10;
export const SMALL_KEY_BYTES = 24;
export const SMALL_VALUE_BYTES = 16;
export const LEASE_TTL_SECONDS = 1_000_000;
export const ALL_KEYS = { key: Buffer.from(PREFIX), rangeEnd: Buffer.from('data0') };
/** The default of `--max-txn-ops`. */
const PUTS_PER_TXN_MAX = 128;
const TXN_BYTES_MAX = 500_000;
/** Enough to keep a cluster busy, and too few to be a burst. */
export const TXNS_IN_FLIGHT = 6;

export class KeySet {
  readonly putsPerTxn: number;
  readonly #key: Buffer;
  readonly #value: Buffer;
  /** Encoding millions of puts would take the members' CPU time, so one transaction per lease is encoded and patched. */
  readonly #templates = new Map<bigint, Buffer>();

  constructor(keyBytes: number, valueBytes: number) {
    const prng = new Prng(1);
    this.#key = Buffer.from(prng.bytes(keyBytes));
    this.#key.write(PREFIX);
    this.#value = Buffer.from(prng.bytes(valueBytes));
    const fitting = Math.floor(TXN_BYTES_MAX / (keyBytes + valueBytes));
    this.putsPerTxn = Math.max(1, Math.min(PUTS_PER_TXN_MAX, fitting));
  }

  key(n: number): Buffer {
    return stamp(Buffer.from(this.#key), PREFIX.length, n);
  }

  value(n: number): Buffer {
    return stamp(Buffer.from(this.#value), 0, n);
  }

  /** The interval of the keys from `first` up to, but without, `end`. */
  interval(first: number, end: number): { key: Buffer; rangeEnd: Buffer } {
    return { key: this.key(first), rangeEnd: this.key(end) };
  }

  /** Puts the keys with these numbers in one transaction. */
  async put(connection: LoadConnection, numbers: readonly number[], lease = 0n): Promise<void> {
    const template = this.#template(lease);
    const opBytes = template.length / this.putsPerTxn;
    const keyAt = template.indexOf(PREFIX);
    // The value follows the key, after its own tag and length.
    const valueAt = keyAt + this.#key.length + 1 + varint(BigInt(this.#value.length)).length;
    for (const [i, n] of numbers.entries()) {
      stamp(template, i * opBytes + keyAt + PREFIX.length, n);
      stamp(template, i * opBytes + valueAt, n);
    }
    await callUnary(connection, TXN.path, template.subarray(0, numbers.length * opBytes));
  }

  #template(lease: bigint): Buffer {
    let template = this.#templates.get(lease);
    if (template === undefined) {
      const requestPut = PutRequest.create({ key: this.#key, value: this.#value, lease });
      const success = new Array<RequestOp>(this.putsPerTxn).fill(RequestOp.create({ requestPut }));
      template = Buffer.from(TxnRequest.toBytes(TxnRequest.create({ success })));
      this.#templates.set(lease, template);
    }
    return template;
  }

  /** Puts the keys from `first` up to, but without, `end`. */
  load(connection: LoadConnection, first: number, end: number, lease = 0n): Promise<void> {
    let next = first;
    return inParallel(TXNS_IN_FLIGHT, async () => {
      while (next < end) {
        const numbers = Array.from({ length: Math.min(this.putsPerTxn, end - next) }, () => next++);
        await this.put(connection, numbers, lease);
      }
    });
  }

  /** Throws unless `kv` is the key with the number `n`, and has its value unless `hasValue` is false. */
  check(kv: KeyValue | undefined, n: number, hasValue = true): void {
    if (kv === undefined || !stamp(this.#key, PREFIX.length, n).equals(kv.key))
      throw new WrongResponse(`key ${n} is missing`);
    if (hasValue && !stamp(this.#value, 0, n).equals(kv.value))
      throw new WrongResponse(`key ${n} has a wrong value`);
  }

  /** Throws unless `kvs` are the keys from `first` up to, but without, `end`. */
  checkAll(kvs: readonly KeyValue[], first: number, end: number): void {
    checkCount('keys in the response', kvs.length, end - first);
    for (const [i, kv] of kvs.entries()) this.check(kv, first + i);
  }
}

export function checkCount(what: string, actual: number, expected: number): void {
  if (actual !== expected) throw new WrongResponse(`${actual} ${what} instead of ${expected}`);
}

function stamp(buffer: Buffer, offset: number, n: number): Buffer {
  for (let i = DIGITS - 1, rest = n; i >= 0; i--, rest = Math.floor(rest / 10))
    buffer[offset + i] = 0x30 + (rest % 10);
  return buffer;
}

export async function inParallel(count: number, work: (n: number) => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: count }, (_, n) => work(n)));
}

/** Makes a call that may take minutes. */
export async function callPatiently<Q, A>(
  connection: LoadConnection,
  { path, request, answer }: Method<Q, A>,
  fields: Partial<Q>,
): Promise<A> {
  const body = request.toBytes(request.create(fields));
  return answer.decode(await callUnary(connection, path, body, undefined, TRIAL_TIMEOUT_MS));
}
