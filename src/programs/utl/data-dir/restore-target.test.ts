import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { DiskError } from '../../../base/platform/index.ts';
import { refuseUnfinishedRestore } from '../../../host/data-dir/backup/folders.ts';
import { restoreInto } from './restore-target.ts';

const MARK = 'data/member/restore.tmp';
const INTERRUPTED = [`${MARK}/db`, 'data/member/snap/db', 'wal/prepare.tmp'];

function targetWith(...files: string[]) {
  const root = tempDir('target');
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  }
  return {
    names: () => readdirSync(root, { recursive: true, encoding: 'utf8' }).sort(),
    restore: <T>(fill: () => Promise<T>) =>
      restoreInto(join(root, 'data'), join(root, 'wal'), { log() {} }, fill),
  };
}

test('a restore works under its mark, and first removes what an interrupted one has built', async () => {
  for (const { names, restore } of [targetWith(), targetWith(...INTERRUPTED)]) {
    const during = await restore(async () => names());
    assert.deepEqual(
      during.filter((name) => /db$|restore/.test(name)),
      [MARK, `${MARK}/quoinutl`],
    );
    assert.ok(!names().includes(MARK));
  }
});

test('a restore changes nothing in a directory without its mark, or with files that it does not make', async () => {
  const foreign = [
    'data/notes',
    'data/member/history',
    'data/member/wal/0000000000000001.wal',
    'wal/0000000000000001.wal',
  ];
  for (const files of [['data/member/db'], ['wal/lock'], ...foreign.map((file) => [...INTERRUPTED, file])]) {
    const { names, restore } = targetWith(...files);
    const before = names();
    await assert.rejects(
      restore(async () => {}),
      /not empty|exists/,
    );
    assert.deepEqual(names(), before);
  }
});

test('a second restore leaves a running one alone', async () => {
  const { names, restore } = targetWith();
  await restore(async () => {
    await assert.rejects(
      restore(async () => {}),
      /is in use/,
    );
    assert.ok(names().includes(MARK));
  });
});

test('a restore stops if another process has filled the directory before it got the lock', async () => {
  for (const file of ['member/snap/db', 'member/wal/0000000000000001.wal']) {
    const data = tempDir('target');
    const restoring = restoreInto(data, '', { log() {} }, async () => assert.fail('the restore has begun'));
    mkdirSync(dirname(join(data, file)), { recursive: true });
    writeFileSync(join(data, file), 'data');
    await assert.rejects(restoring, /was filled by another process/);
    assert.equal(readFileSync(join(data, file), 'utf8'), 'data');
  }
});

test('bad input leaves no mark, a full disk does, and only success removes one', async () => {
  const { names, restore } = targetWith();
  const badInput = Object.assign(new Error('no snapshot'), { code: 'EISDIR', syscall: 'read' });
  await assert.rejects(
    restore(() => Promise.reject(badInput)),
    badInput,
  );
  assert.deepEqual(names(), []);
  for (const error of [new DiskError('ENOSPC', 'write', 'db', 'full'), badInput]) {
    await assert.rejects(
      restore(() => Promise.reject(error)),
      error,
    );
    assert.ok(names().includes(MARK));
  }
});

test('bad input leaves a linked member directory as it was', async () => {
  const data = tempDir('target');
  symlinkSync(tempDir('disk'), join(data, 'member'));
  await assert.rejects(
    restoreInto(data, '', { log() {} }, () => Promise.reject(new Error('no snapshot'))),
    /no snapshot/,
  );
  assert.deepEqual(readdirSync(join(data, 'member')), []);
});

test('a restore that fails after it has accepted its input blocks a start, even with --restore-from', async () => {
  let start = () => {};
  const restoring = restoreInto(tempDir('target'), '', { log() {} }, async (folders, keepMark) => {
    start = () => refuseUnfinishedRestore(folders, { isStandby: false } as never);
    keepMark();
    throw new Error('the archive is gone');
  });
  await assert.rejects(restoring, /is gone/);
  assert.throws(start, /was interrupted/);
});
