import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFlags } from '../../../base/flags/go-flags.ts';
import { refusalOf } from '../../../base/flags/retired-flags.ts';
import { KNOWN_FLAGS, renameOldFlags } from './flag-aliases.ts';
import { SERVER_FLAGS } from './server-flags.ts';

const renamed = (...argv: string[]) => renameOldFlags(parseFlags(KNOWN_FLAGS, argv).given);

test('a flag name of 3.5 is an alias, and the current name takes precedence', () => {
  const { values, old } = renamed('--experimental-compaction-batch-limit=7', '--name=a');
  assert.deepEqual(Object.fromEntries(values), { 'compaction-batch-limit': 7, name: 'a' });
  assert.deepEqual([...old], [['experimental-compaction-batch-limit', 'compaction-batch-limit']]);
  const both = renamed('--compaction-batch-limit=8', '--experimental-compaction-batch-limit=7');
  assert.equal(both.values.get('compaction-batch-limit'), 8);
});

test('some old flags map to feature gates, which --feature-gates overrides', () => {
  const { values } = renamed(
    '--experimental-initial-corrupt-check',
    '--experimental-enable-lease-checkpoint=false',
    '--feature-gates=LeaseCheckpoint=true',
  );
  assert.deepEqual(Object.fromEntries(values), {
    'feature-gates': 'InitialCorruptCheck=true,LeaseCheckpoint=false,LeaseCheckpoint=true',
  });
});

test('every old name maps to an existing flag, or to none', () => {
  for (const name of KNOWN_FLAGS.keys()) {
    if (SERVER_FLAGS.has(name)) continue;
    const { values, retired } = renameOldFlags(new Map([[name, true]]));
    const [flag] = [...values.keys()];
    if (flag === undefined) assert.deepEqual([...retired], [[name, true]]);
    else assert.ok(SERVER_FLAGS.has(flag), `${name} stands for ${flag}`);
  }
});

test('--debug is a level of the log, unless one is given', () => {
  assert.deepEqual([...renamed('--debug').values], [['log-level', 'debug']]);
  assert.deepEqual([...renamed('--debug=false').values], []);
  assert.deepEqual([...renamed('--debug', '--log-level=warn').values], [['log-level', 'warn']]);
});

test('only old flags whose meaning would change are rejected', () => {
  const refused = (flag: string): boolean => {
    const [[name, value]] = [...renamed(flag).retired] as [[string, string]];
    return refusalOf(name, value) !== undefined;
  };
  for (const flag of [
    '--proxy=on',
    '--proxy=readonly',
    '--discovery=http://a/b',
    '--ca-file=a',
    '--peer-ca-file=a',
  ]) {
    assert.ok(refused(flag), flag);
  }
  for (const flag of [
    '--proxy=off',
    '--proxy-dial-timeout=1000',
    '--discovery=',
    '--ca-file=',
    '--enable-v2',
    '--enable-v2=false',
    '--log-package-levels=etcdserver=DEBUG',
  ]) {
    assert.ok(!refused(flag), flag);
  }
});
