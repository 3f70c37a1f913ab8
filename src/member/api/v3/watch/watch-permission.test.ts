import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeTemporaryFiles } from '../../../../../tests/support/fixtures/api/fake-temporary-files.ts';
import { limitedTraffic } from '../../../../../tests/support/fixtures/api/traffic-fixture.ts';
import {
  brief,
  type FakeCall,
  key,
  WatchFixture,
} from '../../../../../tests/support/fixtures/api/watch-fixture.ts';
import { Status } from '../../../../base/stdx/index.ts';
import type { AuthStore } from '../../../../store/auth/index.ts';
import { PERMISSION_WAIT_MS } from './suspended-watchers.ts';

const NONE = new Uint8Array();
const DENIED = {
  rev: 0,
  id: 0,
  canceled: true,
  reason: 'rpc error: code = PermissionDenied desc = etcdserver: permission denied',
};

/** The user `ann` may read the keys from `a` to `b`, and the key `z`. */
function setUp(isEnabled = true) {
  const f = new WatchFixture();
  const { auth } = f;
  for (const name of ['root', 'ann']) {
    auth.addUser(name, NONE, false);
    auth.addRole(name);
    auth.grantRole(name, name);
  }
  auth.grantPermission('ann', { access: 'read', key: key('a'), rangeEnd: key('b') });
  auth.grantPermission('ann', { access: 'read', key: key('z'), rangeEnd: NONE });
  if (isEnabled) auth.enable();
  const watch = (user = 'ann', metadata = {}): FakeCall => {
    const call = f.open({ user, ...metadata });
    f.create(call, { key: key('a'), rangeEnd: key('b'), prevKv: true });
    call.take();
    return call;
  };
  const taken = (call: FakeCall) => {
    f.clock.turns();
    return call.take().map(brief);
  };
  const takenAfterWait = (call: FakeCall) => {
    f.clock.turns();
    f.clock.advance(PERMISSION_WAIT_MS);
    return taken(call);
  };
  return { f, auth, watch, taken, takenAfterWait };
}

const revoke = (auth: AuthStore) => auth.revokePermission('ann', key('a'), key('b'));

const grant = (auth: AuthStore) =>
  auth.grantPermission('ann', { access: 'read', key: key('a'), rangeEnd: key('b') });
const eventsOf = (responses: readonly { events?: unknown }[]) =>
  responses.flatMap(({ events }) => events ?? []);

const LOSSES: Record<string, (auth: AuthStore) => unknown> = {
  'the user is deleted': (auth) => auth.deleteUser('ann'),
  'the role is revoked': (auth) => auth.revokeRole('ann', 'ann'),
  'the role is deleted': (auth) => auth.deleteRole('ann'),
  'the permission is revoked': revoke,
  'only writing remains': (auth) =>
    auth.grantPermission('ann', { access: 'write', key: key('a'), rangeEnd: key('b') }),
  'only a part remains': (auth) => {
    revoke(auth);
    auth.grantPermission('ann', { access: 'read', key: key('a'), rangeEnd: key('a5') });
  },
  'a snapshot lacks the user': (auth) => auth.restore(true, auth.revision, [auth.user('root')!], []),
};

for (const [name, lose] of Object.entries(LOSSES)) {
  test(`a watch gets no event and is cancelled if ${name}, and those of others go on`, () => {
    const { f, auth, watch, taken, takenAfterWait } = setUp();
    const [ann, root] = [watch(), watch('root')];
    lose(auth);
    assert.deepEqual(taken(ann), []);
    for (const value of ['1', '2']) f.history.put('a1', value);
    assert.deepEqual([taken(ann), f.logged], [[], []]);
    assert.deepEqual([takenAfterWait(ann), f.logged.length], [[DENIED], 1]);
    assert.deepEqual([taken(root).length, f.store.watcherCount, ann.status], [2, 1, undefined]);
  });
}

test("the stream's other watchers go on, and the ID is free again", () => {
  const { f, auth, watch, taken, takenAfterWait } = setUp();
  const call = watch();
  f.create(call, { key: key('z') });
  f.create(call, { key: key('a1'), watchId: 7 });
  call.take();
  revoke(auth);
  f.history.put('a1', 'secret');
  f.history.put('z', '1');
  assert.deepEqual(taken(call), [{ rev: 3, id: 1, events: ['put z=1@3'] }]);
  assert.deepEqual(new Set(takenAfterWait(call)), new Set([DENIED, { ...DENIED, id: 7 }]));
  f.create(call, { key: key('z'), watchId: 7 });
  assert.deepEqual(taken(call), [{ rev: 3, id: 7, created: true }]);
});

