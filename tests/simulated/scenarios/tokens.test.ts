/** Which simple tokens a member admits after an absence. */
import assert from 'node:assert/strict';
import { Logins } from '../../../src/member/server/index.ts';
import { DATA_DIR, TOKEN_TTL_MS } from '../../../src/simulation/sim/member-process.ts';
import { type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

const LONG_MS = TOKEN_TTL_MS + 5000;
const SHORT_MS = TOKEN_TTL_MS / 2;
const HOUR_MS = 3_600_000;
/** Members catch up from the log, and the scenarios are not slowed by work that they do not need. */
const TUNING = { snapshotCatchupEntries: 1000, scrubMs: HOUR_MS };

function withTokens(machines: Machine[]): Machine[] {
  for (const each of machines) each.extras = { ports: { memberDir: `${DATA_DIR}/member`, Logins } };
  return machines;
}

/** Returns the leader, a follower, and the follower that will be away. */
async function launch(cluster: ScenarioCluster, isEnabled = true): Promise<Three> {
  await cluster.start(...withTokens(cluster.prepare(['a', 'b', 'c'])));
  const leader = await cluster.leader();
  if (isEnabled) await leader.client.enableAuth();
  await cluster.sleep(1000);
  return [leader, ...cluster.machines.filter((each) => each !== leader)] as Three;
}

async function admits({ client }: Machine, token: string): Promise<boolean> {
  return client.rangeWith(token).then(
    () => true,
    (error: Error) => {
      assert.equal(error.message, 'etcdserver: invalid auth token');
      return false;
    },
  );
}

/** Each begins an absence, and returns the function that ends it. */
const ABSENCES: Record<string, (cluster: ScenarioCluster, away: Machine) => Promise<() => unknown>> = {
  async stopped(cluster, away) {
    await cluster.stop(away);
    return () => cluster.start(away);
  },
  async killed(cluster, away) {
    away.die('kill');
    return () => cluster.start(away);
  },
  async paused(_, away) {
    away.pause(Number.POSITIVE_INFINITY);
    return () => away.resume();
  },
  async 'cut off'({ machines }, { address, parts: { network } }) {
    for (const other of machines.filter((each) => each.address !== address)) {
      network.cut(address, other.address);
      network.cut(other.address, address);
    }
    return () => network.heal();
  },
};

for (const [kind, leave] of Object.entries(ABSENCES)) {
  scenario(
    `a member that was ${kind} for longer than a token lives admits only the logins after its return`,
    async (cluster) => {
      const [leader, , away] = await launch(cluster);
      const comeBack = await leave(cluster, away);
      const expired = await leader.client.logIn();
      await cluster.sleep(LONG_MS);
      const live = await leader.client.logIn();
      await comeBack();
      assert.equal(await cluster.until(async () => `${await admits(away, live)}`), 'false');
      assert.equal(await admits(away, await leader.client.logIn()), true);
      assert.equal(await admits(away, expired), false);
      assert.equal(await admits(leader, live), true);
    },
    TUNING,
  );

  scenario(
    `a member that was ${kind} briefly admits the logins that it has missed, also in a cluster that was idle`,
    async (cluster) => {
      const [leader, , away] = await launch(cluster);
      await cluster.sleep(LONG_MS);
      const comeBack = await leave(cluster, away);
      const token = await leader.client.logIn();
      await cluster.sleep(SHORT_MS);
      await comeBack();
      assert.equal(await cluster.until(async () => `${await admits(away, token)}`), 'true');
    },
    TUNING,
  );
}

scenario(
  'a login at a member just as it returns is valid there',
  async (cluster) => {
    const [, , away] = await launch(cluster);
    away.pause(Number.POSITIVE_INFINITY);
    await cluster.sleep(LONG_MS);
    const token = away.client.logIn();
    away.resume();
    assert.equal(await admits(away, await token), true);
  },
  TUNING,
);

scenario(
  'a new member admits only the logins after its start',
  async (cluster) => {
    const [first] = withTokens(cluster.prepare(['a'])) as [Machine];
    await cluster.start(first);
    await first.client.enableAuth();
    const [added] = withTokens(cluster.prepare(['b'], { initialClusterState: 'existing' }, [first])) as [
      Machine,
    ];
    const token = await first.client.logIn();
    await first.client.add(added.url, false, token);
    await cluster.start(added);
    assert.equal(await admits(added, await first.client.logIn()), true);
    assert.equal(await admits(added, token), false);
  },
  TUNING,
);

scenario(
  'a restart that has not reached the cluster does not shorten the absence',
  async (cluster) => {
    const [leader, , away] = await launch(cluster);
    const heal = await ABSENCES['cut off']!(cluster, away);
    const token = await leader.client.logIn();
    await cluster.sleep(SHORT_MS);
    away.die('kill');
    away.start();
    await cluster.sleep(LONG_MS - SHORT_MS);
    away.die('kill');
    heal();
    await cluster.start(away);
    assert.equal(await admits(away, token), false);
  },
  TUNING,
);

scenario(
  'a step of the clock logs nobody out, and a clock that is set back does not hide an absence',
  async (cluster) => {
    const [leader, , away] = await launch(cluster);
    const before = await leader.client.logIn();
    await cluster.sleep(100);
    for (const stepMs of [HOUR_MS, -HOUR_MS]) {
      away.clock.jumpWallTime(stepMs);
      await cluster.sleep(1500);
      assert.equal(await admits(away, await leader.client.logIn()), true);
      assert.equal(await admits(away, before), true);
    }
    await cluster.stop(away);
    const missed = await leader.client.logIn();
    await cluster.sleep(LONG_MS);
    away.clock.jumpWallTime(-HOUR_MS);
    await cluster.start(away);
    assert.equal(await admits(away, missed), false);
  },
  TUNING,
);

scenario(
  'the first login of a cluster that has long run without authentication is valid everywhere',
  async (cluster) => {
    const machines = await launch(cluster, false);
    await cluster.sleep(LONG_MS);
    await machines[0].client.enableAuth();
    const token = await machines[0].client.logIn();
    for (const each of machines) assert.equal(await admits(each, token), true);
  },
  TUNING,
);
