/** `wal dump` prints a log as it reads it, although only the end of a log says which entries count. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { NODE_CRC32 } from '../../../src/host/node/checksum.ts';
import { NodeDisk } from '../../../src/host/node/fs/disk.ts';
import { systemRandom } from '../../../src/host/node/random.ts';
import { type Entry, EntryKind } from '../../../src/raft/index.ts';
import { encodeReplicatedRequest, PutRequest, RequestKind } from '../../../src/rpc/wire/index.ts';
import { Wal } from '../../../src/store/storage/index.ts';
import { REPOSITORY_ROOT, runCommand, tempDir } from '../../support/harness/index.ts';

const quoinutl = join(REPOSITORY_ROOT, 'bin', 'quoinutl');
const MIB = 1024 * 1024;

/** Prints the most memory that was in use, without garbage, at a write to stdout. */
const PROBE = `
let peak = 0;
const write = process.stdout.write.bind(process.stdout);
process.stdout.write = (bytes) => {
  gc();
  gc();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  peak = Math.max(peak, heapUsed + arrayBuffers);
  return write(bytes);
};
process.on('exit', () => console.error(peak));`;

function put(index: number, term: number, value = `value ${index}`): Entry {
  const request = PutRequest.toBytes(PutRequest.create({ key: Buffer.from('k'), value: Buffer.from(value) }));
  const data = encodeReplicatedRequest(RequestKind.PUT, index, undefined, request, 0, request.length);
  return { index, term, kind: EntryKind.NORMAL, data };
}

/** Returns a data directory whose log has these frames. */
async function withLog(frames: readonly Entry[][]): Promise<string> {
  const dir = tempDir('dump');
  mkdirSync(join(dir, 'member'));
  const options = { checksum: NODE_CRC32, random: systemRandom };
  const wal = await Wal.create(
    new NodeDisk(),
    join(dir, 'member/wal'),
    { clusterId: 1n, memberId: 2n },
    options,
  );
  for (const entries of frames)
    assert.ifError(await new Promise((resolve) => wal.append(undefined, entries, resolve)));
  await wal.close();
  return dir;
}

async function dump(dir: string, ...flags: string[]): Promise<[number | null, string]> {
  const { code, stdout } = await runCommand(quoinutl, [
    'wal',
    'dump',
    '--data-dir',
    dir,
    '-w',
    'json',
    ...flags,
  ]);
  return [code, (JSON.parse(stdout) as Entry[]).map(({ index, term }) => `${index}/${term}`).join(' ')];
}

test('entries that a later leader has replaced are left out', async () => {
  const dir = await withLog([
    [put(1, 1), put(2, 1), put(3, 1), put(4, 1)],
    [put(4, 2), put(5, 2)],
    [put(2, 3), put(3, 3)],
    [put(3, 4)],
    [put(4, 4)],
  ]);
  assert.deepEqual(await dump(dir), [0, '1/1 2/3 3/4 4/4']);
  assert.deepEqual(await dump(dir, '--from', '2', '--to', '3'), [0, '2/3 3/4']);
  assert.deepEqual(await dump(dir, '--from', '5'), [0, '']);
});

test('a damaged log is printed up to the damage', async () => {
  const dir = await withLog([[put(1, 1)], [put(2, 1)], [put(3, 1)]]);
  const walDir = join(dir, 'member/wal');
  const path = join(walDir, readdirSync(walDir).sort()[0]!);
  const content = readFileSync(path);
  content.write('?', content.indexOf('value 2'));
  writeFileSync(path, content);
  assert.deepEqual(await dump(dir), [1, '1/1']);
});

test('neither the log nor the output for a slow reader is held in memory', async () => {
  const value = 'x'.repeat(MIB / 4);
  const dir = await withLog(Array.from({ length: 160 }, (_, i) => [put(i + 1, 1, value)]));
  const probe = join(tempDir('probe'), 'probe.cjs');
  writeFileSync(probe, PROBE);
  const line = '"$0" --expose-gc --require "$1" "$2" wal dump -w json --data-dir "$3" | (sleep 3; wc -c)';
  const { stdout, stderr } = await runCommand('sh', ['-c', line, process.execPath, probe, quoinutl, dir], {
    timeoutMs: 60_000,
  });
  assert.ok(Number(stdout) > 50 * MIB, stderr);
  assert.ok(Number(stderr) < 30 * MIB, stderr);
});

test('a reader that has seen enough ends the command quietly', async () => {
  const dir = await withLog([[put(1, 1, 'x'.repeat(MIB))]]);
  const line = '"$0" wal dump -w json --data-dir "$1" | head -c 1';
  const { stdout, stderr } = await runCommand('sh', ['-c', line, quoinutl, dir]);
  assert.deepEqual([stdout, stderr], ['[', '']);
});

test('both tools say so if their output does not fit on the disk', {
  skip: !existsSync('/dev/full'),
}, async () => {
  const dir = await withLog([[put(1, 1, 'x')]]);
  for (const line of ['"$0" wal dump --data-dir "$1"', '"$2" version']) {
    const args = [
      '-c',
      `${line} >/dev/full; echo $?`,
      quoinutl,
      dir,
      join(REPOSITORY_ROOT, 'bin', 'quoinctl'),
    ];
    const { stdout, stderr } = await runCommand('sh', args);
    assert.deepEqual([stdout, stderr], ['1\n', 'Error: the output is incomplete: no space left on device\n']);
  }
});
