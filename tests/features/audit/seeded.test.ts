/** Several users write by all ways in while the leader changes. The logs are compared with the responses and with the store. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { Prng } from '../../../src/base/stdx/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { postJson } from '../../support/harness/clients/gateway.ts';
import {
  ClusterProcess,
  eventually,
  type MemberProcess,
  skipWithoutServer,
  sleep,
  tempDir,
} from '../../support/harness/index.ts';
import { CONSOLE_FLAG, linkOf } from '../console/browser.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import { callConsole, type Line, linesOf } from './audit-lines.ts';

const SEED = Number(process.env['QUOIN_SEED'] ?? 1);
const ROUNDS = Number(process.env['QUOIN_ROUNDS'] ?? 1);
const USERS = ['root', 'ann', 'bob'];
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Writes a key once. Resolves with the revision in the response, true if the way shows none, or undefined. */
type Way = (key: string) => Promise<number | true | undefined>;

async function waysOf(member: MemberProcess, user: string, stack: AsyncDisposable[]): Promise<Way[]> {
  const client = connect(member.endpoint, { user: { name: user, password: 'secret' } });
  stack.push(client);
  const login = { name: user, password: 'secret' };
  const headers = await eventually(async () => {
    const { token } = await postJson(member.clientUrl, '/v3/auth/authenticate', login);
    assert.ok(token);
    return { authorization: token as string, 'grpc-timeout': '1S' };
  });
  const link = new URL(await linkOf(member));
  const { token } = await callConsole(link, 'login', login);
  const revisionIn = (response: Record<string, unknown>) =>
    Number((response['header'] as { revision: string } | undefined)?.revision) || undefined;
  const viaHttp = async (path: string, body: object) =>
    revisionIn(await postJson(member.clientUrl, `/v3/${path}`, body, { headers }));
  const { ID: lease } = await postJson(member.clientUrl, '/v3/lease/grant', { TTL: 600 }, { headers });
  return [
    async (key) => (await client.rpc.kv.put({ key: Buffer.from(key) }, { timeoutMs: 500 })).header!.revision,
    (key) =>
      viaHttp('kv/txn', { success: [{ request_txn: { success: [{ request_put: { key: base64(key) } }] } }] }),
    (key) => viaHttp('lock/lock', { name: base64(key), lease }),
    (key) => viaHttp('election/campaign', { name: base64(key), lease }),
    async (key) => {
      const socket = new WebSocket(`${member.clientUrl.replace('http', 'ws')}/v3/kv/put`, [
        'Bearer',
        headers.authorization,
      ]);
      await once(socket, 'open');
      socket.send(JSON.stringify({ key: base64(key) }));
      const [message] = await Promise.race([
        once(socket, 'message'),
        once(socket, 'close').then(() => ['{}']),
      ]);
      socket.terminate();
      return revisionIn(JSON.parse(message.toString()));
    },
    async (key) => {
      const response = await callConsole(
        link,
        'put',
        { entries: [{ key, value: '', modRevision: 0 }] },
        token,
      );
      return response.ok || undefined;
    },
  ];
}

test(`each acknowledged write has one line, and no committed one is called failed (seed ${SEED})`, {
  skip: skipWithoutServer('quoin'),
}, async (t) => {
  const [prng, folder] = [new Prng(SEED), tempDir('audit')];
  const flags = ['--bcrypt-cost=4', CONSOLE_FLAG, '--console-write'];
  const cluster = await ClusterProcess.prepare('quoin', { flags });
  t.after(() => cluster.stop());
  for (const member of cluster.members) member.addFlags(`--audit-log=${join(folder, member.name)}`);
  await cluster.start();
  const ctl = (line: string) => run(...line.split(' '), `--endpoints=${cluster.endpoints}`);
  for (const line of [
    ...USERS.map((user) => `user add ${user}:secret`),
    'role add writer',
    'role grant-permission writer readwrite k --prefix',
    'user grant-role ann writer',
    'user grant-role bob writer',
    'auth enable',
  ])
    assert.equal((await ctl(line)).code, 0, line);

  const clients: AsyncDisposable[] = [];
  const acknowledged = new Map<string, { user: string; way: number; revision: number | true }>();
  let [count, isOver] = [0, false];
  const all = await Promise.all(
    cluster.members.flatMap((member) =>
      USERS.map(async (user) => ({ user, ways: await waysOf(member, user, clients) })),
    ),
  );
  t.after(() => void (isOver = true));
  const writers = all.map(async ({ user, ways }) => {
    while (!isOver) {
      const [key, way] = [`${prng.chance(0.1) ? 'x' : 'k'}${count++}`, prng.below(ways.length)];
      const revision = await ways[way]!(key).catch(() => undefined);
      if (revision !== undefined) acknowledged.set(key, { user, way, revision });
      await sleep(prng.below(40));
    }
  });
  for (let round = 0; round < ROUNDS * 3; round++) {
    // Each member is frozen in turn, so the leader is too. Two at once leave writes that time out and commit later.
    const frozen = cluster.members.filter((_, i) => i === round % 3 || (round === 1 && i === 2));
    const before = acknowledged.size;
    await eventually(() => assert.ok(acknowledged.size > before + 30));
    for (const member of frozen) member.pause();
    await sleep(2200);
    for (const member of frozen) member.resume();
  }
  await eventually(() => assert.equal(new Set([...acknowledged.values()].map(({ way }) => way)).size, 6));
  isOver = true;
  await Promise.all(writers);
  for (const client of clients) await client[Symbol.asyncDispose]();
  const stored = await eventually(async () => {
    const { code, output } = await ctl('--user=root:secret get k --from-key --keys-only');
    assert.equal(code, 0);
    return output
      .split(/\s+/)
      .filter(Boolean)
      .map((key) => key.replace(/\/.*/, ''));
  });
  await cluster.stop('SIGTERM');

  const lines = cluster.members.flatMap(({ name }) => linesOf(join(folder, name)));
  const keyOf = ({ keys = [] }: Line): string => {
    const { key, prefix } = keys.find(({ op }) => op === 'put') ?? {};
    return String(key ?? prefix).replace('/', '');
  };
  const outcomesOf = (key: string, ...outcomes: string[]): Line[] =>
    lines.filter((line) => keyOf(line) === key && outcomes.includes(line.outcome));
  for (const [key, { user, revision }] of acknowledged) {
    const found = outcomesOf(key, 'ok');
    assert.deepEqual(
      found.map((line) => [line['user'], revision === true || line['revision']]),
      [[user, revision]],
      key,
    );
  }
  for (const key of stored) assert.ok(outcomesOf(key, 'ok', 'unknown').length > 0, key);
  const counts = ['ok', 'denied', 'unknown'].map(
    (each) => lines.filter(({ outcome }) => outcome === each).length,
  );
  t.diagnostic(
    `${acknowledged.size} acknowledged of ${stored.length} stored; ok, denied and unknown: ${counts}`,
  );
  assert.ok(!counts.includes(0), `${counts}`);
});
