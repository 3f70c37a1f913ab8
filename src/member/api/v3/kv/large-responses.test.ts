/** The KV service on a member whose responses do not fit into its memory, but into temporary files. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeTemporaryFiles } from '../../../../../tests/support/fixtures/api/fake-temporary-files.ts';
import { FakeCall, ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import {
  accepted,
  putOp,
  range,
  rangeOp,
  remove,
  removeOp,
  txnOp,
} from '../../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { ByteWriter, discardPieces, equalBytes, type Piece, Prng } from '../../../../base/stdx/index.ts';
import {
  DeleteRangeRequest,
  encodeReplicatedRequest,
  type MessageType,
  PutRequest,
  RangeRequest,
  RangeResponse,
  ReplicatedRequestView,
  RequestKind,
  SortOrder,
  TxnRequest,
} from '../../../../rpc/wire/index.ts';
import { kvService } from './kv.ts';

const MB = 1_000_000;
const ALL = { key: 'k', rangeEnd: 'l' };
const LARGE_KEYS = Array.from({ length: 20 }, (_, i) => `k${10 + i}`);
const prng = new Prng(1);
const putOf = (key: string, bytes: number): Uint8Array =>
  PutRequest.toBytes(PutRequest.create({ key: range({ key }).key, value: prng.bytes(bytes) }));
const PUTS = [
  ...LARGE_KEYS.map((key) => putOf(key, 100_000)),
  ...Array.from({ length: 5000 }, (_, i) => putOf(`ks${i}`, 200)),
];

/** It has 2 MB in large values and 1 MB in small ones. In memory a range may have 1.5 MB, and a transaction 0.5 MB. */
class Scene {
  readonly clock = new ManualClock();
  readonly disk = new FakeTemporaryFiles();
  readonly fixture: ServiceFixture;
  roomBytes: number;
  isDiskStuck = false;

  constructor(roomBytes = 2 * MB, fileBytes = 40 * MB) {
    this.roomBytes = roomBytes;
    const member = { clock: this.clock, readsAreLocal: true, readBarrier: (read: () => void) => read() };
    const files = { disk: this.disk, bytesMax: fileBytes };
    this.fixture = new ServiceFixture(
      (context) => {
        Object.assign(context.member, member);
        return kvService(context);
      },
      { responseBytesMax: roomBytes, responseBytesNow: () => this.roomBytes, files },
    );
    const { machine, traffic } = this.fixture.context;
    machine.limitResponses(traffic.appliedBytesMax, () => traffic.fileForWrite());
    for (const put of PUTS) this.fixture.state.applyBytes(RequestKind.PUT, put, false);
  }

  send<T>(method: string, type: MessageType<T>, request: Partial<T>, call = new FakeCall()): FakeCall {
    this.fixture.callWith(call, `/etcdserverpb.KV/${method}`, type, request);
    return call;
  }

  list(call?: FakeCall): FakeCall {
    return this.send('Range', RangeRequest, range(ALL), call);
  }

  turn(): void {
    this.clock.advance(1);
    this.clock.runDeferred();
    if (!this.isDiskStuck) this.disk.endFlushes();
    assert.ok(this.fixture.context.traffic.responses.usedBytes <= this.roomBytes);
  }

  settle(): void {
    for (let ms = 0; ms < 1500; ms++) {
      this.turn();
      this.#applyProposed();
    }
  }

  #applyProposed(): void {
    const { member, state } = this.fixture;
    for (const { kind, body, waiter } of member.proposed.splice(0)) {
      const data = encodeReplicatedRequest(kind, 1, undefined, body, 0, body.length);
      const [request, out] = [new ReplicatedRequestView(), new ByteWriter()];
      request.decode(data, 0, data.length);
      state.store.slice.begin();
      let refusal = state.machine.apply(state.entry(data), request, out);
      let pieces: readonly Piece[] = [{ bytes: out.finish(), block: undefined }];
      while (state.machine.isBusy) {
        state.store.slice.begin();
        ({ refusal, pieces } = state.machine.resume(out) ?? { refusal, pieces });
      }
      if (refusal === undefined) waiter.replyPieces!(pieces);
      else waiter.finish(refusal.code, refusal.message);
    }
  }
}

