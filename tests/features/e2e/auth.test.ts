/** Users, roles and tokens against a member as a process of its own. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  eventually,
  httpGet,
  lengthDelimited,
  programUnderTest,
  removeDir,
  skipWithoutServer,
  sleep,
  tempDir,
} from '../../support/harness/index.ts';
import { withMember } from '../../support/harness/with-member.ts';
import { AUTH_EXPECTED } from './auth-expected.ts';
import { AuthScenario } from './auth-scenario.ts';

const program = programUnderTest();

/** The cheapest hash: how long it takes is not the point here. */
const FAST_HASH = '--bcrypt-cost=4';

/** A root user, a user `u` who may read and write `a`, and auth switched on. */
async function prepare({ auth }: TestClient): Promise<void> {
  await auth.userAdd({ name: 'root', password: 'secret' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.userAdd({ name: 'u', password: 'password' });
  await auth.roleAdd({ name: 'r' });
  await auth.roleGrantPermission({ name: 'r', perm: { permType: 2, key: 'a' } });
  await auth.userGrantRole({ user: 'u', role: 'r' });
  await auth.enable();
}

const failure = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'OK',
    (error: { details: string }) => error.details,
  );

describe('auth', { skip: skipWithoutServer(program) }, () => {
  test('every call has the outcome that etcd gives it', () =>
    withMember({ flags: [FAST_HASH] }, async ({ member }) => {
      assert.deepEqual(await AuthScenario.run(member.endpoint), AUTH_EXPECTED);
    }));

  test('a denied transaction does not reveal the result of its comparisons', () =>
    withMember({ flags: [FAST_HASH] }, async ({ client }) => {
      await client.kv.put({ key: 'b', value: 'right' });
      await prepare(client);
      const success = [{ requestPut: { key: 'b' } }, { requestRange: { key: 'b', revision: 1000 } }];
      const guess = (value: string) =>
        failure(client.kv.txn({ compare: [{ key: 'b', target: 3, value }], success }));
      const responses = [await guess('right'), await guess('wrong')];
      assert.deepEqual(responses, Array(2).fill('etcdserver: user name is empty'));
    }));

  test('a lock without a user leaves no lease behind', { skip: program === 'etcd' && 'not compared' }, () =>
    withMember({ flags: [FAST_HASH] }, async ({ client, member }) => {
      await prepare(client);
      assert.match(await failure(client.lock.lock({ name: 'a' })), /user name is empty/);
      const { body } = await httpGet(`${member.clientUrl}/metrics`);
      assert.match(body, /^etcd_debugging_lease_granted_total 0$/m);
    }),
  );

  test('users and roles survive a restart, simple tokens do not', () =>
    withMember({ flags: [FAST_HASH] }, async ({ client, member }) => {
      await prepare(client);
      const { token } = await client.auth.authenticate({ name: 'u', password: 'password' });
      await member.stop('SIGTERM');
      await member.start();
      client.token = token;
      const put = () => client.kv.put({ key: 'a', value: '1' });
      assert.equal(await failure(put()), 'etcdserver: invalid auth token');
      client.token = '';
      assert.equal(await failure(put()), 'etcdserver: user name is empty');
      client.token = (await client.auth.authenticate({ name: 'u', password: 'password' })).token;
      await put();
      assert.equal(await failure(client.kv.put({ key: 'b' })), 'etcdserver: permission denied');
    }));

  test('a simple token lives as long as it is used', () =>
    withMember({ flags: [FAST_HASH, '--auth-token-ttl=1'] }, async ({ client }) => {
      await prepare(client);
      // If the machine stalls for a second, the token rightly expires, and the attempt begins again.
      await eventually(async () => {
        client.token = '';
        client.token = (await client.auth.authenticate({ name: 'u', password: 'password' })).token;
        for (let i = 0; i < 8; i++) {
          await sleep(200);
          await client.kv.range({ key: 'a' });
        }
      });
      // Each attempt uses the token, so each must first leave it unused for longer than its TTL.
      await eventually(async () => {
        await sleep(1600);
        assert.equal(await failure(client.kv.range({ key: 'a' })), 'etcdserver: invalid auth token');
      });
    }));

  test('a JSON web token survives a restart, and is too old after any change of users or roles', async () => {
    const folder = tempDir('jwt');
    const key = join(folder, 'key');
    writeFileSync(key, 'a secret of some length, shared by all members');
    await withMember(
      { flags: [FAST_HASH, `--auth-token=jwt,priv-key=${key},sign-method=HS256`] },
      async ({ client, member }) => {
        await prepare(client);
        const { token } = await client.auth.authenticate({ name: 'u', password: 'password' });
        assert.match(token, /^[\w-]+\.[\w-]+\.[\w-]+$/);
        const claims = JSON.parse(Buffer.from(token.split('.')[1]!, 'base64url').toString());
        assert.deepEqual([claims.username, claims.revision], ['u', 7]);
        await member.stop('SIGKILL');
        await member.start();
        client.token = token;
        await client.kv.put({ key: 'a', value: '1' });
        const watch = client.watch();
        watch.send({ createRequest: { key: 'a', startRevision: 2 } });
        assert.equal((await watch.must()).created, true);
        watch.cancel();
        client.token = (await client.auth.authenticate({ name: 'root', password: 'secret' })).token;
        await client.auth.roleAdd({ name: 'other' });
        client.token = token;
        assert.equal(
          await failure(client.kv.range({ key: 'a' })),
          'etcdserver: revision of auth store is old',
        );
        client.token = `${token}x`;
        assert.equal(await failure(client.kv.range({ key: 'a' })), 'etcdserver: invalid auth token');
      },
    );
    removeDir(folder);
  });
});

test(
  'a password may be any bytes, but a name must be UTF-8',
  { skip: program !== 'quoin' && 'the releases of etcd differ here' },
  () =>
    withMember({ flags: [FAST_HASH] }, async ({ raw: client }) => {
      const codeOf = async (method: string, ...texts: string[]): Promise<number> => {
        const fields = texts.map((text, i) => lengthDelimited(i + 1, Buffer.from(text, 'latin1')));
        return (await client.unary(`/etcdserverpb.Auth/${method}`, Buffer.concat(fields))).code;
      };
      assert.equal(await codeOf('UserAdd', 'j\xf6rg', 'secret'), 13);
      assert.equal(await codeOf('RoleAdd', 'b\xfcro'), 13);
      assert.equal(await codeOf('UserAdd', 'root', 'gr\xfcn'), 0);
      assert.equal(await codeOf('UserGrantRole', 'root', 'b\xfcro'), 13);
      assert.equal(await codeOf('UserGrantRole', 'root', 'root'), 0);
      assert.equal(await codeOf('AuthEnable'), 0);
      assert.equal(await codeOf('Authenticate', 'root', 'gr\xfcn'), 0);
      assert.equal(await codeOf('Authenticate', 'root', 'gr\xf6n'), 3);
      assert.equal(await codeOf('Authenticate', 'j\xf6rg', 'secret'), 13);
    }),
);

test('a member admits the logins that it has missed, unless it was away for longer than a token lives', async (t) => {
  const cluster = await ClusterProcess.launch('quoin', { flags: [FAST_HASH] });
  t.after(() => cluster.stop('SIGKILL'));
  const away = (await cluster.followers())[0]!;
  const client = connect((await cluster.leader()).endpoint);
  t.after(() => client.close());
  await prepare(client);
  const logIn = async (): Promise<string> =>
    (await eventually(() => client.auth.authenticate({ name: 'u', password: 'password' }))).token;
  const readWith = async (token: string): Promise<void> => {
    const reader = Object.assign(connect(away.endpoint), { token });
    await reader.kv.range({ key: 'a' }).finally(() => reader.close());
  };

  await away.kill9();
  const missed = await logIn();
  await away.start();
  await readWith(missed);

  await away.stop();
  const stoppedAt = performance.now();
  const expired = await logIn();
  away.addFlags('--auth-token-ttl=3');
  await eventually(() => performance.now() - stoppedAt > 3000);
  await away.start();
  await assert.rejects(readWith(expired), /invalid auth token/);
  await eventually(async () => readWith(await logIn()));
});
