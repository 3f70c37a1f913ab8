/** The resources that clients can use up are not the log's: threads, descriptors, memory. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { test } from 'node:test';
import {
  AuthenticateRequest,
  AuthenticateResponse,
  AuthRoleAddRequest,
  AuthUserAddRequest,
  AuthUserGrantRoleRequest,
} from '../../../src/rpc/wire/index.ts';
import {
  encode,
  eventually,
  MemberProcess,
  put,
  RawClient,
  removeDir,
  skipWithoutServer,
} from '../../support/harness/index.ts';

const skip = skipWithoutServer('quoin');
const hasProc = process.platform === 'linux' ? false : 'there is no /proc here';
const READY = { readyTimeoutMs: 60_000 };
const LOGINS = 150;
const POOL_THREADS = 8;

async function end(member: MemberProcess, client: RawClient): Promise<void> {
  client.close();
  await member.stop('SIGKILL');
  removeDir(member.dataDir);
}

async function enableAuth(client: RawClient): Promise<void> {
  const root = { name: 'root', password: 'pw', options: undefined, hashedPassword: '' };
  const steps: readonly [string, Uint8Array][] = [
    ['UserAdd', AuthUserAddRequest.toBytes(root)],
    ['RoleAdd', AuthRoleAddRequest.toBytes({ name: 'root' })],
    ['UserGrantRole', AuthUserGrantRoleRequest.toBytes({ user: 'root', role: 'root' })],
    ['AuthEnable', new Uint8Array(0)],
  ];
  for (const [method, body] of steps) {
    const response = await client.unary(`/etcdserverpb.Auth/${method}`, body);
    assert.equal(response.code, 0, `${method}: ${response.message}`);
  }
}

test(`${LOGINS} simultaneous logins do not delay other clients`, { skip }, async () => {
  const member = await MemberProcess.launch('quoin', { ...READY, flags: ['--bcrypt-cost=9'] });
  const client = new RawClient(member.endpoint);
  await enableAuth(client);
  const login = (password: string) => {
    const body = AuthenticateRequest.toBytes({ name: 'root', password });
    return client.unary('/etcdserverpb.Auth/Authenticate', body, {}, 300_000);
  };
  const issued = (await login('pw')).body!;
  const { token } = AuthenticateResponse.decode(issued, 0, issued.length);
  let pending = LOGINS;
  // A correct password is remembered, and would cost no comparison.
  const logins = Promise.all(
    Array.from({ length: LOGINS }, (_, i) => login(`wrong ${i}`).finally(() => pending--)),
  );
  await eventually(() => pending < LOGINS);
  const body = encode('PutRequest', { key: Buffer.from('a'), value: Buffer.from('1') });
  const { code, message } = await client.unary('/etcdserverpb.KV/Put', body, { token }, 300_000);
  assert.equal(code, 0, message);
  // In a queue behind the logins, the put could overtake only those that were already on a thread.
  assert.ok(pending > 2 * POOL_THREADS, `the put has waited for all but ${pending} logins`);
  assert.deepEqual(new Set((await logins).map((each) => each.code)), new Set([3]));
  await end(member, client);
});

test('the pool has sixteen threads by default', { skip: skip || hasProc }, async () => {
  const threadsWith = async (env: Readonly<Record<string, string>>): Promise<number> => {
    const member = await MemberProcess.launch('quoin', { ...READY, env });
    const client = new RawClient(member.endpoint);
    await put(client, 'a', '1');
    const { length } = readdirSync(`/proc/${member.pid}/task`);
    await end(member, client);
    return length;
  };
  // An empty variable is as good as none.
  const byItself = await threadsWith({ UV_THREADPOOL_SIZE: '' });
  assert.equal((await threadsWith({ UV_THREADPOOL_SIZE: '20' })) - byItself, 4);
});

test('idle connections at every port leave the log its descriptors', { skip: skip || hasProc }, async (t) => {
  const launcher = ['sh', '-c', 'ulimit -n 300 && exec "$0" "$@"'];
  const member = await MemberProcess.launch('quoin', { ...READY, launcher });
  const client = new RawClient(member.endpoint);
  t.after(() => end(member, client));
  await put(client, 'a', '1');
  const idle: Socket[] = [];
  for (let i = 0; i < 600; i++) {
    const socket = connect(i % 2 === 0 ? member.clientPort : member.peerPort, '127.0.0.1');
    idle.push(socket.on('error', () => {}));
  }
  // Two segments of the log, each a new file.
  const value = 'x'.repeat(1_000_000);
  for (let i = 0; i < 16; i++) await put(client, 'large', value);
  assert.match(member.log, /too many open connections/);
  for (const socket of idle) socket.destroy();
  const another = new RawClient(member.endpoint);
  t.after(() => another.close());
  // The member refuses new connections until it has noticed that the idle ones are closed.
  await eventually(() => put(another, 'a', '2'));
});
