/** JavaScript's bitwise operators and typed arrays cut numbers to 32 bits. A cluster gets that far only after weeks. */
import assert from 'node:assert/strict';
import { encodeUtf8, Prng } from '../../../src/base/stdx/index.ts';
import { restoredImage } from '../../../src/simulation/sim/mistakes/restore.ts';
import { SCHEDULED_COMPACTION } from '../../../src/store/formats/snapshot/buckets.ts';
import { compactionMark, KeyRecords } from '../../../src/store/formats/snapshot/key-records.ts';
import { CRC32C, VerifiedBackend } from '../../../src/store/storage/index.ts';
import { environment } from '../sim/environment.ts';
import { type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

const DAY_MS = 86_400_000;

/** Starts three members whose log index and revision are both `start`. */
async function launchAt(cluster: ScenarioCluster, start: number): Promise<Three> {
  const source = (await cluster.launch(1))[0]!;
  await cluster.stop(source);
  const snapshot = source.backend.crashClone(new Prng(1), {});
  await new VerifiedBackend(snapshot, { checksum: CRC32C, path: 'db' }).commit((tx) => {
    tx.put('key', ...new KeyRecords().bump(start, 0));
    tx.put('meta', encodeUtf8(SCHEDULED_COMPACTION), compactionMark(start));
  });
  const machines = cluster.prepare(['a', 'b', 'c'], { token: 'old' }) as Three;
  for (const host of machines) {
    const flags = { ...host.flags, token: 'old', name: host.name };
    host.mount((await restoredImage(snapshot, host, flags, new Prng(1), environment.sha1, start)).volume);
  }
  await cluster.start(...machines);
  return machines;
}

async function losePower(cluster: ScenarioCluster, machines: readonly Machine[]): Promise<void> {
  for (const each of machines) each.die('power-failure');
  await cluster.start(...machines);
}

for (const bits of [31, 32]) {
  for (const [source, snapshotCount] of [
    ['the log', 10_000],
    ['a snapshot', 20],
  ] as const) {
    scenario(
      `the index and the revision pass 2^${bits}, and a member catches up from ${source}`,
      async (cluster) => {
        const start = 2 ** bits - 60;
        const machines = await launchAt(cluster, start);
        const [a, b, c] = machines;
        await cluster.stop(c);
        // A leader keeps its log for a follower that it has heard recently.
        await cluster.sleep(5000);
        assert.ok(a.process!.member.machine.appliedIndex < 2 ** bits);
        const live = b.client.watch('key', start + 1);
        const revisions = Array.from({ length: 120 }, (_, i) => start + 1 + i);
        for (const revision of revisions) {
          assert.equal((await a.client.put('key', `${revision}`)).header!.revision, revision);
        }
        assert.ok(a.process!.member.machine.appliedIndex > 2 ** bits);
        await cluster.start(c);
        await cluster.agree(machines);
        assert.equal(/applied snapshot/.test(c.output), source === 'a snapshot');
        assert.deepEqual(live, revisions);

        await losePower(cluster, machines);
        const resumed = c.client.watch('key', start + 1);
        await cluster.until(() => assert.deepEqual(resumed, revisions));
        for (const revision of revisions) assert.equal(await c.client.get('key', revision), `${revision}`);

        const compacted = 2 ** bits + 1;
        await a.client.compact(compacted);
        await cluster.sleep(1000);
        await losePower(cluster, machines);
        await cluster.agree(machines);
        await assert.rejects(b.client.get('key', compacted - 1), /has been compacted/);
        assert.equal(await b.client.get('key', compacted), `${compacted}`);
      },
      { snapshotCount },
    );
  }
}

scenario(
  'a leader stays, and leases expire on time, at 2^31 ms, 2^32 ms and 50 days of uptime',
  async (cluster) => {
    const machines = await cluster.launch(3);
    for (const uptimeMs of [2 ** 31, 2 ** 32, 50 * DAY_MS]) {
      // A pause of all processes skips the weeks in between.
      const skippedMs = uptimeMs - 20_000 - cluster.queue.now;
      for (const each of machines) each.pause(skippedMs);
      await cluster.sleep(skippedMs + 15_000);
      const leader = await cluster.leader();
      const { client } = machines.find((each) => each !== leader)!;
      const [renewed, abandoned] = [BigInt(uptimeMs), BigInt(uptimeMs + 1)];
      await client.grant(renewed, 3);
      await client.grant(abandoned, 10);
      await client.put('abandoned', 'here', abandoned);
      const before = await client.put('renewed', 'here', renewed);
      const renewals = client.keepAlive([renewed], 1000);
      assert.ok(leader.clock.now() < uptimeMs);
      await cluster.sleep(9000);
      assert.ok(leader.clock.now() > uptimeMs);
      assert.equal(await client.get('abandoned'), 'here');
      await cluster.sleep(2000);
      assert.equal(await client.get('abandoned'), undefined);
      assert.equal(await client.get('renewed'), 'here');
      assert.equal((await client.put('later', 'here')).header!.raftTerm, before.header!.raftTerm);
      renewals.stop();
    }
    (await cluster.leader()).die('power-failure');
    assert.equal(await (await cluster.leader()).client.get('later'), 'here');
  },
);
