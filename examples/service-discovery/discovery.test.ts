import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'quoin/testing';
import { announce, balancer } from './discovery.ts';

test('a server that is cut off disappears and returns; a caller that is cut off keeps its list', async (t) => {
  const cluster = await simulate(3, { seed: 1 });
  t.after(() => cluster.close());
  const [a, b, caller] = [cluster.client(), cluster.client(), cluster.client()];
  const log: string[] = [];
  await announce(a, 'a:80', (line) => log.push(line));
  await announce(b, 'b:80', () => {});
  const servers = await balancer(caller, (line) => log.push(line));
  const chosen = () => [servers.next(), servers.next()].sort();
  assert.deepEqual(chosen(), ['a:80', 'b:80']);

  cluster.cutOff(a);
  await cluster.advance(10_000);
  assert.deepEqual(chosen(), ['b:80', 'b:80']);
  cluster.reconnect(a);
  await cluster.advance(10_000);
  assert.deepEqual(chosen(), ['a:80', 'b:80']);
  assert.equal(log.at(-1), 'registered again');

  cluster.cutOff(caller);
  await cluster.advance(10_000);
  assert.deepEqual(chosen(), ['a:80', 'b:80']);
  assert.equal(log.at(-1), 'the list of servers may be out of date');
});
