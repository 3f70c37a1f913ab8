/** Data directories of earlier releases open without loss. testdata/README.md describes them. */
import assert from 'node:assert/strict';
import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { summarizeAll } from '../../../src/member/backup/index.ts';
import { archiveAt, archived, bytes, clientOf, fails, succeeds } from '../../features/backup/support.ts';
import {
  decode,
  encode,
  eventually,
  MemberProcess,
  type Message,
  RawClient,
  removeDir,
  tempDir,
} from '../../support/harness/index.ts';
import { unpackReleased } from './released-data.ts';

const COMPACTED = 300;

type Members = readonly (readonly [name: string, peerPort?: number])[];

interface Release {
  readonly fixture: string;
  /** Names, with the peer port if other members must find it there. */
  readonly members: Members;
  /** True if the data has the current format already. */
  readonly isCurrent?: boolean;
  readonly revision: number;
  readonly hash: number;
  /** Undefined if the data has only ordinary keys, and no users or compaction. */
  readonly lease?: bigint;
  readonly values: Readonly<Record<string, string>>;
  /** The keys in the backup's latest state, and what a restore to an earlier time prints. */
  readonly archive?: { readonly keys: number; readonly time: string; readonly atTime: RegExp };
  readonly hasSnapshot?: boolean;
}

const VALUES = { ключ: 'значение', '/small/1999': 's1999', '/tail/24': 't24' };

const threeFrom = (port: number): Members => [
  ['a', port],
  ['b', port + 2],
  ['c', port + 4],
];

/** Releases since 0.4 were given the same requests. `time` is just before the delete. */
function withArchive(release: string, hash: number, time: string, hasSnapshot = false): Release {
  return {
    fixture: `${release}-three-members-and-archive`,
    members: threeFrom(24182),
    isCurrent: true,
    revision: 2443,
    hash,
    lease: 1001n,
    values: { '/tail/24': 't24', marker: 'before the mistake' },
    archive: { keys: 1081, time, atTime: /^Restored revision 2417 .*: 2056 keys/ },
    hasSnapshot,
  };
}

const RELEASES: readonly Release[] = [
  {
    fixture: '0.1-one-member',
    members: [['one']],
    revision: 736,
    hash: 2575761833,
    lease: 7587848943329873001n,
    values: {},
  },
  { fixture: '0.1-three-members', members: threeFrom(2401), revision: 431, hash: 546625764, values: {} },
  ...['unswitched', 'switch-proposed', 'switch-committed', 'switched'].map((state) => ({
    fixture: `0.1-by-0.9-${state}`,
    members: threeFrom(2401),
    isCurrent: true,
    revision: 461,
    hash: 3944452693,
    lease: 1001n,
    values: { '/tail/9': 't9', '/tail/19': 't19', '/tail/24': 't24' },
  })),
  {
    fixture: '0.2-one-member',
    members: [['one']],
    revision: 6378,
    hash: 1212795414,
    lease: 1001n,
    values: { ...VALUES, '/a/0': 'after the index' },
  },
  {
    fixture: '0.2-three-members',
    members: threeFrom(23182),
    revision: 2447,
    hash: 1649541743,
    lease: 1001n,
    values: { ...VALUES, '/a/0': 'v360' },
  },
  {
    fixture: '0.3-three-members-and-archive',
    members: threeFrom(23182),
    isCurrent: true,
    revision: 2447,
    hash: 608488427,
    lease: 1001n,
    values: { ключ: 'значение', '/tail/24': 't24', marker: 'before the mistake' },
    archive: {
      keys: 1083,
      time: '2026-12-27T09:27:29.526Z',
      atTime: /^Restored revision 2421 .*: 2058 keys/,
    },
  },
  withArchive('0.4', 95072325, '2026-12-30T16:03:36Z'),
  withArchive('0.5', 3774682055, '2026-12-31T19:46:25Z'),
  withArchive('0.6', 3774682055, '2027-01-02T05:18:14Z'),
  withArchive('0.7', 3774682055, '2027-01-03T04:01:13Z', true),
  withArchive('0.8', 3774682055, '2027-01-04T12:14:20Z', true),
  withArchive('0.9', 3774682055, '2027-01-05T13:02:18Z', true),
  withArchive('0.10', 3774682055, '2027-01-09T15:18:11Z', true),
];

