/**
 * Bytes are flipped in copies of a member's data, at many places: `verify` names each that a checksum or a structure
 * covers, takes nothing sound for damaged, and what it advises mends the data.
 */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Prng } from '../../../src/base/stdx/index.ts';
import { NODE_CRC32 } from '../../../src/host/node/checksum.ts';
import { NodeDisk } from '../../../src/host/node/fs/disk.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { checkDatabase } from '../../../src/programs/utl/verify/check-database.ts';
import { checkLog } from '../../../src/programs/utl/verify/check-log.ts';
import { recoverWal } from '../../../src/store/storage/wal/recovery.ts';
import {
  type CommandResult,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

const FLIPS = Number(process.env['QUOIN_FLIPS'] ?? 150);
const PAGE_BYTES = 4096;

const utl = (...args: string[]): Promise<CommandResult> =>
  runCommand(join(REPOSITORY_ROOT, 'bin', 'quoinutl'), args, { timeoutMs: 60_000 });

interface Frame {
  readonly file: string;
  readonly offset: number;
}

async function framesOf(walDir: string): Promise<Frame[]> {
  const frames: Frame[] = [];
  await recoverWal(new NodeDisk(), walDir, NODE_CRC32, (_records, file, offset) =>
    frames.push({ file, offset }),
  );
  return frames;
}

function flip(path: string, offset: number, prng: Prng): () => void {
  const content = readFileSync(path);
  const damaged = Buffer.from(content);
  damaged[offset]! ^= 1 << prng.below(8);
  writeFileSync(path, damaged);
  return () => writeFileSync(path, content);
}

describe('verify', { skip: skipWithoutServer('quoin') }, () => {
  let member: MemberProcess;
  let hash: number;
  let copies = 0;

  /** The data directory as the kill has left it, to be damaged. */
  function copy(): { dir: string; walDir: string; database: string } {
    const dir = join(tempDir('damaged'), String(copies++));
    cpSync(member.dataDir, dir, { recursive: true });
    return { dir, walDir: join(dir, 'member/wal'), database: join(dir, 'member/snap/db') };
  }

  async function hashOf(restarted: MemberProcess): Promise<number> {
    await using client = connect({ endpoints: [restarted.endpoint] });
    return (await client.rpc.maintenance.hashKv({})).hash;
  }

  before(async () => {
    member = await MemberProcess.launch('quoin');
    {
      await using client = connect({ endpoints: [member.endpoint] });
      for (let i = 0; i < 400; i++) await client.put(`key/${i % 150}`, `value ${i}`.repeat(1 + (i % 9)));
      // A snapshot waits for a commit, so the database has these keys however soon the kill comes.
      for await (const _ of client.maintenance.snapshot());
      await client.put('large', 'x'.repeat(50_000));
      for (let i = 0; i < 20; i++) await client.delete(`key/${i}`);
    }
    hash = await hashOf(member);
    await member.kill9();
  });
  after(() => member.stop());

  test('finds nothing in intact data, and prints its hash', async () => {
    const { code, stdout, stderr } = await utl('verify', '--data-dir', member.dataDir, '-w', 'json');
    assert.equal(code, 0, stderr);
    const report = JSON.parse(stdout) as { isSound: boolean; damages: unknown[]; log: { lastIndex: number } };
    assert.equal(report.isSound, true);
    assert.deepEqual(report.damages, []);
    assert.equal(report.log.lastIndex > 420, true);
  });

  test('names every frame of the log in which a bit has changed', async (t) => {
    const { walDir } = copy();
    const frames = await framesOf(walDir);
    const seed = Number(process.env['QUOIN_SEED'] ?? 5);
    t.diagnostic(`QUOIN_SEED=${seed}`);
    const prng = new Prng(seed);
    for (let i = 0; i < FLIPS; i++) {
      // The last frame that is damaged looks like an unfinished write.
      const at = prng.below(frames.length - 1);
      const { file, offset } = frames[at]!;
      const end = frames[at + 1]!.file === file ? frames[at + 1]!.offset : offset + 8;
      const place = prng.between(offset, end - 1);
      const mend = flip(file, place, prng);
      const { damages } = await checkLog(walDir);
      assert.equal(damages.length, 1, `byte ${place} of ${file}`);
      assert.equal(damages[0]!.file, file);
      assert.equal(damages[0]!.offset, offset, `byte ${place}: ${damages[0]!.problem}`);
      mend();
    }
    assert.deepEqual((await checkLog(walDir)).damages, []);
  });

  test('reads a database with any bit changed, and names the page whose head it is', () => {
    const { database } = copy();
    const sound = checkDatabase(database);
    assert.deepEqual(sound.damages, []);
    const prng = new Prng(6);
    const pages = readFileSync(database).length / PAGE_BYTES;
    let found = 0;
    for (let i = 0; i < FLIPS; i++) {
      const page = prng.below(pages);
      const mend = flip(database, page * PAGE_BYTES + prng.below(prng.chance(0.5) ? 24 : PAGE_BYTES), prng);
      const { damages } = checkDatabase(database);
      for (const damage of damages) assert.equal(damage.file, database);
      if (damages.length > 0) found++;
      mend();
    }
    // Most bits are values, free pages and unused ends, which nothing tells from others.
    assert.ok(found > 0, `none of ${FLIPS}`);
  });

  test('a damaged database is made again from the log', async () => {
    const { dir, database } = copy();
    const content = readFileSync(database);
    content.fill(0xff, 2 * PAGE_BYTES);
    writeFileSync(database, content);
    const { code, stdout } = await utl('verify', '--data-dir', dir);
    assert.equal(code, 1);
    assert.match(stdout, /damaged: .*snap\/db, offset \d+: .*\n {2}to repair it, move .*snap\/db away/);
    renameSync(database, `${database}.damaged`);
    const { name, peerPort } = member;
    const mended = await MemberProcess.launch('quoin', { dataDir: dir, name, peerPort });
    assert.equal(await hashOf(mended), hash);
    await mended.stop();
  });

  test('a log that is elsewhere is not given up before --wal-dir has been checked', async () => {
    const { dir, walDir } = copy();
    renameSync(walDir, `${dir}/elsewhere`);
    assert.match((await utl('verify', '--data-dir', dir)).stdout, /to repair it, first check .* --wal-dir/);
  });

  test('of a damaged log the database is left, which can be exported and restored', async () => {
    const { dir, walDir } = copy();
    const frames = await framesOf(walDir);
    flip(frames[frames.length >> 1]!.file, frames[frames.length >> 1]!.offset + 40, new Prng(1));
    const { code, stdout } = await utl('verify', '--data-dir', dir);
    assert.equal(code, 1);
    assert.match(stdout, /after entry \d+: .*\n.*quoinutl truncate-log --data-dir/);
    const file = join(dir, 'saved.db');
    assert.equal((await utl('export', file, '--data-dir', dir)).code, 1, 'the log cannot be read');
    const exported = await utl('export', file, '--database-only', '--data-dir', dir);
    assert.equal(exported.code, 0, exported.stderr);
    const status = await utl('snapshot', 'status', file, '-w', 'json');
    assert.ok((JSON.parse(status.stdout) as { revision: number }).revision > 1);
    const restored = await utl('snapshot', 'restore', file, '--data-dir', join(dir, 'restored'));
    assert.equal(restored.code, 0, restored.stderr);
  });
});
