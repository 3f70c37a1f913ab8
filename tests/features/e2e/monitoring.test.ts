/** Probes and scrapers of a member whose others have not come yet, as a StatefulSet starts them one by one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  eventually,
  freePort,
  httpGet,
  MemberProcess,
  programUnderTest,
  skipWithoutServer,
} from '../../support/harness/index.ts';

const program = programUnderTest();

test('metrics and health are served before there is a quorum', {
  skip: skipWithoutServer(program),
}, async () => {
  const [metricsPort, second, third] = [await freePort(), await freePort(), await freePort()];
  const peerPort = await freePort();
  const others = `m2=http://127.0.0.1:${second},m3=http://127.0.0.1:${third}`;
  const member = await MemberProcess.prepare(program, {
    peerPort,
    initialCluster: `m1=http://127.0.0.1:${peerPort},${others}`,
    flags: [`--listen-metrics-urls=http://127.0.0.1:${metricsPort}`],
  });
  const url = `http://127.0.0.1:${metricsPort}`;
  const metrics = () => eventually(async () => (await httpGet(`${url}/metrics`, 5000)).body);
  try {
    member.spawn();
    assert.match(await metrics(), /^etcd_server_has_leader 0$/m);
    const health = await httpGet(`${url}/health`, 5000);
    assert.equal(health.status, 503);
    assert.deepEqual(JSON.parse(health.body), { health: 'false', reason: 'RAFT NO LEADER' });
    // It counts as alive only once it has opened its files.
    await eventually(async () => assert.equal((await httpGet(`${url}/livez`, 5000)).status, 200));
    assert.deepEqual(await member.stop('SIGTERM'), { code: null, signal: 'SIGTERM' });
  } finally {
    await member.stop('SIGKILL');
  }
});
