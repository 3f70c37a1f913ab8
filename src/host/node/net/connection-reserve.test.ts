import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { TLSSocket } from 'node:tls';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { ConnectionReserve, RESERVE_PLACES, RESERVE_WAITING_MAX } from './connection-reserve.ts';

function setUp() {
  const clock = new ManualClock();
  const reserve = new ConnectionReserve(clock);
  const state = { hasRoom: false, mayWait: true, served: 0 };
  /** A client that `returns` connects again as soon as its connection is closed. */
  const connect = ({ remoteAddress = 'crowd', hasCall = false, returns = false } = {}) => {
    const client = {
      ...{ remoteAddress, hasCall, destroyed: false, isServed: false, isDrained: false },
      destroy() {
        client.destroyed = true;
        if (returns) clock.setTimer(client.isServed ? 1 : 1000, () => connect({ returns }));
      },
    };
    const socket = client as unknown as Socket;
    const drain = (): void => void Object.assign(client, { isDrained: true });
    const serve = (): void => {
      client.isServed = true;
      state.served++;
      reserve.attach(socket, { hasShortCall: () => client.hasCall, drain });
    };
    const outcome = reserve.apply({ socket, serve, promote: () => state.hasRoom }, state.mayWait);
    if (outcome === 'admitted') serve();
    if (outcome === 'refused') client.destroy();
    return client;
  };
  const crowd = (length: number, options = {}) => Array.from({ length }, () => connect(options));
  return { clock, state, connect, crowd };
}

test('an idle connection keeps its place only until another needs it', () => {
  const { clock, state, connect, crowd } = setUp();
  state.mayWait = false;
  const idle = crowd(RESERVE_PLACES);
  assert.ok(connect().destroyed);
  clock.advance(60_000);
  assert.ok(connect().isServed);
  assert.equal(idle.filter(({ destroyed }) => destroyed).length, 1);
});

test('beside a crowd that reconnects at once, a call gets a place and keeps it', () => {
  const { clock, state, connect, crowd } = setUp();
  crowd(500, { returns: true });
  clock.advance(10_000);
  assert.ok(state.served <= 1700, `${state.served} handshakes in ten seconds`);
  const operator = connect({ hasCall: true });
  clock.advance(3500);
  assert.ok(operator.isServed);
  clock.advance(60_000);
  assert.deepEqual([operator.destroyed, operator.isDrained], [false, true]);
});

test('another address goes before a crowd that fills the queue', () => {
  const { clock, connect, crowd } = setUp();
  crowd(3 * RESERVE_WAITING_MAX, { returns: true });
  clock.advance(10_010);
  const operator = connect({ remoteAddress: 'operator' });
  clock.advance(450);
  assert.ok(operator.isServed);
  clock.advance(4000);
  assert.ok(!operator.destroyed, 'it may be far away');
});

test('endless calls keep only half of the places', () => {
  const { clock, crowd } = setUp();
  crowd(RESERVE_PLACES, { hasCall: true });
  clock.advance(10_000);
  assert.equal(crowd(RESERVE_PLACES).filter(({ isServed }) => isServed).length, RESERVE_PLACES / 2);
});

test('the reserve empties when the memory has room again', () => {
  const { clock, state, crowd } = setUp();
  const clients = crowd(3 * RESERVE_PLACES);
  state.hasRoom = true;
  clock.advance(1000);
  assert.ok(clients.every(({ isServed, destroyed }) => isServed && !destroyed));
  assert.equal(clock.timerCount, 0);
});

test('the queue closes a minute after the operator was needed', () => {
  const { clock, state, crowd } = setUp();
  crowd(RESERVE_PLACES);
  state.mayWait = false;
  for (const isClosed of [false, true]) {
    clock.advance(31_000);
    assert.equal(crowd(RESERVE_PLACES + 1).at(-1)!.destroyed, isClosed);
  }
});

test('a member that is late makes few handshakes for the crowd', (t) => {
  const { clock, state, crowd } = setUp();
  crowd(500, { returns: true });
  clock.advance(3000);
  const [now, before] = [clock.now.bind(clock), state.served];
  t.mock.method(clock, 'now', () => now() + 1100);
  clock.advance(1000);
  assert.equal(state.served - before, 20);
});

test('a TLS socket has the place of the socket below it', () => {
  const reserve = new ConnectionReserve(new ManualClock());
  const socket = new Socket();
  reserve.apply({ socket, serve() {}, promote: () => false }, false);
  assert.ok(reserve.has(new TLSSocket(socket)));
});
