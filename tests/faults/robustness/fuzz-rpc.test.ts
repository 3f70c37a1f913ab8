import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skipWithoutServer } from '../../support/harness/index.ts';
import { feedBodies } from './rpc-bodies.ts';

/** Some on every run; `npm run test:long -- fuzz:rpc` for the full proof. */
const COUNT = Number(process.env['QUOIN_RPC_BODIES'] ?? '200');
const SEED = Number(process.env['QUOIN_SEED'] ?? 1);

for (const proxyFlags of [undefined, [], ['--namespace=space/']]) {
  const way = proxyFlags === undefined ? '' : `, through grpc-proxy ${proxyFlags.join(' ')}`;
  test(`${COUNT} random and cut-off bodies for every RPC${way} (seed ${SEED})`, {
    skip: skipWithoutServer('quoin'),
  }, async () => {
    const { methods, faults, bystander } = await feedBodies({ count: COUNT, seed: SEED, proxyFlags });
    assert.deepEqual(faults, [], `npm run test:long -- fuzz:rpc --count ${COUNT} --seed ${SEED}`);
    assert.ok(methods.length >= 40, 'every RPC is fed');
    for (const { path, malformed } of methods) assert.ok(malformed > 0, `${path}: nothing was malformed`);
    assert.ok(bystander > 10, 'the other client made progress');
  });
}