async function check(client: RawClient, release: Release): Promise<void> {
  const ask = async (path: string, request: Message, token = ''): Promise<Message | string> => {
    const type = path.split('/')[1]!;
    const metadata = token === '' ? {} : { token };
    const response = await client.unary(`/etcdserverpb.${path}`, encode(`${type}Request`, request), metadata);
    return response.code === 0
      ? decode(`${type}Response`, response.body!)
      : `${response.code} ${response.message}`;
  };
  const login = async (name: string, password: string): Promise<string> =>
    String(((await ask('Auth/Authenticate', { name, password })) as Message)['token']);
  const range = (token: string, key: string, revision = 0): Promise<Message | string> =>
    ask('KV/Range', { key: Buffer.from(key), revision }, token);
  // A linearizable read and a login both wait until the member has caught up.
  const root = release.lease === undefined ? '' : await login('root', 'secret');
  await range(root, 'any');
  const read = async (key: string): Promise<string> =>
    String((((await range(root, key)) as Message)['kvs'] as Message[])[0]!['value']);
  const hash = (await ask('Maintenance/HashKV', { revision: release.revision }, root)) as Message;
  assert.equal(Number(hash['hash']), release.hash);
  assert.equal(Number((hash['header'] as Message)['revision']), release.revision);
  if (release.lease === undefined) return;
  assert.equal(await range('', 'big'), '3 etcdserver: user name is empty');
  const big = (await range(root, 'big')) as Message;
  assert.equal(((big['kvs'] as Message[])[0]!['value'] as Buffer).length, 700_000);
  for (const [key, value] of Object.entries(release.values)) assert.equal(await read(key), value);
  assert.match(String(await range(root, 'big', COMPACTED - 1)), /^11 .*has been compacted/);
  const lease = (await ask('Lease/LeaseTimeToLive', { ID: release.lease, keys: true }, root)) as Message;
  assert.ok(Number(lease['TTL']) > 0 && (lease['keys'] as Buffer[]).length > 0);
  const reader = await login('reader', 'pw');
  assert.notEqual(typeof (await range(reader, '/a/1')), 'string');
  assert.equal(await range(reader, 'big'), '7 etcdserver: permission denied');
}

/** Waits for a converting member's next write to its database. */
function nextWriteOf(member: MemberProcess): Promise<boolean> {
  const changedAt = (): bigint => statSync(join(member.dataDir, 'member', 'db'), { bigint: true }).mtimeNs;
  const before = changedAt();
  return eventually(
    () => changedAt() !== before || member.log.includes('the database has the current format'),
  );
}

for (const release of RELEASES) {
  test(`${release.fixture} opens with its keys, history, lease, users and permissions`, async (t) => {
    const members: MemberProcess[] = [];
    t.after(async () => {
      for (const member of members) {
        if (member.isRunning) await member.kill9();
        removeDir(member.dataDir);
      }
    });
    const root = unpackReleased(release.fixture);
    for (const [name, peerPort] of release.members) {
      const dataDir = join(root, name);
      members.push(await MemberProcess.prepare('quoin', { name, dataDir, ...(peerPort && { peerPort }) }));
    }
    const logged = (text: string): Promise<boolean> =>
      eventually(() => members.every(({ log }) => log.includes(text)), {
        details: () => members.map(({ log }) => log).join('\n'),
      });
    if (release.isCurrent !== true) {
      for (const member of members) member.spawn();
      // A member that lags may get a snapshot instead, which needs no conversion.
      await logged('the current format');
      await Promise.all(members.map(nextWriteOf));
      await Promise.all(members.map((member) => member.kill9()));
    }
    // The last start reads what the others wrote, and does without the index image.
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      await Promise.all(members.map((member) => member.start()));
      for (const member of members) {
        const client = new RawClient(member.endpoint);
        await check(client, release).finally(() => client.close());
      }
      if (release.isCurrent !== true) assert.ok(await logged('the database has the current format'));
      await Promise.all(members.map((member) => member.stop(signal)));
      for (const { dataDir } of members) rmSync(join(dataDir, 'member', 'snap', 'index'), { force: true });
    }
  });
}

