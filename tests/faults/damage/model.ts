/** A history of writes that is known exactly, and checks of what a member serves against it. */
import assert from 'node:assert/strict';
import type { Prng } from '../../../src/base/stdx/index.ts';
import {
  AuthRoleListResponse,
  KeyValue,
  RangeResponse,
  SnapshotResponse,
  WatchResponse,
} from '../../../src/rpc/wire/index.ts';
import { BoltFile } from '../../../src/store/bolt/index.ts';
import { mainOfRevisionKey, subOfRevisionKey } from '../../../src/store/mvcc/index.ts';
import {
  decode,
  encode,
  eventually,
  type Message,
  type RawClient,
  sleep,
} from '../../support/harness/index.ts';

const RPC = '/etcdserverpb.';
const COUNTER = 'counter';
const KEYS = 120;
const ALL = { key: Buffer.of(0), range_end: Buffer.of(0) };
const TIMEOUT_MS = 2000;

/** An undefined value is a deletion. */
type Change = readonly [key: string, value: Buffer | undefined];

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');

export class Model {
  /** The changes of revision 2 and of each later one. */
  readonly #revisions: Change[][] = [];
  readonly #live = new Set<string>();
  readonly #prng: Prng;
  #compacted = 0;
  #grants = 0;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  get revision(): number {
    return this.#revisions.length + 1;
  }

  #stateAt(revision: number): Map<string, Buffer> {
    const state = new Map<string, Buffer>();
    for (const [key, value] of this.#revisions.slice(0, revision - 1).flat()) {
      if (value === undefined) state.delete(key);
      else state.set(key, value);
    }
    return state;
  }

  /** Retries until one of the members has carried the request out. `done` matches the error of a repetition. */
  async #insist(
    clients: readonly RawClient[],
    method: string,
    body: Uint8Array,
    done?: RegExp,
  ): Promise<void> {
    let attempts = 0;
    await eventually(async () => {
      const client = clients[attempts++ % clients.length]!;
      const { code, message } = await client.unary(RPC + method, body, {}, TIMEOUT_MS);
      assert.ok(code === 0 || done?.test(message), `${method} does not succeed: ${message}`);
    });
  }

  /** Writes one revision. The comparison with a counter makes a retry harmless. */
  async write(clients: readonly RawClient[]): Promise<void> {
    const prng = this.#prng;
    const changes: Change[] = [[COUNTER, Buffer.from(String(this.revision))]];
    for (const key of new Set(Array.from({ length: prng.pick([1, 1, 12]) }, () => `k${prng.below(KEYS)}`))) {
      const isDeleted = prng.chance(0.15) && this.#live.delete(key);
      if (!isDeleted) this.#live.add(key);
      const length = prng.pick([20, 100, 100, 900, 6000]);
      changes.push([
        key,
        isDeleted ? undefined : Buffer.from(prng.chance(0.1) ? new Uint8Array(length) : prng.bytes(length)),
      ]);
    }
    const request = encode('TxnRequest', {
      compare: [{ key: Buffer.from(COUNTER), target: 0, result: 0, version: this.#revisions.length }],
      success: changes.map(([name, value]) => {
        const key = Buffer.from(name);
        return value === undefined ? { request_delete_range: { key } } : { request_put: { key, value } };
      }),
    });
    this.#revisions.push(changes);
    await this.#insist(clients, 'KV/Txn', request);
  }

  /** Changes the tables of leases and roles. */
  async grant(clients: readonly RawClient[]): Promise<void> {
    const id = ++this.#grants;
    await this.#insist(
      clients,
      'Lease/LeaseGrant',
      encode('LeaseGrantRequest', { ID: id, TTL: 36_000 }),
      /exists/,
    );
    await this.#insist(clients, 'Auth/RoleAdd', encode('AuthRoleAddRequest', { name: `r${id}` }), /exists/);
  }

  async compact(clients: readonly RawClient[]): Promise<void> {
    this.#compacted = Math.max(this.#compacted + 1, this.revision - 20);
    await this.#insist(
      clients,
      'KV/Compact',
      encode('CompactionRequest', { revision: this.#compacted }),
      /compacted/,
    );
  }

  /** Each check returns false if the member did not respond, and throws if it responded wrongly. */
  async checkRange(client: RawClient, serializable: boolean, isOld = false): Promise<boolean> {
    const asked = isOld ? Math.max(2, this.#compacted + 1) : 0;
    const request = encode('RangeRequest', { ...ALL, serializable, revision: asked });
    const { body } = await client.unary(`${RPC}KV/Range`, request, {}, TIMEOUT_MS);
    if (body === undefined) return false;
    const { header, kvs } = RangeResponse.decode(new Uint8Array(body));
    if (!serializable) assert.equal(header!.revision, this.revision, 'a linearizable read is behind');
    this.#checkState(new Map(kvs.map(({ key, value }) => [text(key), value])), asked || header!.revision);
    return true;
  }

  #checkState(found: ReadonlyMap<string, Uint8Array>, revision: number): void {
    const expected = this.#stateAt(revision);
    assert.deepEqual(
      [...found.keys()].sort(),
      [...expected.keys()].sort(),
      `the keys at revision ${revision}`,
    );
    for (const [key, value] of expected)
      assert.ok(value.equals(found.get(key)!), `${key} at revision ${revision}`);
  }

  async checkLeasesAndRoles(client: RawClient): Promise<boolean> {
    const leases = await client.unary(`${RPC}Lease/LeaseLeases`, new Uint8Array(0), {}, TIMEOUT_MS);
    const roles = await client.unary(`${RPC}Auth/RoleList`, new Uint8Array(0), {}, TIMEOUT_MS);
    if (leases.body === undefined || roles.body === undefined) return false;
    const ids = Array.from({ length: this.#grants }, (_, i) => i + 1);
    const granted = (decode('LeaseLeasesResponse', leases.body)['leases'] as Message[]).map((lease) =>
      Number(lease['ID']),
    );
    assert.deepEqual(
      granted.sort((a, b) => a - b),
      ids,
    );
    assert.deepEqual(
      AuthRoleListResponse.decode(new Uint8Array(roles.body)).roles,
      ids.map((id) => `r${id}`).sort(),
    );
    return true;
  }

  /** Whatever arrives must be the history, without a gap. */
  async checkWatch(client: RawClient): Promise<boolean> {
    const first = Math.max(2, this.#compacted + 1);
    const expected = this.#revisions.slice(first - 2).flat();
    const events: WatchResponse['events'][number][] = [];
    const stream = client.stream(`${RPC}Watch/Watch`, (body) => {
      events.push(...WatchResponse.decode(new Uint8Array(body)).events);
    });
    stream.send(encode('WatchRequest', { create_request: { ...ALL, start_revision: first } }));
    const deadline = Date.now() + TIMEOUT_MS;
    while (stream.ended === undefined && events.length < expected.length && Date.now() < deadline)
      await sleep(5);
    stream.cancel();
    events.forEach(({ kv }, i) => {
      const [key, value = Buffer.alloc(0)] = expected[i]!;
      assert.ok(text(kv!.key) === key && value.equals(kv!.value), `event ${i} of a watch from ${first}`);
    });
    return events.length === expected.length;
  }

  /** A backup that ends without an error must be whole. */
  async checkBackup(client: RawClient): Promise<boolean> {
    const blobs: Uint8Array[] = [];
    const stream = client.stream(`${RPC}Maintenance/Snapshot`, (body) => {
      blobs.push(SnapshotResponse.decode(new Uint8Array(body)).blob);
    });
    stream.send(new Uint8Array(0));
    stream.halfClose();
    const began = new Date().toISOString();
    const details = (): string =>
      `the backup that began at ${began} has not ended, after ${blobs.length} messages`;
    await eventually(() => stream.ended !== undefined, { details });
    if (stream.ended!.code !== 0) return false;
    const bytes = new Uint8Array(Buffer.concat(blobs.slice(0, -1)));
    const file = new BoltFile({
      sizeBytes: bytes.length,
      read: (at, length) => bytes.subarray(at, at + length),
    });
    const state = new Map<string, Uint8Array>();
    let revision = 1;
    for (const cursor = file.bucket(Buffer.from('key'))!; cursor.next();) {
      const place = cursor.buf.subarray(cursor.keyStart, cursor.keyEnd);
      revision = mainOfRevisionKey(place);
      const [key, value] = this.#revisions[revision - 2]![subOfRevisionKey(place)]!;
      const kv = KeyValue.decode(cursor.buf.slice(cursor.keyEnd, cursor.valueEnd));
      assert.ok(
        text(kv.key) === key && (value ?? Buffer.alloc(0)).equals(kv.value),
        `revision ${revision} of a backup`,
      );
      if (value === undefined) state.delete(key);
      else state.set(key, kv.value);
    }
    this.#checkState(state, revision);
    return true;
  }
}
