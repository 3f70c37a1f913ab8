/** A member's files are damaged in many ways. `salvage` writes what is intact, and names every key whose value may be wrong. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { ByteReader, decodeLatin1, EMPTY_BYTES, Prng } from '../../../src/base/stdx/index.ts';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { CommandError } from '../../../src/programs/tool/command-error.ts';
import { memberFolders } from '../../../src/programs/utl/data-dir/folders.ts';
import { writeSnapshotFile } from '../../../src/programs/utl/data-dir/write-snapshot.ts';
import { type SalvageReport, salvageMember } from '../../../src/programs/utl/salvage/salvage.ts';
import { type BackendReader, KeyValueFields, TOMBSTONE_KEY_BYTES } from '../../../src/store/mvcc/index.ts';
import { readFiles } from '../../faults/damage/faults.ts';
import {
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

const TRIALS = Number(process.env['QUOIN_FLIPS'] ?? 15);
const SEED = Number(process.env['QUOIN_SEED'] ?? 3);
const PAGE_BYTES = 4096;
const ROOT = { name: 'root', password: 'secret' };

type Damage = (content: Buffer, prng: Prng) => Buffer;

async function utl(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin', 'quoinutl'), args, {
    timeoutMs: 60_000,
  });
  assert.equal(code, 0, stderr);
  return stdout;
}

async function restored(snapshot: string, flags: string[] = []): Promise<MemberProcess> {
  const dataDir = join(tempDir('restored'), 'data');
  await utl('snapshot', 'restore', snapshot, '--data-dir', dataDir, '--bump-revision=0');
  return MemberProcess.launch('quoin', { dataDir, flags });
}

function valuesIn(records: BackendReader): Map<string, string> {
  const values = new Map<string, string>();
  const fields = new KeyValueFields();
  records.scan('key', EMPTY_BYTES, undefined, (key, record) => {
    fields.read(new ByteReader(record));
    const name = decodeLatin1(record.subarray(fields.keyStart, fields.keyEnd));
    if (key.length === TOMBSTONE_KEY_BYTES) values.delete(name);
    else if (name !== '') values.set(name, decodeLatin1(record.subarray(fields.valueStart, fields.valueEnd)));
    return true;
  });
  return values;
}

/** Free pages may hold the text too. */
const everywhere =
  (text: string, change: (content: Buffer, at: number) => void): Damage =>
  (content) => {
    assert.ok(content.includes(text), text);
    for (let at = -1; (at = content.indexOf(text, at + 1)) >= 0;) change(content, at);
    return content;
  };
const flip = (content: Buffer, at: number, bit = 0): Buffer =>
  content.fill(content[at]! ^ (1 << bit), at, at + 1);
const garbled = (text: string, offset = 0): Damage =>
  everywhere(text, (content, at) => content.fill('?', at + offset, at + offset + 3));

const somePage = (content: Buffer, prng: Prng): number =>
  prng.below(content.length / PAGE_BYTES) * PAGE_BYTES;
const DAMAGES: Record<string, Damage> = {
  'a flipped bit': (content, prng) => flip(content, prng.below(content.length), prng.below(8)),
  'a flipped bit in the head of a page': (content, prng) =>
    flip(content, somePage(content, prng) + prng.below(prng.chance(0.5) ? 40 : 168), prng.below(8)),
  'a few wrong bytes': (content, prng) => {
    content.set(prng.bytes(4), prng.below(content.length - 4));
    return content;
  },
  'a page of zeros': (content, prng) => {
    const at = somePage(content, prng);
    return content.fill(0, at, at + PAGE_BYTES);
  },
  'a page in the wrong place': (content, prng) => {
    const from = somePage(content, prng);
    content.copy(content, somePage(content, prng), from, from + PAGE_BYTES);
    return content;
  },
  'a cut file': (content, prng) => content.subarray(0, prng.below(content.length)),
};