const txn =
  (...success: TxnRequest['success']) =>
  (scene: Scene) =>
    scene.send('Txn', TxnRequest, { success });
const removeAll = (scene: Scene) =>
  scene.send('DeleteRange', DeleteRangeRequest, remove({ ...ALL, prevKv: true }));

const REQUESTS: Record<string, (scene: Scene) => FakeCall> = {
  'a range': (scene) => scene.list(),
  'a descending range': (scene) =>
    scene.send('Range', RangeRequest, range({ ...ALL, sortOrder: SortOrder.DESCEND })),
  'a transaction of ranges': txn(
    rangeOp({ key: 'k10' }),
    rangeOp(ALL),
    rangeOp({ key: 'x' }),
    rangeOp({ ...ALL, limit: 3 }),
  ),
  'a transaction of single keys': txn(...LARGE_KEYS.map((key) => rangeOp({ key }))),
  'a delete with previous values': removeAll,
  'a nested transaction that writes': txn(
    rangeOp({ key: 'k10' }),
    txnOp({ success: [rangeOp(ALL), removeOp({ ...ALL, prevKv: true }), rangeOp({ key: 'k10' })] }),
    putOp({ key: 'a', value: 'b' }),
  ),
  'a transaction that ends within its first slice': txn(
    removeOp({ key: 'k10', rangeEnd: 'k18', prevKv: true }),
  ),
};

for (const [name, request] of Object.entries(REQUESTS)) {
  test(`${name} gets the same response from a file as from memory`, () => {
    const scenes = [new Scene(), new Scene(1000 * MB)];
    const [fromFile, fromMemory] = scenes.map(request);
    for (const scene of scenes) scene.settle();
    assert.deepEqual([fromFile!.status, fromMemory!.status], ['0', '0']);
    assert.ok(equalBytes(fromFile!.messages[0]!, fromMemory!.messages[0]!));
    assert.deepEqual(
      scenes.map(({ disk }) => [disk.openedCount, disk.openCount]),
      [
        [1, 0],
        [0, 0],
      ],
    );
  });
}

test('a response moves to a file once the memory has shrunk', () => {
  const scene = new Scene(100 * MB);
  scene.roomBytes = 2 * MB;
  const call = scene.list();
  scene.settle();
  assert.deepEqual([call.answer(RangeResponse).count, scene.disk.openedCount], [5020, 1]);
});

test('without a usable disk, responses that fit into memory are served, and others fail without a change', () => {
  for (const trouble of [{ volumeBytes: 0 }, { writesFail: true }]) {
    const scene = new Scene();
    Object.assign(scene.disk, trouble);
    const refused = [
      scene.list(),
      txn(rangeOp(ALL))(scene),
      ...('volumeBytes' in trouble ? [removeAll(scene)] : []),
    ];
    const served = scene.send('Range', RangeRequest, range({ ...ALL, limit: 14 }));
    scene.settle();
    for (const { status } of refused) assert.match(status!, /^8 .* memory for a response of/);
    assert.equal(served.answer(RangeResponse).kvs.length, 14);
    assert.deepEqual([scene.disk.openCount, scene.fixture.state.all().length], [0, 5020]);
  }
});

test('a write is not proposed if its response exceeds a file, or cannot move to one', () => {
  const scene = new Scene(2 * MB, 5.6 * MB);
  const singleKeys = LARGE_KEYS.map((key) => removeOp({ key, prevKv: true }));
  const calls = [
    removeAll(scene),
    scene.send('Txn', TxnRequest, { success: singleKeys, failure: [rangeOp(ALL)] }),
  ];
  scene.settle();
  for (const { status } of calls) assert.match(status!, /^8 /);
  assert.equal(scene.fixture.state.all().length, 5020);
});

/** A call whose client reads nothing. */
class UnreadCall extends FakeCall {
  pieces: readonly Piece[] = [];

  override replyPieces(pieces: readonly Piece[]): void {
    this.pieces = pieces;
    this.finish(0, '');
  }
}