// These are in this file because the members have fixed ports.
for (const { fixture, revision, members: ports, archive: expected } of RELEASES) {
  if (expected === undefined) continue;
  test(`the archive of ${fixture} is restored, and its members continue it`, async (t) => {
    const root = unpackReleased(fixture);
    const [folder, key] = [join(root, 'archive'), join(root, 'backup.key')];
    const from = [`--from=${folder}`, `--backup-key-file=${key}`];
    const restore = (...flags: string[]): Promise<string> =>
      succeeds('quoinutl', ['restore', ...from, `--output=${join(tempDir('restored'), 'db')}`, ...flags]);
    assert.match(await restore(), new RegExp(`^Restored revision ${revision} .*: ${expected.keys} keys`));
    const members: MemberProcess[] = [];
    for (const [name, peerPort] of ports) {
      const flags = [`--backup-url=${folder}`, `--backup-key-file=${key}`, '--backup-interval=200ms'];
      const options = { name, peerPort: peerPort!, flags, dataDir: join(root, name) };
      members.push(await MemberProcess.prepare('quoin', options));
    }
    const client = clientOf(members, 'secret');
    t.after(async () => {
      client.close();
      await Promise.all(members.map((member) => member.kill9()));
    });
    await Promise.all(members.map((member) => member.start()));
    const archive = await archiveAt(folder, key);
    await archived(archive, (await client.rpc.kv.put({ key: bytes('later') })).header!.revision);
    await Promise.all(members.map((member) => member.stop()));
    assert.equal((await summarizeAll(archive)).length, 1);
    assert.match(
      await restore(),
      new RegExp(`^Restored revision ${revision + 1} .*: ${expected.keys + 1} keys`),
    );
    assert.match(await restore(`--to-time=${expected.time}`), expected.atTime);
    assert.match(await succeeds('quoinutl', ['backup', 'verify', ...from]), /intact[\s\S]*recorded gaps: 0/);
  });
}

test('one member with a log in format 1 is not exported for etcd without its peers', async () => {
  const from = `--data-dir=${join(unpackReleased('0.1-three-members'), 'a')}`;
  await fails(/3 voting members/, 'quoinutl', ['export-data-dir', join(tempDir('refused'), 'data'), from]);
});

test('the copy that a member of release 0.4 kept is listed', async () => {
  const listed = await succeeds('quoinutl', [
    'copies',
    'list',
    `--data-dir=${join(unpackReleased('0.4-three-members-and-archive'), 'c')}`,
  ]);
  assert.match(listed, /1-1c85f8c1.*2416/s);
});

for (const release of RELEASES.filter(({ hasSnapshot }) => hasSnapshot)) {
  test(`the snapshot of ${release.fixture} is restored with its keys, lease and users`, async (t) => {
    const snapshot = join(unpackReleased(release.fixture), 'snapshot.db');
    const member = await MemberProcess.prepare('quoin', { dataDir: join(tempDir('restored'), 'data') });
    const place = member.flags().filter((flag) => /^--(name|data-dir|initial-)/.test(flag));
    await succeeds('quoinutl', ['snapshot', 'restore', snapshot, '--bump-revision=0', ...place]);
    t.after(() => member.kill9());
    await member.start();
    const client = new RawClient(member.endpoint);
    await check(client, release).finally(() => client.close());
  });
}

for (const [state, name] of [
  ['unswitched', 'a'],
  ['switch-proposed', 'a'],
  ['switch-proposed', 'b'],
  ['switch-committed', 'b'],
] as const) {
  test(`member ${name} of 0.1-by-0.9-${state} can be forced to go on alone`, async (t) => {
    const release = RELEASES.find(({ fixture }) => fixture.endsWith(state))!;
    const dataDir = join(unpackReleased(release.fixture), name);
    const member = await MemberProcess.launch('quoin', { name, dataDir, flags: ['--force-new-cluster'] });
    t.after(() => member.kill9());
    const client = new RawClient(member.endpoint);
    await check(client, release).finally(() => client.close());
  });
}
