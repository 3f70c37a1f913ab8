/**
 * Data of the first release opens whole: a member of commit 773cf6a, killed under way. testdata/README.md has its
 * content.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import {
  decode,
  encode,
  MemberProcess,
  type Message,
  RawClient,
  REPOSITORY_ROOT,
  removeDir,
  tempDir,
} from '../harness/index.js';

const SOURCE = join(REPOSITORY_ROOT, 'tests', 'compatibility', 'testdata', '773cf6a');
const REVISION = 736;
const COMPACTED = 300;
const HASH = 2575761833;
const LEASE = 7587848943329873001n;

function unpack(): string {
  const folder = tempDir('released');
  mkdirSync(join(folder, 'member', 'wal'), { recursive: true });
  for (const [name, target] of [
    ['db.br', 'db'],
    ['0000000000000001.wal.br', 'wal/0000000000000001.wal'],
  ] as const) {
    writeFileSync(join(folder, 'member', target), brotliDecompressSync(readFileSync(join(SOURCE, name))));
  }
  return folder;
}

test('data of the first release opens with its keys, history, lease, users and rights', async () => {
  const dataDir = unpack();
  // The second start reads what the first one has made of it.
  for (const start of [1, 2]) {
    const member = await MemberProcess.launch('quoin', { name: 'one', dataDir });
    const client = new RawClient(member.endpoint);
    const ask = async (
      path: string,
      type: string,
      request: Message,
      token = '',
    ): Promise<Message | string> => {
      const answer = await client.unary(
        `/etcdserverpb.${path}`,
        encode(`${type}Request`, request),
        token === '' ? {} : { token },
      );
      return answer.code === 0 ? decode(`${type}Response`, answer.body!) : `${answer.code} ${answer.message}`;
    };
    const login = async (name: string, password: string): Promise<string> =>
      String(((await ask('Auth/Authenticate', 'Authenticate', { name, password })) as Message)['token']);
    const range = (token: string, key: string, revision = 0): Promise<Message | string> =>
      ask('KV/Range', 'Range', { key: Buffer.from(key), revision }, token);
    try {
      assert.equal(await range('', 'big'), '3 etcdserver: user name is empty');
      const root = await login('root', 'secret');
      const hash = (await ask('Maintenance/HashKV', 'HashKV', { revision: REVISION }, root)) as Message;
      assert.equal(Number(hash['hash']), HASH, `start ${start}`);
      assert.equal(Number((hash['header'] as Message)['revision']), REVISION);
      const big = (await range(root, 'big')) as Message;
      assert.equal(((big['kvs'] as Message[])[0]!['value'] as Buffer).length, 700_000);
      assert.match(String(await range(root, 'big', COMPACTED - 1)), /^11 .*has been compacted/);
      const lease = (await ask(
        'Lease/LeaseTimeToLive',
        'LeaseTimeToLive',
        { ID: LEASE, keys: true },
        root,
      )) as Message;
      assert.ok(Number(lease['TTL']) > 0 && (lease['keys'] as Buffer[]).length > 0, `start ${start}`);
      const reader = await login('reader', 'pw');
      assert.notEqual(typeof (await range(reader, '/a/1')), 'string');
      assert.equal(await range(reader, 'big'), '7 etcdserver: permission denied');
    } finally {
      client.close();
      await member.stop(start === 1 ? 'SIGKILL' : 'SIGTERM');
    }
  }
  removeDir(dataDir);
});
