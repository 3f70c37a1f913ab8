/** Whatever a caller sends, each entry that it causes can be read by Quoin and by etcd. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TokenSigner } from '../../../src/base/platform/index.ts';
import {
  ByteReader,
  ByteWriter,
  decodeUtf8,
  encodeUtf8,
  isUtf8,
  Prng,
} from '../../../src/base/stdx/index.ts';
import { Traffic, WatchTimes } from '../../../src/member/api/index.ts';
import { servicesOf } from '../../../src/member/assembly/services.ts';
import { Logins } from '../../../src/member/server/index.ts';
import { type Entry, EntryKind } from '../../../src/raft/index.ts';
import type { ServiceTable } from '../../../src/rpc/transport/index.ts';
import { Kind } from '../../../src/rpc/wire/field.ts';
import * as wire from '../../../src/rpc/wire/index.ts';
import { WatchableStore } from '../../../src/store/mvcc/index.ts';
import {
  awkwardJson,
  awkwardNumber,
  awkwardProtobuf,
  awkwardText,
} from '../../support/fixtures/api/awkward-requests.ts';
import { Exchange } from '../../support/fixtures/api/gateway-exchange.ts';
import { FakeCall } from '../../support/fixtures/api/service-fixture.ts';
import { etcdEntries } from '../../support/fixtures/server/entry-format.ts';
import { MEMBER_OPTIONS, MemberFixture, Outcome } from '../../support/fixtures/server/member-fixture.ts';

const { RequestKind } = wire;
const CHOSEN_SEEDS = process.env['QUOIN_SCENARIO_SEEDS'];
const SEEDS = (CHOSEN_SEEDS ?? '1,2,3').split(',').map(Number);
const CALLS_PER_METHOD = 12;

/** All but the methods that only read, and so cause no entry. */
const METHODS = wire.RPC_METHODS.filter(
  ({ kind, path }) =>
    kind === 'unary' && !/Health|Hash|Status|List|Get$|KV\/Range|Leases|TimeToLive/.test(path),
);

const changesMembers = ({ path }: wire.RpcMethod): boolean => path.includes('Cluster/');

/** The fields of etcd's InternalRaftRequest that carry what a caller has sent. */
const ETCD_FIELDS: Readonly<Record<number, unknown>> = {
  4: wire.PutRequest,
  5: wire.DeleteRangeRequest,
  6: wire.TxnRequest,
  7: wire.CompactionRequest,
  8: wire.LeaseGrantRequest,
  9: wire.LeaseRevokeRequest,
  10: wire.AlarmRequest,
  100: { fields: [{ number: 2, kind: Kind.STRING }] },
  1012: wire.AuthenticateRequest,
  1100: wire.AuthUserAddRequest,
  1101: wire.AuthUserDeleteRequest,
  1103: wire.AuthUserChangePasswordRequest,
  1104: wire.AuthUserGrantRoleRequest,
  1105: wire.AuthUserRevokeRoleRequest,
  1200: wire.AuthRoleAddRequest,
  1201: wire.AuthRoleDeleteRequest,
  1203: wire.AuthRoleGrantPermissionRequest,
  1204: wire.AuthRoleRevokePermissionRequest,
};

interface Schema {
  readonly fields: readonly { number: number; kind: Kind; message?: (() => unknown) | undefined }[];
}

const ETCD_ENTRY: Schema = {
  fields: Object.entries(ETCD_FIELDS).map(([number, type]) => ({
    number: Number(number),
    kind: Kind.MESSAGE,
    message: () => type,
  })),
};

/** etcd 3.7 ends at a varint of more than 64 bits, and at a string that is not UTF-8. */
function readAsEtcd(schema: Schema, bytes: Uint8Array): void {
  const reader = new ByteReader(bytes);
  const varint = (): number => {
    const start = reader.pos;
    const value = reader.uvarint();
    assert.ok(reader.pos - start < 10 || bytes[start + 9]! <= 1, 'a varint has at most 64 bits');
    return value;
  };
  while (!reader.done) {
    const tag = varint();
    assert.ok(tag % 8 === 0 || tag % 8 === 2, 'the API has no other wire type');
    const value = varint();
    if (tag % 8 === 0) continue;
    const content = bytes.subarray(reader.pos, (reader.pos += value));
    assert.equal(content.length, value);
    const field = schema.fields.find(({ number }) => number === Math.floor(tag / 8));
    if (field?.kind === Kind.STRING) assert.ok(isUtf8(content), 'a string is UTF-8');
    if (field?.kind === Kind.MESSAGE) readAsEtcd(field.message!() as Schema, content);
  }
}

