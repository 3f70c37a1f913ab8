/** Quoin goes on from data directories that etcd 3.5, 3.6 and 3.7 left when they were killed under load. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { MemberProcess, skipWithoutServer, tempDir } from '../../support/harness/index.ts';
import { readRecorded, recordedVersions, unpack } from './recorded.ts';
import { stateOf } from './state.ts';

describe('a data directory of etcd', { skip: skipWithoutServer('quoin') }, () => {
  for (const version of recordedVersions()) {
    test(`of ${version}`, async (t) => {
      const recorded = readRecorded(version);
      const dataDir = join(tempDir('recorded'), 'data');
      unpack(recorded, dataDir);
      const member = await MemberProcess.launch('quoin', { dataDir });
      t.after(() => member.stop());
      assert.deepEqual(await stateOf(member.endpoint, true), recorded.state);
    });
  }

  test('with its log in a folder of its own', async (t) => {
    const recorded = readRecorded(recordedVersions()[0]!);
    const folder = tempDir('recorded');
    const [dataDir, walDir] = [join(folder, 'data'), join(folder, 'wal')];
    unpack(recorded, dataDir);
    renameSync(join(dataDir, 'member/wal'), walDir);
    const member = await MemberProcess.launch('quoin', { dataDir, flags: [`--wal-dir=${walDir}`] });
    t.after(() => member.stop());
    assert.deepEqual(await stateOf(member.endpoint, true), recorded.state);
    assert.ok(readdirSync(join(walDir, 'etcd')).some((name) => name.endsWith('.wal')));

    // As if Quoin 0.2 had been killed before the last steps.
    await member.kill9();
    const before = segmentsTo(walDir, join(walDir, 'quoin.new'));
    renameSync(join(dataDir, 'member/etcd'), join(dataDir, 'member.etcd'));
    renameSync(join(dataDir, 'member'), join(dataDir, 'member.quoin'));
    await member.start();
    assert.deepEqual(await stateOf(member.endpoint, true), recorded.state);
    assert.ok(before > 0 && !existsSync(join(walDir, 'quoin.new')));
    assert.deepEqual(readdirSync(dataDir).sort(), ['member']);
  });
});

/** Moves the segments of a log; how many there are. */
function segmentsTo(from: string, to: string): number {
  const names = readdirSync(from).filter((name) => name.endsWith('.wal'));
  mkdirSync(to);
  for (const name of names) renameSync(join(from, name), join(to, name));
  return names.length;
}
