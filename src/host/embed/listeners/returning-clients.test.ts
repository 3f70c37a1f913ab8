import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReturningClients } from './returning-clients.ts';

function setUp() {
  const timers = new Set<() => void>();
  const clients = new ReturningClients({
    setTimer(_ms, run) {
      timers.add(run);
      return { cancel: () => void timers.delete(run) };
    },
  });
  const events: string[] = [];
  const connect = (address: string): boolean =>
    clients.hold(address, {
      begin: () => events.push(`begin ${address}`),
      drop: () => events.push(`drop ${address}`),
    });
  const elapse = (): void => {
    for (const run of timers) run();
    timers.clear();
  };
  return { clients, events, connect, elapse };
}

test('one connection is held for each client, and only from its host', () => {
  const { clients, events, connect, elapse } = setUp();
  clients.expect('[::1]:1');
  clients.expect('[::1]:2');
  assert.deepEqual(['[::2]:3', '[::1]:4', '[::1]:5', '[::1]:6'].map(connect), [false, true, true, false]);
  assert.deepEqual(events, []);
  elapse();
  assert.deepEqual(events, ['begin [::1]:4', 'begin [::1]:5']);
});

test('a client that does not return is forgotten', () => {
  const { clients, connect, elapse } = setUp();
  clients.expect('10.0.0.1:1');
  elapse();
  assert.equal(connect('10.0.0.1:2'), false);
});

test('closing drops the held connections', () => {
  const { clients, events, connect, elapse } = setUp();
  clients.expect('@');
  connect('@');
  clients.release('drop');
  elapse();
  assert.deepEqual(events, ['drop @']);
});

test('no connection waits once the member serves again', () => {
  const { clients, events, connect } = setUp();
  clients.expect('[::1]:1');
  clients.expect('[::1]:2');
  connect('[::1]:3');
  clients.release('begin');
  assert.deepEqual([events, connect('[::1]:4')], [['begin [::1]:3'], false]);
});