test('a watcher that lags gets nothing of its backlog, and the store serves the next one', () => {
  const { f, auth, watch, taken, takenAfterWait } = setUp();
  const call = watch();
  call.room = 1;
  for (let i = 0; i < 5; i++) f.history.put('a1', String(i));
  assert.equal(taken(call).length, 1);
  revoke(auth);
  call.drain();
  assert.deepEqual(takenAfterWait(call), [DENIED]);
  assert.deepEqual([f.store.watcherCount, f.store.slowWatcherCount], [0, 0]);
  const next = f.open({ user: 'root' });
  f.create(next, { key: key('a1'), startRevision: 6 });
  assert.deepEqual(taken(next)[1], { rev: 6, id: 0, events: ['put a1=4@6'] });
});

test('a long response that is being assembled is withheld, and its file and memory are freed', () => {
  const { f, auth, watch, takenAfterWait } = setUp();
  const disk = new FakeTemporaryFiles();
  const traffic = limitedTraffic(f, { responseBytesMax: 8e6, files: { disk, bytesMax: 1e8 } });
  Object.assign(f.parts, { traffic });
  const putAll = (bytes: number) =>
    f.history.txn(
      Array.from({ length: 9 }, (_, i) => ({ kind: 'put', key: key(`a${i}`), value: new Uint8Array(bytes) })),
    );
  putAll(1e6);
  const call = watch();
  putAll(1);
  f.clock.turns(3);
  revoke(auth);
  assert.deepEqual(takenAfterWait(call), [DENIED]);
  assert.deepEqual([disk.openedCount, disk.openCount, traffic.responses.usedBytes], [1, 0, 0]);
});

test('a watch outlasts its token and every change that leaves its permission, and is checked once for each', (t) => {
  const { f, auth, watch, taken } = setUp();
  const call = watch();
  Object.assign(f.parts, { userOf: () => undefined });
  const check = t.mock.method(auth, 'check');
  const changes = [
    () => auth.changePassword('ann', auth.user('ann')!.passwordHash),
    () => auth.addUser('bob', NONE, false),
    () => [auth.revokeRole('ann', 'ann'), auth.grantRole('ann', 'ann')],
    () => [auth.disable(), auth.enable()],
  ];
  for (const change of changes) {
    change();
    for (const value of ['1', '2']) f.history.put('a1', value);
    assert.equal(taken(call).filter(({ events }) => events !== undefined).length, 2);
  }
  assert.equal(check.mock.callCount(), changes.length);
});

test('a stream from before auth ends with UNAVAILABLE, also if a snapshot enables auth', () => {
  const restore = (auth: AuthStore) =>
    auth.restore(true, auth.revision, [...auth.users().values()], [...auth.roles().values()]);
  for (const enable of [(auth: AuthStore) => auth.enable(), restore]) {
    const { f, auth, watch, taken } = setUp(false);
    const call = watch();
    f.create(call, { key: key('a1') });
    call.take();
    enable(auth);
    f.history.put('a1', 'secret');
    f.clock.turns();
    f.clock.advance(100);
    assert.deepEqual([taken(call), call.status?.[0], f.store.watcherCount], [[], Status.UNAVAILABLE, 0]);
  }
});

test('a watcher misses nothing if its permission returns in time, and no progress passes a withheld event', () => {
  const { f, auth, taken } = setUp();
  const call = f.open({ user: 'ann' });
  f.create(call, { key: key('a1'), progressNotify: true });
  call.take();
  revoke(auth);
  for (const value of ['1', '2']) f.history.put('a1', value);
  f.progress(call);
  f.clock.advance(PERMISSION_WAIT_MS - 200);
  assert.deepEqual(taken(call), []);
  grant(auth);
  f.history.put('a1', '3');
  f.clock.advance(2 * PERMISSION_WAIT_MS);
  assert.deepEqual(eventsOf(taken(call)), ['put a1=1@2', 'put a1=2@3', 'put a1=3@4']);
  assert.deepEqual([call.status, f.logged], [undefined, []]);
});

for (const bytes of [1, 100_000, 1_500_000]) {
  test(`a watcher that lags resumes at its first withheld event, with values of ${bytes} bytes`, () => {
    const { f, auth, watch } = setUp();
    const call = watch();
    call.room = 1;
    for (let i = 0; i < 6; i++)
      f.history.txn([{ kind: 'put', key: key('a1'), value: new Uint8Array(bytes) }]);
    f.clock.turns();
    revoke(auth);
    call.drain();
    f.clock.turns();
    assert.equal(f.store.watcherCount, 0);
    grant(auth);
    f.clock.advance(1000);
    const revisions = call.take().flatMap(({ events }) => events.map(({ kv }) => kv!.modRevision));
    assert.deepEqual(revisions, [2, 3, 4, 5, 6, 7]);
  });
}

