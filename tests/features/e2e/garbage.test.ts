/** The buffers that a member allocates for each byte of data. They decide how often V8 marks the whole heap. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  call,
  eventually,
  MemberProcess,
  put,
  RawClient,
  REPOSITORY_ROOT,
  TestAuthority,
  tempDir,
} from '../../support/harness/index.ts';
import { archiveAt, archived } from '../backup/support.ts';

const VALUE = randomBytes(1_000_000);
const ROUNDS = 21;

async function meteredMember(t: TestContext, flags: readonly string[] = []) {
  const [authority, file] = [await TestAuthority.make('authority'), join(tempDir('meter'), 'bytes')];
  const { cert, key } = await authority.issue();
  const meter = JSON.stringify(join(REPOSITORY_ROOT, 'tests/support/buffer-meter.cjs'));
  writeFileSync(file, '');
  const member = await MemberProcess.prepare('quoin', {
    flags: [`--cert-file=${cert}`, `--key-file=${key}`, ...flags],
    tls: { clients: { ca: authority.ca } },
    env: { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require=${meter}`, METER_FILE: file },
  });
  await member.start();
  const client = new RawClient(member.endpoint, { tls: member.tls });
  t.after(() => Promise.all([client.close(), member.stop()]));
  const lines = () => readFileSync(file, 'utf8').split('\n').slice(0, -1);
  const read = async (): Promise<number> => {
    const count = lines().length;
    process.kill(member.pid, 'SIGUSR2');
    await eventually(() => lines().length > count);
    return Number(lines().at(-1));
  };
  /** The first rounds fill the pool, and a collection during a round hides some of its buffers. So the median counts. */
  const perByte = async (work: () => Promise<unknown>): Promise<number> => {
    const samples: number[] = [];
    await read();
    for (let round = 0; round < ROUNDS; round++) samples.push(await work().then(read));
    return samples.sort((a, b) => a - b)[ROUNDS >> 1]! / VALUE.length;
  };
  return { client, perByte };
}

function assertAtMost(t: TestContext, what: string, bytes: number, bound: number): void {
  const text = `${what} allocates ${bytes.toFixed(2)} bytes for each byte`;
  t.diagnostic(text);
  assert.ok(bytes <= bound, text);
}

test('a large put, a large get and their backup allocate few buffers', {
  skip: process.platform === 'win32' && 'needs signals',
}, async (t) => {
  const plain = await meteredMember(t);
  const putBytes = await plain.perByte(() => put(plain.client, 'key', VALUE));
  const getBytes = await plain.perByte(() =>
    call(plain.client, 'Range', 'Range', { key: Buffer.from('key') }),
  );
  const [url, keyFile] = [tempDir('archive'), join(tempDir('key'), 'key')];
  writeFileSync(keyFile, randomBytes(32).toString('hex'));
  const { client, perByte } = await meteredMember(t, [
    `--backup-url=${url}`,
    `--backup-key-file=${keyFile}`,
    '--backup-interval=100ms',
  ]);
  const archive = await archiveAt(url, keyFile);
  const backedUpBytes = await perByte(async () => archived(archive, await put(client, 'key', VALUE)));
  assertAtMost(t, 'a put', putBytes, 2.3);
  assertAtMost(t, 'a get', getBytes, 0.1);
  assertAtMost(t, 'the backup', backedUpBytes - putBytes, 1.4);
});
