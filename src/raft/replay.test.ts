import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Comparison } from '../../tests/support/fixtures/raft/interaction/index.ts';
import { replayScript, SCRIPT_KINDS } from '../../tests/support/fixtures/raft/interaction/index.ts';

function replayAll(directory: string, comparison: Comparison): number {
  let files = 0;
  for (const kind of SCRIPT_KINDS) {
    const folder = join(directory, kind);
    if (!existsSync(folder)) continue;
    for (const name of readdirSync(folder).sort()) {
      if (!name.endsWith('.txt')) continue;
      files++;
      const { cases, difference } = replayScript(kind, readFileSync(join(folder, name), 'utf8'), comparison);
      assert.ok(cases > 0, `${kind}/${name} has commands`);
      if (difference === null) continue;
      const { line, command, actual, expected } = difference;
      assert.equal(actual, expected, `${kind}/${name}, line ${line}: ${command}`);
    }
  }
  return files;
}

test('our scenario scripts replay to the byte', () => {
  assert.ok(replayAll(join(join(import.meta.dirname, '../..'), 'src/raft/testdata'), 'exact') > 0);
});

const SHARED = process.env['QUOIN_RAFT_TESTDATA'];
test('the scripts of etcd-io/raft replay to the byte', {
  skip: SHARED === undefined && 'QUOIN_RAFT_TESTDATA names no folder with them',
}, () => {
  assert.ok(replayAll(SHARED!, 'exact') > 0);
});