test('a suspended watcher can be cancelled, and stays so', () => {
  const { f, auth, watch, taken, takenAfterWait } = setUp();
  const call = watch();
  revoke(auth);
  f.history.put('a1', 'secret');
  f.clock.turns();
  f.cancel(call, 0);
  assert.deepEqual(taken(call), [{ rev: 2, id: 0, canceled: true }]);
  grant(auth);
  assert.deepEqual([takenAfterWait(call), f.store.watcherCount, f.clock.timerCount], [[], 0, 0]);
});

for (const isCompacted of [false, true]) {
  test(`the stream of Go's client ends instead, with progress only after a compaction (${isCompacted})`, () => {
    const { f, auth, watch, takenAfterWait } = setUp();
    const call = watch('ann', { 'client-api-version': '3.7' });
    f.create(call, { key: key('z') });
    call.take();
    for (const value of ['1', '2']) f.history.put('other', value);
    if (isCompacted) f.history.compact(3);
    revoke(auth);
    f.history.put('a1', 'secret');
    const progress = isCompacted
      ? [
          { rev: 3, id: 0 },
          { rev: 4, id: 1 },
        ]
      : [];
    assert.deepEqual([takenAfterWait(call), call.status?.[0]], [progress, Status.UNAVAILABLE]);
  });
}

test('a stream is asked to log in again only when the new user may read all its keys', () => {
  const { f, auth, watch } = setUp();
  const call = watch();
  f.create(call, { key: key('z') });
  auth.revokePermission('ann', key('z'), NONE);
  RENEWALS['was created again by requests']!(auth);
  f.history.put('a1', 'secret');
  f.clock.turns();
  f.clock.advance(5000);
  assert.equal(call.status, undefined);
  auth.grantPermission('ann', { access: 'read', key: key('z'), rangeEnd: NONE });
  f.clock.advance(200);
  assert.equal(call.status?.[0], Status.UNAVAILABLE);
});

const RENEWALS: Record<string, (auth: AuthStore) => unknown> = {
  'has another password': (auth) => auth.changePassword('ann', key('new')),
  'was created again by requests': (auth) => [
    auth.deleteUser('ann'),
    auth.addUser('ann', NONE, false),
    auth.grantRole('ann', 'ann'),
  ],
  'was created again in a snapshot': (auth) => {
    const users = [auth.user('root')!, { ...auth.user('ann')!, passwordHash: key('other') }];
    auth.restore(true, auth.revision + 3, users, [...auth.roles().values()]);
  },
};

for (const [way, renew] of Object.entries(RENEWALS)) {
  test(`a user who ${way} must log in again`, () => {
    for (const isSuspended of [false, true]) {
      const { f, auth, watch, takenAfterWait } = setUp();
      const call = watch();
      if (isSuspended) auth.revokeRole('ann', 'ann');
      if (isSuspended) f.history.put('a1', 'secret');
      f.clock.turns();
      auth.grantRole('ann', 'ann');
      renew(auth);
      f.history.put('a1', 'secret');
      assert.deepEqual(
        [takenAfterWait(call), call.status],
        [[], [Status.UNAVAILABLE, 'etcdserver: invalid auth token']],
      );
    }
  });
}

test('a new password ends the quiet streams of its user, and no others', () => {
  for (const renew of Object.values(RENEWALS)) {
    const { f, auth, watch } = setUp();
    const calls = [watch(), watch('root')];
    renew(auth);
    f.clock.turns();
    assert.deepEqual(
      calls.map(({ status }) => status),
      [[Status.UNAVAILABLE, 'etcdserver: invalid auth token'], undefined],
    );
    assert.equal(auth.listeners.size, 1);
  }
});

test("a stream holds its caller's token until it ends", () => {
  let holds = 0;
  const f = new WatchFixture({ holdToken: () => (holds++ >= 0 ? () => void holds-- : undefined) });
  const call = f.open();
  assert.equal(holds, 1);
  call.cancel();
  assert.equal(holds, 0);
});

test('while a watcher is suspended, a progress request is answered only for the others that want progress', () => {
  const { f, auth, watch, taken } = setUp();
  const call = watch();
  for (const progressNotify of [true, false]) f.create(call, { key: key('z'), progressNotify });
  revoke(auth);
  f.history.put('a1', 'secret');
  f.clock.turns();
  call.take();
  f.progress(call);
  assert.deepEqual(taken(call), [{ rev: 2, id: 1 }]);
});
