/** The lines leave nothing out: every command, every flag and every variable of etcdctl is in some of them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CATALOG } from '../../../src/programs/ctl/catalog.ts';
import { GLOBAL_FLAGS, variableOf } from '../../../src/programs/ctl/global-flags.ts';
import { DISCOVERY } from './lines/discovery.ts';
import { stepOf, wordsOf } from './script.ts';
import { SCRIPTS } from './scripts.ts';

const steps = [...SCRIPTS, DISCOVERY].flatMap(({ commands }) => Object.values(commands).flat()).map(stepOf);

/** Commands that etcdctl 3.5 lacks. */
const OWN_COMMANDS = [
  'cert issue',
  'cert list',
  'cert withdraw',
  'cluster-file',
  'console',
  'doctor',
  'downgrade cancel',
  'downgrade enable',
  'downgrade validate',
  'du',
  'export',
  'find',
  'history',
  'import',
  'ls',
  'options',
  'preflight',
  'top',
  'undo',
];
/** Flags that its commands lack, and `--load`s that take minutes to end. */
const OWN_FLAGS = [
  ...['min-mod-rev', 'max-mod-rev', 'min-create-rev', 'max-create-rev', 'rev', 'max-txn-ops', 'consistency'],
  ...['initial-cluster', 'initial-cluster-token', 'initial-advertise-peer-urls', 'initial-memory-map-size'],
  ...['bump-revision', 'mark-compacted', 'skip-hash-check', 'wal-dir', 'name', 'keep', 'prune'],
  ...['stream', 'auth-jwt-token', 'max-request-bytes', 'max-recv-bytes', 'line'],
  ...['cluster-file', 'read', 'readwrite', 'all', 'wait', 'admin'],
];
test('every command is tried, with each of its flags', async () => {
  const missing: string[] = [];
  for (const { path, load } of CATALOG) {
    const name = path.join(' ');
    if (OWN_COMMANDS.includes(name)) continue;
    const own = steps.filter(({ line }) => path.every((word) => wordsOf(line).includes(word)));
    if (own.length === 0) missing.push(name);
    for (const { name: flag, short } of (await load()).flags ?? []) {
      const pattern = new RegExp(`--${flag}\\b${short === '' ? '' : `|(?:^| )-${short}\\b`}`);
      if (!OWN_FLAGS.includes(flag) && !own.some(({ line }) => pattern.test(line)))
        missing.push(`${name} --${flag}`);
    }
  }
  assert.deepEqual(missing, []);
});

test('every flag that all commands take is tried, and its variable', () => {
  const missing = GLOBAL_FLAGS.map(({ name }) => name)
    .filter((name) => name !== 'endpoints' && !OWN_FLAGS.includes(name))
    .flatMap((name) => [
      ...(steps.some(({ line }) => line.includes(`--${name}`)) ? [] : [`--${name}`]),
      ...(steps.some(({ env }) => env[variableOf('ETCDCTL_', name)] !== undefined) ? [] : [`$${name}`]),
    ]);
  assert.deepEqual(missing, []);
});

test('there are hundreds of them', () => assert.ok(steps.length > 600));
