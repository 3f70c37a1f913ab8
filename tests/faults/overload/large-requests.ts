/** The largest legal requests of every kind, and the data that they work on. */
import { encodeUtf8, type Prng } from '../../../src/base/stdx/index.ts';
import {
  Compare,
  CompareTarget,
  DeleteRangeRequest,
  LeaseTimeToLiveRequest,
  type MessageType,
  PutRequest,
  RangeRequest,
  RequestOp,
  SortOrder,
  SortTarget,
  TxnRequest,
  WatchCreateRequest,
  WatchRequest,
} from '../../../src/rpc/wire/index.ts';

/** This and the smaller counts in the requests below are the most that a member in 256 MiB serves. */
export const LARGE_KEYS = 16;
export const SMALL_KEYS = 50_000;
export const LEASE_ID = 7n;
const OPS_MAX = 128;
/** Just below the default of `--max-request-bytes`. */
const REQUEST_BYTES = 1_570_000;
const FILLER = new Uint8Array(REQUEST_BYTES).fill(0x78);

export interface LargeRequest {
  readonly kind: string;
  /** The paths for gRPC and for the gateway. */
  readonly paths: readonly [string, string];
  readonly type: MessageType<unknown>;
  readonly message: unknown;
  readonly isEndless?: boolean;
}

type Maker = (prng: Prng, revision: number) => Omit<LargeRequest, 'kind'>;

const prefix = (text: string) => ({ key: encodeUtf8(`${text}/`), rangeEnd: encodeUtf8(`${text}0`) });
export const largeKey = (n: number): Uint8Array => encodeUtf8(`data/large/${n}`);
export const smallKey = (n: number): Uint8Array => encodeUtf8(`data/small/${n}`);
const anyLarge = (prng: Prng): Uint8Array => largeKey(prng.below(LARGE_KEYS));
const anyPrefix = (prng: Prng) => prefix(prng.pick(['data', 'data/large', 'data/small']));
const times = <T>(count: number, make: (n: number) => T): T[] =>
  Array.from({ length: count }, (_, n) => make(n));

function of<T>(
  path: string,
  gateway: string,
  type: MessageType<T>,
  fields: Partial<T>,
): Omit<LargeRequest, 'kind'> {
  return {
    paths: [`/etcdserverpb.${path}`, `/v3/${gateway}`],
    type: type as MessageType<unknown>,
    message: type.create(fields),
  };
}

const range = (fields: Partial<RangeRequest>) => of('KV/Range', 'kv/range', RangeRequest, fields);
export const txn = (fields: Partial<TxnRequest>) => of('KV/Txn', 'kv/txn', TxnRequest, fields);
export const putOp = (fields: Partial<PutRequest>) =>
  RequestOp.create({ requestPut: PutRequest.create(fields) });
const rangeOp = (fields: Partial<RangeRequest>) =>
  RequestOp.create({ requestRange: RangeRequest.create(fields) });
const smallWrite = putOp({ key: encodeUtf8('data/flag') });
export const largePut = (key: Uint8Array, prevKv = false) =>
  of('KV/Put', 'kv/put', PutRequest, { key, value: FILLER, prevKv });

function watch(fields: Partial<WatchCreateRequest>): Omit<LargeRequest, 'kind'> {
  const createRequest = WatchCreateRequest.create({ ...prefix('data'), ...fields });
  return { ...of('Watch/Watch', 'watch', WatchRequest, { createRequest }), isEndless: true };
}

/** A tree of transactions, with as many operations as their limit allows. */
function nested(widths: readonly number[]): RequestOp[] {
  const [width = 0, ...rest] = widths;
  const op =
    rest.length === 0
      ? rangeOp({ key: smallKey(1) })
      : RequestOp.create({ requestTxn: TxnRequest.create({ success: nested(rest) }) });
  return times(width, () => op);
}

const MAKERS: Readonly<Record<string, Maker>> = {
  put: (prng) => largePut(anyLarge(prng), prng.chance(0.5)),
  get: (prng) => range({ key: anyLarge(prng) }),
  'get of a long key': () => range({ key: FILLER }),
  range: (prng) => range({ ...anyPrefix(prng), serializable: prng.chance(0.5) }),
  'old range': (prng, revision) => range({ ...anyPrefix(prng), revision }),
  'sorted range': (prng) =>
    range({
      ...anyPrefix(prng),
      sortOrder: SortOrder.DESCEND,
      sortTarget: prng.pick([SortTarget.VALUE, SortTarget.MOD]),
      limit: prng.pick([0, 1, 10_000]),
    }),
  'range stream': (prng) => of('KV/RangeStream', '', RangeRequest, anyPrefix(prng)),
  'txn of gets': (prng) =>
    txn({ success: times(prng.pick([5, OPS_MAX]), () => rangeOp({ key: anyLarge(prng) })) }),
  'txn of ranges': (prng) =>
    txn({ success: times(prng.pick([1, OPS_MAX]), () => rangeOp(prefix('data/small'))) }),
  'writing txn of ranges': (prng) =>
    txn({ success: [smallWrite, ...times(prng.pick([1, OPS_MAX - 1]), () => rangeOp(anyPrefix(prng)))] }),
  'writing txn of gets': (prng) =>
    txn({
      success: [smallWrite, ...times(prng.pick([5, OPS_MAX - 1]), () => rangeOp({ key: anyLarge(prng) }))],
    }),
  'txn of puts': () =>
    txn({
      success: times(OPS_MAX, (n) =>
        putOp({ key: encodeUtf8(`data/middle/${n}`), value: FILLER.subarray(0, 12_000), prevKv: true }),
      ),
    }),
  'txn that keeps values': (prng) =>
    txn({
      success: times(prng.pick([2, LARGE_KEYS]), (n) => putOp({ key: largeKey(n), ignoreValue: true })),
    }),
  'failing update': (prng) => {
    const key = anyLarge(prng);
    const compare = [Compare.create({ key, target: CompareTarget.MOD, modRevision: 1 })];
    return txn({ compare, success: [putOp({ key })], failure: [rangeOp({ key })] });
  },
  'nested txn': (prng) =>
    txn({
      success: nested(
        prng.pick([
          [19, 19, 19],
          [42, 42, 42],
        ]),
      ),
    }),
  delete: (prng) =>
    of('KV/DeleteRange', 'kv/deleterange', DeleteRangeRequest, {
      ...prng.pick([prefix('data/middle'), { key: anyLarge(prng) }]),
      prevKv: true,
    }),
  'keys of a lease': () =>
    of('Lease/LeaseTimeToLive', 'lease/timetolive', LeaseTimeToLiveRequest, { id: LEASE_ID, keys: true }),
  watch: (prng) => watch({ prevKv: true, fragment: prng.chance(0.5) }),
  'watch of history': (prng, startRevision) => watch({ prevKv: prng.chance(0.5), startRevision }),
  snapshot: () => of('Maintenance/Snapshot', 'maintenance/snapshot', RangeRequest, {}),
};

/** `revision` is an old one that has not been compacted. */
export function pickRequest(prng: Prng, revision: number, only = ''): LargeRequest {
  const kind = prng.pick(Object.keys(MAKERS).filter((name) => new RegExp(only).test(name)));
  return { kind, ...MAKERS[kind]!(prng, revision) };
}