/** A token is its claims, as whoever holds the signing key may write them. */
const SIGNER: TokenSigner = {
  canSign: true,
  sign: async (user, authRevision) => JSON.stringify({ user, authRevision }),
  verify: async (token) => ({ ...JSON.parse(token), expiresAt: Number.POSITIVE_INFINITY }),
};
const HASHER = { hash: async (password: string) => encodeUtf8(password), matches: async () => true };

class World {
  readonly fixture: MemberFixture;
  readonly entries: Entry[] = [];
  readonly #prng: Prng;
  #services!: ServiceTable;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
    this.fixture = new MemberFixture(this.#prng);
  }

  async start(signer?: TokenSigner): Promise<void> {
    const { fixture } = this;
    const random = this.#prng;
    await fixture.start({ snapshotCount: 10_000, backendBatchLimit: 10_000 });
    const { member, clock, store, backend } = fixture;
    member.observe({ applied: (entry) => void this.entries.push(entry) });
    const context = {
      member,
      machine: member.machine,
      logins: new Logins(member, { hasher: HASHER, signer, simpleTokenTtlMs: 1000, random }),
      options: { maxTxnOps: 128, version: wire.API_VERSION },
      traffic: new Traffic(member),
      log: { log() {} },
      scratch: new ByteWriter(),
    };
    const settings = {
      ...MEMBER_OPTIONS,
      backendPath: '',
      hashSeed: 1,
      maxTxnOps: 128,
      watchProgressNotifyMs: 1000,
    };
    const watchable = new WatchableStore(store, { defer: (work) => clock.defer(work) });
    const watchTimes = new WatchTimes(clock);
    this.#services = servicesOf(settings, {
      context,
      backend,
      watchable,
      watchTimes,
      random,
      newSha256: undefined,
    });
  }

  /** Undoes what would make the member refuse the next requests before it proposes them. */
  async prepare(hasAuth: boolean): Promise<void> {
    const { auth, alarms } = this.fixture.member.machine;
    const root = { user: 'root', revision: auth.revision };
    const propose = <T>(
      kind: wire.RequestKind,
      type: wire.MessageType<T>,
      fields: Partial<T>,
    ): Promise<void> => {
      const [body, outcome] = [type.toBytes(type.create(fields)), new Outcome()];
      this.fixture.member.propose(kind, body, 0, body.length, outcome, root);
      return this.fixture.settle(outcome);
    };
    for (const alarm of alarms.isAnyRaised ? alarms.list() : [])
      await propose(RequestKind.ALARM, wire.AlarmRequest, { ...alarm, action: wire.AlarmAction.DEACTIVATE });
    if (auth.enabled === hasAuth) return;
    if (!hasAuth) return propose(RequestKind.AUTH_DISABLE, wire.AuthDisableRequest, {});
    await propose(RequestKind.AUTH_USER_ADD, wire.AuthUserAddRequest, { name: 'root' });
    await propose(RequestKind.AUTH_USER_GRANT_ROLE, wire.AuthUserGrantRoleRequest, {
      user: 'root',
      role: 'root',
    });
    await propose(RequestKind.AUTH_ENABLE, wire.AuthEnableRequest, {});
  }

  call(path: string, body: Uint8Array, token?: string, name?: string): FakeCall {
    const certificate = name === undefined ? undefined : { name };
    const call = Object.assign(new FakeCall(token === undefined ? {} : { token }), { certificate });
    this.#services.get(path)!.handle(call, body, 0, body.length);
    return call;
  }

  async callAtRandom({ path, request, gatewayPaths }: wire.RpcMethod): Promise<void> {
    const prng = this.#prng;
    const user = prng.chance(0.6) ? 'root' : awkwardText(prng);
    const revision = prng.chance(0.3) ? 1_000_000 : awkwardNumber(prng);
    const token = `{"user":${JSON.stringify(user)},"authRevision":${revision}}`;
    if (prng.chance(0.3)) {
      const options = { headers: { authorization: token }, maxRecvMessageBytes: 100_000 };
      const exchange = new Exchange({ [path]: this.#services.get(path)! }, gatewayPaths[0]!, options);
      exchange.send(awkwardJson(prng, request)).close().clock.settle();
      assert.deepEqual(exchange.errors, []);
    } else if (prng.chance(0.4)) {
      // OpenSSL converts the name in a certificate to UTF-8.
      this.call(path, awkwardProtobuf(prng, request), undefined, decodeUtf8(encodeUtf8(user)));
    } else this.call(path, awkwardProtobuf(prng, request), token);
    await this.fixture.step();
    while (await this.fixture.step());
    assert.deepEqual(this.fixture.fatal, [], path);
  }

  /** Stops early if a request has added a voter, which costs this member its quorum. */
  async callEach(methods: readonly wire.RpcMethod[]): Promise<void> {
    for (const method of methods) {
      for (let i = 0; i < CALLS_PER_METHOD; i++) {
        if (this.fixture.member.machine.confState.voters.length > 1) return;
        await this.prepare(i > CALLS_PER_METHOD / 4);
        await this.callAtRandom(method);
      }
    }
  }

  async logInAll(): Promise<void> {
    await this.prepare(true);
    for (const name of this.fixture.member.machine.auth.userNames()) {
      const body = wire.AuthenticateRequest.toBytes({ name, password: '' });
      const call = this.call('/etcdserverpb.Auth/Authenticate', body);
      await this.fixture.until(() => call.finished);
    }
  }

  /** Reads the entry as another member would. */
  check(entry: Entry): wire.RequestKind | undefined {
    const format = etcdEntries(2n);
    if (entry.kind !== EntryKind.NORMAL) return void format.decodeChange(entry);
    if (entry.data.length === 0) return undefined;
    const request = new wire.ReplicatedRequestView();
    assert.ok(format.decodeRequest(entry, request));
    readAsEtcd(ETCD_ENTRY, entry.data);
    return request.kind;
  }
}

test(`no request, token or certificate causes an unreadable entry`, async () => {
  const kinds = new Set<wire.RequestKind | undefined>();
  for (const seed of SEEDS) {
    const world = new World(seed);
    try {
      const signer = seed % 3 === 0 ? undefined : SIGNER;
      await world.start(signer);
      await world.callEach(METHODS.filter((method) => !changesMembers(method)));
      await world.logInAll();
      world.fixture.crash();
      await world.start(signer);
      await world.callEach(METHODS.filter(changesMembers));
      for (const entry of world.entries) kinds.add(world.check(entry));
    } catch (cause) {
      throw new Error(`seed ${seed}`, { cause });
    }
  }
  if (CHOSEN_SEEDS !== undefined) return;
  const internal = /CHECKPOINT|EXPIRE|MEMBER_|VERSION|DOWNGRADE|HASH|PROTOCOL/;
  const missed = Object.entries(RequestKind).filter(
    ([name, kind]) => !internal.test(name) && !kinds.has(kind),
  );
  assert.deepEqual(missed, [], 'the requests have caused every kind of entry');
});

test(`a token writes with any revision that is not old`, async () => {
  const world = new World(1);
  await world.start(SIGNER);
  await world.prepare(true);
  const body = wire.PutRequest.toBytes(wire.PutRequest.create({ key: encodeUtf8('k') }));
  const statusWith = async (revision: string): Promise<string | undefined> => {
    const call = world.call('/etcdserverpb.KV/Put', body, `{"user":"root","authRevision":${revision}}`);
    await world.fixture.until(() => call.finished);
    return call.status;
  };
  for (const revision of ['100.5', '1e18', '1e30', '1e999', '-1'])
    assert.equal(await statusWith(revision), '0');
  for (const revision of ['1', '-0.5'])
    assert.match((await statusWith(revision))!, /revision of auth store is old/);
});

test(`a logged entry with an overlong revision is refused, and its member starts again`, async () => {
  const world = new World(1);
  const { fixture } = world;
  await world.start();
  await world.prepare(true);
  const put = (key: string, revision: number): Outcome => {
    const [body, outcome] = [
      wire.PutRequest.toBytes(wire.PutRequest.create({ key: encodeUtf8(key) })),
      new Outcome(),
    ];
    fixture.member.propose(RequestKind.PUT, body, 0, body.length, outcome, { user: 'root', revision });
    return outcome;
  };
  for (const revision of [2 ** 70, 1e30]) put('overlong', revision);
  await fixture.settle(put('after', 100));
  fixture.crash();
  await world.start();
  assert.deepEqual([fixture.get('overlong'), fixture.get('after')?.value], [undefined, '']);
  assert.equal(fixture.lines.filter((line) => line.includes('auth revision is too large')).length, 2);
});
