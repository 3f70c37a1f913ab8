import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FakeClient, TrafficFixture } from '../../../../tests/support/fixtures/api/traffic-fixture.ts';
import { FairQueue } from './fair-queue.ts';
import { QUANTUM_COST, READ_WAIT_MS_MAX, WAITING_CALL_BYTES } from './limits.ts';

const TOO_MANY = '2 etcdserver: too many requests';

function setUp({ bytesMax = Number.POSITIVE_INFINITY, bytesNow = () => Number.POSITIVE_INFINITY } = {}) {
  const fixture = new TrafficFixture();
  const { shares, refusals } = fixture.traffic;
  const queue = new FairQueue({
    clock: fixture.clock,
    shares,
    refusals,
    reason: 'read-queue',
    bytesMax: () => bytesMax,
    bytesNow,
  });
  const ran: string[] = [];
  const add = (client: FakeClient, name: string, requestBytes = 100) => {
    const call = client.call();
    const run = (): void => {
      ran.push(name);
      shares.charge(client.share, QUANTUM_COST);
    };
    queue.add(client.share, { call, requestBytes, run });
    return call;
  };
  const serve = (count: number): void => {
    const end = ran.length + count;
    queue.serve(() => ran.length < end);
  };
  return { fixture, queue, ran, add, serve };
}

test('the client that has used least goes first, and the requests of each stay in order', () => {
  const { fixture, ran, add, serve } = setUp();
  const [heavy, light] = [fixture.client(), fixture.client()];
  fixture.traffic.shares.charge(heavy.share, 2 * QUANTUM_COST);
  for (const n of [1, 2, 3]) add(heavy, `h${n}`);
  for (const n of [1, 2, 3, 4]) add(light, `l${n}`);
  serve(7);
  assert.deepEqual(ran, ['l1', 'l2', 'l3', 'h1', 'h2', 'h3', 'l4']);
});

test('two users get equal service although one has many connections', () => {
  const { fixture, ran, add, serve } = setUp();
  const ann = Array.from({ length: 20 }, () => fixture.client('ann'));
  const bob = fixture.client('bob');
  for (let i = 0; i < 400; i++) for (const client of [ann[i % 20]!, bob]) add(client, client.share.user);
  for (let turn = 0; turn < 40; turn++) serve(10);
  const ofBob = ran.filter((user) => user === 'bob').length;
  assert.ok(ofBob > 180 && ofBob < 220, `${ofBob} of 400`);
});

test('waiting bytes are withheld from the sender, and a cancelled request does not run', () => {
  const { fixture, queue, ran, add, serve } = setUp();
  const client = fixture.client();
  add(client, 'gone', 7000).finish(1, '');
  add(client, 'kept', 3000);
  assert.equal(client.connection.withheldBytes, 10_000);
  serve(5);
  assert.deepEqual([ran, client.connection.withheldBytes, queue.count], [['kept'], 0, 0]);
});

test('small requests leave the window open for other calls until the queue is half full', () => {
  const { fixture, add, serve } = setUp({ bytesMax: 100 * (1000 + WAITING_CALL_BYTES) });
  const client = fixture.client();
  for (let n = 0; n < 53; n++) add(client, '', 1000);
  assert.equal(client.connection.withheldBytes, 3000);
  serve(53);
  assert.equal(client.connection.withheldBytes, 0);
});

test('a request gives back what it was counted for, even if the intake counts it by then', () => {
  const { fixture, add, serve } = setUp();
  const client = fixture.client();
  Object.assign(add(client, 'first', 7000), { isMetered: true });
  serve(1);
  assert.equal(client.connection.withheldBytes, 0);
});

test('a full queue refuses the newest request of the client that fills it', () => {
  const { fixture, add } = setUp({ bytesMax: 35_000 });
  const [heavy, light] = [fixture.client(), fixture.client()];
  const calls = [
    add(heavy, '', 10_000),
    add(heavy, '', 10_000),
    add(heavy, '', 10_000),
    add(light, '', 5000),
  ];
  assert.deepEqual(
    calls.map(({ status }) => status),
    [undefined, undefined, TOO_MANY, undefined],
  );
  assert.deepEqual([heavy.connection.withheldBytes, heavy.share.refused], [20_000, 1]);
});

test('a read is refused when its client has not been served for long', () => {
  const { fixture, add, serve } = setUp();
  const [heavy, light] = [fixture.client(), fixture.client()];
  fixture.traffic.shares.charge(heavy.share, 100 * QUANTUM_COST);
  const starved = add(heavy, '');
  const last = Array.from({ length: 10 }, () => add(light, '')).at(-1)!;
  const statusesAfter = (rounds: number) => {
    for (let i = 0; i < rounds; i++) {
      fixture.clock.advance(READ_WAIT_MS_MAX / 5);
      serve(1);
    }
    return [starved.status, last.status];
  };
  assert.deepEqual(statusesAfter(4), [undefined, undefined]);
  assert.deepEqual(statusesAfter(2), [TOO_MANY, undefined]);
  fixture.clock.advance(READ_WAIT_MS_MAX + 500);
  assert.deepEqual([last.status, fixture.clock.timerCount], [TOO_MANY, 0]);
});

test('requests that the intake counts neither fill the queue nor stay in it once cancelled', () => {
  const { fixture, queue, ran, serve } = setUp({ bytesMax: 35_000 });
  const client = fixture.client();
  const calls = Array.from({ length: 10 }, (_, n) => {
    const call = Object.assign(client.call(), { isMetered: true });
    queue.add(client.share, { call, requestBytes: 20_000, run: () => void ran.push(String(n)) });
    if (n % 3 !== 0) call.finish(1, '');
    return call;
  });
  assert.deepEqual([queue.count, client.connection.withheldBytes, calls[9]!.status], [4, 0, undefined]);
  serve(10);
  assert.deepEqual(ran, ['0', '3', '6', '9']);
});

test('when the memory shrinks, the requests that wait stay and no more are added', () => {
  let bytes = 100_000;
  const { fixture, ran, add, serve } = setUp({ bytesNow: () => bytes });
  const client = fixture.client();
  for (const name of ['a', 'b', 'c']) add(client, name, 10_000);
  bytes = 15_000;
  add(client, 'd', 10_000);
  serve(10);
  assert.deepEqual(ran, ['a', 'b', 'c']);
});
