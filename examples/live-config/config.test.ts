import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'quoin/testing';
import { changeSettings, liveSettings } from './config.ts';

test('the settings stay usable through an outage and a bad value', async (t) => {
  const cluster = await simulate(3, { seed: 1 });
  t.after(() => cluster.close());
  const [program, operator] = [cluster.client(), cluster.client()];
  const settings = await liveSettings(program, () => {});
  await changeSettings(operator, { rateLimit: 5 });
  await cluster.until(() => settings.current.rateLimit === 5);

  cluster.cutOff(program);
  await changeSettings(operator, { maintenance: true });
  await cluster.advance(60_000);
  assert.deepEqual([settings.current, settings.isStale], [{ rateLimit: 5, maintenance: false }, true]);
  cluster.reconnect(program);
  await cluster.until(() => !settings.isStale);
  assert.deepEqual(settings.current, { rateLimit: 5, maintenance: true });

  // @ts-expect-error The schema also catches what the compiler has not seen.
  await assert.rejects(changeSettings(operator, { rateLimit: 'many' }), /rateLimit: must be an integer/);
  await operator.put('config/api', '{"rateLimit":"many"}');
  await cluster.advance(1000);
  assert.equal(settings.current.rateLimit, 5);
});
