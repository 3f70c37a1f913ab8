/** The conditions of real members, from their own client ports and through their peers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, freePort, httpGet, skipWithoutServer } from '../../../support/harness/index.ts';
import { loseDisk, prepare } from '../../e2e/autopilot-support.ts';
import { codesOf, doctor, run, untilFound } from './diagnosis.ts';

const skip = skipWithoutServer('quoin');

test('a member that waits gives its reason, directly and through its peers', { skip }, async (t) => {
  const cluster = await prepare(t, { flags: ['--autopilot'] });
  const [first, second, third] = cluster.members;
  const metricsUrl = `http://127.0.0.1:${await freePort()}`;
  first.addFlags(`--listen-metrics-urls=${metricsUrl}`);
  await cluster.start();
  assert.deepEqual(codesOf(await doctor([first.endpoint])), []);
  const { body } = await httpGet(`${metricsUrl}/metrics`);
  assert.match(body, /^quoin_members_voting 3\n.*^quoin_members_wanted 3$/ms);

  await Promise.all([second.kill9(), loseDisk(third)]);
  await eventually(async () => {
    const page = await httpGet(`${metricsUrl}/readyz`, 30_000);
    assert.match(page.body, new RegExp(`no leader.*not connected: .*${second.name}`));
  });
  // It no longer listens at the URL that the cluster lists.
  const moved = `127.0.0.1:${await freePort()}`;
  third.addFlags(`--listen-client-urls=http://${moved}`);
  third.spawn();
  const quick = '--command-timeout=2s';
  assert.deepEqual(await untilFound([first.endpoint], 'member-waiting', quick), [third.name]);
  const { code, output } = await run('doctor', `--endpoints=${moved}`, quick);
  assert.equal(code, 2);
  assert.match(output, /ERROR .* is running, but is waiting: \w/);
});

test('a member that has split off is seen from the others, and nothing is advised against them', {
  skip,
}, async (t) => {
  const cluster = await prepare(t, { flags: ['--autopilot'] });
  const [first, second] = cluster.members;
  await cluster.start();
  await first.stop();
  first.addFlags('--force-new-cluster');
  await first.start();
  assert.equal((await untilFound([second.endpoint], 'histories-differ')).length, 3);
  const { output } = await run('doctor', `--endpoints=${second.endpoint}`);
  assert.match(output, new RegExp(`ERROR  ${first.name}: was started with --force-new-cluster`));
  assert.doesNotMatch(output, /member remove/);
});