describe('salvage', { skip: skipWithoutServer('quoin') }, () => {
  const model = new Map<string, string>();
  let writer: MemberProcess | undefined;
  let dataDir: string;
  let leaseId: bigint;

  async function write(client: Client, prng: Prng, count: number): Promise<void> {
    const put = async (key: string, value: string): Promise<void> => {
      model.set(key, value);
      await client.put(key, value);
    };
    for (let round = 0; round < count; round++) {
      const keys = [...new Set(Array.from({ length: 10 }, () => `key/${prng.below(120)}`))];
      await Promise.all(
        keys.map((key) => put(key, `${prng.below(1e9)}.`.repeat(prng.chance(0.02) ? 900 : 4))),
      );
      const [compared, changed, deleted] = keys.map((key) => Buffer.from(key)) as [Buffer, Buffer, Buffer];
      const other = `key/${prng.below(120)}`;
      const compare = { key: Buffer.from(other), target: 0, result: model.has(other) ? 1 : 0, version: 0 };
      const puts = [compared, changed].map((key) => ({
        requestPut: { key, value: Buffer.from(`txn ${round}`) },
      }));
      assert.ok((await client.rpc.kv.txn({ compare: [compare], success: puts })).succeeded);
      for (const key of [compared, changed]) model.set(String(key), `txn ${round}`);
      await client.delete(String(deleted));
      model.delete(String(deleted));
    }
  }

  // A restored member's log does not go back to the beginning, so it cannot replace the database.
  before(async () => {
    const first = await MemberProcess.launch('quoin');
    await first.stop();
    const snapshot = join(tempDir('salvage'), 'empty.db');
    await utl('export', snapshot, '--data-dir', first.dataDir);
    const member = await restored(snapshot, ['--bcrypt-cost=4']);
    writer = member;
    const prng = new Prng(SEED);
    {
      await using client = connect({ endpoints: [member.endpoint] });
      await write(client, prng, 30);
      await client.rpc.kv.compact({ revision: 250, physical: true });
      leaseId = (await client.rpc.lease.grant({ ttl: 9000, id: Buffer.from('LEASE-ID').readBigInt64BE() }))
        .id;
      await client.rpc.kv.put({ key: Buffer.from('leased'), value: Buffer.from('yes'), lease: leaseId });
      for (const value of ['OVERWRITTEN', 'CURRENT']) await client.put('marked', value);
      model.set('leased', 'yes').set('marked', 'CURRENT');
      await write(client, prng, 30);
      await enableAuth(client);
    }
    await member.stop();
    // The file keeps two commits. If the older one lacked a damaged record, it and the log would give the whole state.
    await member.start();
    await member.stop();
    // These writes are then only in the log.
    member.addFlags('--backend-batch-interval=1m');
    await member.start();
    {
      await using client = connect({
        endpoints: [member.endpoint],
        user: ROOT,
      });
      await write(client, prng, 2);
    }
    await member.kill9();
    dataDir = member.dataDir;
  });

  after(() => writer?.kill9());

  async function enableAuth({ rpc: { auth } }: Client): Promise<void> {
    for (const name of ['root', 'auditor']) await auth.roleAdd({ name });
    for (const user of [ROOT, { name: 'alice', password: 'pw' }]) await auth.userAdd(user);
    await auth.userGrantRole({ user: 'root', role: 'root' });
    await auth.authEnable({});
  }

  function damaged(...damages: Damage[]): string {
    const dir = tempDir('damaged');
    cpSync(dataDir, dir, { recursive: true });
    const path = join(dir, 'member/snap/db');
    writeFileSync(
      path,
      damages.reduce<Buffer>((content, damage) => damage(content, new Prng(1)), readFileSync(path)),
    );
    return dir;
  }

  /** Fails if the state differs from the model in a way that the report does not name. */
  async function checked(dir: string): Promise<SalvageReport & { values: Map<string, string> }> {
    let values = new Map<string, string>();
    const report = await salvageMember(
      await memberFolders(dir),
      { entries: 'committed', disablesAuth: false },
      (records) => {
        values = valuesIn(records);
        writeSnapshotFile(records, join(dir, 'salvaged.db'), { log() {} });
      },
    );
    const named = new Set([...report.lostKeys, ...report.uncertainKeys]);
    for (const key of new Set([...model.keys(), ...values.keys()])) {
      if (named.has(key) || (report.hasUnnamedLoss && !values.has(key))) continue;
      assert.equal(values.get(key), model.get(key), `${key} in ${JSON.stringify(report)}`);
    }
    assert.ok(report.isAuthEnabled);
    return { ...report, values };
  }

  for (const [name, damage] of Object.entries(DAMAGES)) {
    test(`after ${name}, no wrong value passes for current`, async (t) => {
      const dir = damaged();
      const path = join(dir, 'member/snap/db');
      const sound = readFileSync(path);
      const counts = { whole: 0, partial: 0, refused: 0 };
      for (let seed = SEED * TRIALS; seed < (SEED + 1) * TRIALS; seed++) {
        writeFileSync(path, damage(Buffer.from(sound), new Prng(seed)));
        try {
          const { lostKeys, uncertainKeys } = await checked(dir);
          counts[lostKeys.length + uncertainKeys.length === 0 ? 'whole' : 'partial']++;
        } catch (error) {
          if (!(error instanceof CommandError && /no intact key/.test(error.message)))
            throw new Error(`trial ${seed}`, { cause: error });
          counts.refused++;
        }
      }
      t.diagnostic(`QUOIN_SEED=${SEED}: ${JSON.stringify(counts)}`);
      assert.ok(counts.refused < TRIALS / 2);
    });
  }

  test('one flipped bit in a value, a key or a user loses nothing', async () => {
    for (const text of ['OVERWRITTEN', 'CURRENT', 'marked', 'alice']) {
      let flips = 0;
      const report = await checked(
        damaged(
          everywhere(text, (content, at) =>
            text !== 'alice' && text !== 'marked' ? flip(content, at) : flips++ === 0 && flip(content, at),
          ),
        ),
      );
      assert.deepEqual(
        [report.values, report.uncertainKeys, report.isAuthUncertain],
        [model, [], false],
        text,
      );
      if (text === 'CURRENT') assert.ok(report.correctedKeys.includes('marked'));
    }
  });

  test('a key whose value is destroyed is named and absent, the rest is served, and no file changes', async (t) => {
    const dir = damaged(garbled('CURRENT'));
    const files = readFiles(dir);
    const snapshot = join(tempDir('salvage'), 'salvaged.db');
    const text = await utl('salvage', snapshot, '--data-dir', dir);
    assert.match(text, /^lost key "marked"$/m);
    assert.deepEqual(readFiles(dir), files);
    const member = await restored(snapshot);
    t.after(() => member.stop());
    await using client = connect({ endpoints: [member.endpoint], user: ROOT });
    assert.equal(await client.get('marked'), undefined);
    const certain = [...model].filter(([key]) => !text.includes(`"${key}"`));
    assert.ok(certain.length > model.size * 0.8, text);
    for (const [key, value] of certain) assert.equal((await client.get(key))?.value, value);
    await assert.rejects(client.rpc.kv.range({ key: Buffer.from('marked'), revision: 400 }), /compacted/);
  });

  test('lost users, roles and leases are named, and a lost switch leaves authentication on', async (t) => {
    const dir = damaged(
      garbled('ualice', 8),
      garbled('rauditor', 10),
      garbled('eauthEnabled', 12),
      garbled('LEASE-ID', 8),
    );
    const snapshot = join(tempDir('salvage'), 'salvaged.db');
    const text = await utl('salvage', snapshot, '--data-dir', dir);
    for (const line of [
      'lost user "alice"',
      'lost role "auditor"',
      `lost lease ${leaseId.toString(16)}`,
      'it is on in the snapshot',
    ])
      assert.ok(text.includes(line), text);
    const member = await restored(snapshot);
    t.after(() => member.stop());
    await using stranger = connect({ endpoints: [member.endpoint] });
    await assert.rejects(stranger.get('marked'), /user name is empty/);
    await using client = connect({ endpoints: [member.endpoint], user: ROOT });
    assert.equal((await client.rpc.lease.timeToLive({ id: leaseId })).grantedTtl, 3600);
    const open = JSON.parse(
      await utl('salvage', snapshot, '--data-dir', dir, '--disable-auth', '-w', 'json'),
    );
    assert.equal(open.isAuthEnabled, false);
  });

  test('without its log, the last writes are reported as missing', async () => {
    const dir = damaged();
    rmSync(join(dir, 'member/wal'), { recursive: true });
    assert.match(
      await utl('salvage', join(dir, 'salvaged.db'), '--data-dir', dir),
      /Writes after entry \d+ may be lost/,
    );
  });
});
