import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '../../../../src/programs/exports/client.ts';
import { eventually, REPOSITORY_ROOT, tempDir } from '../../../support/harness/index.ts';
import type { Consumer } from '../consumer.ts';
import { fromConda, tool } from '../install.ts';
import { killAsLeaders } from '../leaders.ts';
import { fromPypi, versionOfPackage } from '../python.ts';
import type { Stage } from '../stage.ts';
import { PatroniNode, type Programs, type StoreSettings } from './node.ts';

const POSTGRES_VERSION = '18.6';
const PREFIX = '/service/quoin/';
const LEADER_KEY = `${PREFIX}leader`;
const LOGIN = { username: 'patroni', password: 'secret' };
const LEADING = 'the leader with the lock';

async function enableAuthentication(stage: Stage): Promise<void> {
  const { client } = stage;
  for (const name of ['root', LOGIN.username]) {
    await client.roles.add(name);
    await client.users.add(name, LOGIN.password);
    await client.users.grant(name, name);
  }
  await client.roles.grant(LOGIN.username, 'readwrite', { prefix: PREFIX });
  await client.auth.enable();
  await client.close();
  stage.client = connect({ endpoints: stage.urls, user: { name: 'root', password: LOGIN.password } });
}

/**
 * A restarted member has forgotten its simple tokens, as in etcd. If a keep-alive is the first request to meet that, Patroni 4.0.7
 * demotes its primary instead of logging in again. Signed tokens survive a restart.
 */
function signedTokensFlag(): string {
  const key = join(tempDir('tokens'), 'key');
  writeFileSync(key, 'a key that signs the tokens of one test');
  return `--auth-token=jwt,sign-method=HS256,priv-key=${key},ttl=1h`;
}

function waitForLeaderKey(
  { client }: Stage,
  name: string,
): Promise<{ createRevision: number; lease: bigint }> {
  return eventually(async () => {
    const [entry] = (await client.rpc.kv.range({ key: Buffer.from(LEADER_KEY) })).kvs;
    assert.equal(entry && Buffer.from(entry.value).toString(), name, 'the holder of the leader key');
    return { createRevision: entry!.createRevision, lease: entry!.lease };
  });
}

async function failOver(
  stage: Stage,
  programs: Programs,
  storeOfA: StoreSettings,
  storeOfB: StoreSettings,
): Promise<void> {
  const a = await PatroniNode.start(stage, programs, 'a', storeOfA);
  await a.waitForRounds(LEADING, 1);
  await a.query('CREATE TABLE steps (step text)');
  const b = await PatroniNode.start(stage, programs, 'b', storeOfB);
  await b.waitForRounds('a secondary', 1);
  const first = await waitForLeaderKey(stage, 'a');

  // The first of two rounds may have begun before the fault.
  await killAsLeaders(stage, stage.cluster.members, () => a.waitForRounds(LEADING, 2));
  await a.query(`INSERT INTO steps VALUES ('killed leaders')`);
  await stage.compact();
  await a.waitForRounds(LEADING, 2);
  await a.query(`INSERT INTO steps VALUES ('compaction')`);
  assert.deepEqual(await waitForLeaderKey(stage, 'a'), first, 'the leader key has changed');
  assert.doesNotMatch(a.patroni.output, /demot/i);
  await eventually(async () => assert.equal(await b.query('SELECT count(*) FROM steps'), '2'));
  assert.equal(await b.query('SELECT pg_is_in_recovery()'), 't');

  // The replica must learn from its watch that the primary's lease has expired.
  a.crash();
  const second = await waitForLeaderKey(stage, 'b');
  await b.waitForRounds(LEADING, 1);
  await eventually(() => b.query(`INSERT INTO steps VALUES ('failover')`));

  // This comes last, because a replica could win the key on a busy machine.
  await stage.revokeLeases(LEADER_KEY);
  assert.notEqual((await waitForLeaderKey(stage, 'b')).lease, second.lease);
  await b.waitForRounds(LEADING, 1);
  await b.query(`INSERT INTO steps VALUES ('lost lease')`);
  assert.equal(await b.query('SELECT step FROM steps'), 'killed leaders\ncompaction\nfailover\nlost lease');
}

/** The whole program meets this only if its lease ends between two requests of one round, which a test cannot aim at. */
async function acquireWithLostLease(stage: Stage, { python }: Programs): Promise<void> {
  const script = join(REPOSITORY_ROOT, 'tests/etcd/consumers/patroni/lost-lease.py');
  const driver = stage.spawn('lost-lease.py', [python, script, stage.cluster.endpoints]);
  const acquire = async (): Promise<void> => {
    const offset = driver.output.length;
    driver.send('');
    const [, result] = await driver.waitFor(/acquired: (\w+)\n/, offset);
    assert.equal(result, 'True', 'Patroni has not taken the leader key');
    await waitForLeaderKey(stage, 'a');
  };
  await acquire();
  await stage.revokeLeases(LEADER_KEY);
  await acquire();
}

function patroni(name: string, pinned: string, { isOld }: { isOld: boolean }): Consumer {
  return {
    name,
    control: '3.5',
    async install(wantsLatest) {
      const isLatest = wantsLatest && !isOld;
      const requirement = `patroni[etcd3,psycopg2-binary]${isLatest ? '' : `==${pinned}`}`;
      const programs = {
        python: await fromPypi(name, requirement, isLatest),
        postgres: await fromConda('postgresql', isLatest ? undefined : POSTGRES_VERSION),
      };
      const postgresVersion = await tool(join(programs.postgres, 'pg_config'), ['--version']);
      return {
        version: `${await versionOfPackage(programs.python, 'patroni')}, ${postgresVersion}`,
        scenarios: [
          {
            title: 'takes the leader key although its lease is gone',
            play: (stage) => acquireWithLostLease(stage, programs),
          },
          {
            // The primary has a login all the same, as it has before an operator switches authentication on.
            title: 'keeps its primary through the faults, and fails over, without authentication',
            play: (stage) => failOver(stage, programs, LOGIN, {}),
          },
          {
            title: 'keeps its primary through the faults, and fails over, with authentication',
            flags: isOld ? [signedTokensFlag()] : [],
            async play(stage) {
              await enableAuthentication(stage);
              // etcd lists its members only after a login, and the old release asks before, unless it is told not to ask.
              const store = { ...LOGIN, use_proxies: isOld };
              await failOver(stage, programs, store, store);
            },
          },
        ],
      };
    },
  };
}

/** This release tells errors apart only by the fields of etcd 3.5, so `--latest` leaves it as it is. */
export const PATRONI_4_0_7 = patroni('patroni-4.0.7', '4.0.7', { isOld: true });
export const PATRONI = patroni('patroni', '4.1.6', { isOld: false });