test('unread responses hold no memory, and others wait when they fill the disk', () => {
  const scene = new Scene(2 * MB, 6.8 * MB);
  const unread = [new UnreadCall(), new UnreadCall()];
  for (const call of unread) scene.list(call);
  scene.settle();
  const waiting = [scene.list(), txn(removeOp({ key: 'k10', rangeEnd: 'k20', prevKv: true }))(scene)];
  scene.settle();
  const { responses, files } = scene.fixture.context.traffic;
  assert.deepEqual([scene.disk.openCount, responses.usedBytes, files!.waitingCount], [2, 0, 2]);
  for (const { pieces } of unread) discardPieces(pieces);
  scene.settle();
  assert.deepEqual([waiting.map(({ status }) => status), scene.disk.openCount], [['0', '0'], 0]);
});

test('reads pause while the disk lags', () => {
  const scene = new Scene();
  scene.isDiskStuck = true;
  const call = txn(...Array.from({ length: 6 }, () => rangeOp(ALL)))(scene);
  scene.settle();
  assert.equal(call.status, undefined);
  scene.isDiskStuck = false;
  scene.settle();
  assert.equal(call.status, '0');
});

test('a read keeps its file through a stall of the disk', () => {
  const scene = new Scene();
  const { member, traffic } = scene.fixture.context;
  const call = scene.list();
  while (traffic.files!.usedBytes === 0) scene.turn();
  const writtenBytes = traffic.files!.usedBytes;
  Object.assign(member, { isDiskStalled: true });
  scene.settle();
  assert.deepEqual([call.status, traffic.files!.usedBytes], [undefined, writtenBytes]);
  Object.assign(member, { isDiskStalled: false });
  scene.settle();
  assert.equal(call.status, '0');
});

test('a read in progress ends when the member fails', () => {
  const scene = new Scene();
  const call = scene.list();
  Object.assign(scene.fixture.context.member, { hasFailed: true });
  scene.settle();
  assert.deepEqual([call.status, scene.disk.openCount], ['14 etcdserver: server stopped', 0]);
});

test('the file is freed if the client leaves or a compaction restarts the read', () => {
  for (const request of [(scene: Scene) => scene.list(), txn(rangeOp(ALL))]) {
    const scene = new Scene();
    const begin = (): FakeCall => {
      const call = request(scene);
      for (let i = 0; i < 100 && scene.disk.openCount === 0; i++) scene.turn();
      return call;
    };
    begin().finish(1, '');
    scene.turn();
    assert.equal(scene.disk.openCount, 0);
    const call = begin();
    const { state } = scene.fixture;
    accepted(state.put({ key: 'a', value: 'b' }));
    accepted(state.compact(state.store.revision));
    scene.settle();
    assert.deepEqual([call.status, scene.disk.openedCount, scene.disk.openCount], ['0', 3, 0]);
  }
});

test('a transaction is not restarted by a compaction that leaves its revision', () => {
  const scene = new Scene();
  const call = txn(rangeOp(ALL))(scene);
  for (let i = 0; i < 100 && scene.disk.openCount === 0; i++) scene.turn();
  accepted(scene.fixture.state.compact(scene.fixture.state.store.revision));
  scene.settle();
  assert.deepEqual([call.status, scene.disk.openedCount], ['0', 1]);
});

test('under continuous compactions a read is finished in one step, unless that would take too long', () => {
  const scene = new Scene();
  const { state } = scene.fixture;
  const calls = [
    scene.list(),
    txn(rangeOp(ALL))(scene),
    txn(...Array.from({ length: 5 }, () => rangeOp(ALL)))(scene),
  ];
  for (let i = 0; i < 500; i++) {
    accepted(state.put({ key: 'a', value: 'b' }));
    accepted(state.compact(state.store.revision));
    scene.turn();
  }
  assert.deepEqual(
    [calls.map(({ status }) => status), scene.disk.openCount],
    [['0', '0', '2 etcdserver: too many requests'], 0],
  );
});

test('a response in a file that is finished in one step gives up when its time is over', () => {
  const scene = new Scene();
  const { state, context } = scene.fixture;
  let now = 0;
  Object.assign(context.member.clock, { now: () => (now += 300) });
  const call = scene.list();
  for (let i = 0; i < 500; i++) {
    accepted(state.put({ key: 'a', value: 'b' }));
    accepted(state.compact(state.store.revision));
    scene.turn();
  }
  assert.deepEqual([call.status, scene.disk.openCount], ['2 etcdserver: too many requests', 0]);
});
