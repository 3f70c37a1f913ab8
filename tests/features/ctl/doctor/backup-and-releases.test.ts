/** What doctor concludes from the members' reports about their backup and their releases. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnose, notesOf } from '../../../../src/admin/doctor/diagnose.ts';
import { factsOf, memberWith, metricsWith } from './healthy.ts';

type Figures = Record<string, number>;

const clusterOf = (...members: Figures[]) =>
  factsOf(members.map((figures, i) => memberWith(i + 1, { metrics: metricsWith(figures) })));

const QUOIN = { 'nodejs_version_info{version="v24"}': 1, 'etcd_server_version{server_version="3.6.0"}': 1 };
const release = (version: string): Figures => ({ ...QUOIN, [`quoin_build_info{version="${version}"}`]: 1 });
const BACKING = { ...release('0.7.0'), quoin_backup_lag_seconds: 1, quoin_backup_base_timestamp_seconds: 5 };
const FAILING = { ...BACKING, quoin_backup_failing: 1 };
const DENIED = { ...FAILING, 'quoin_backup_unrestorable{cause="denied",detail="HTTP 403"}': 1 };
const READ_BACK = { ...BACKING, 'quoin_backup_unrestorable{cause="none",detail=""}': 0 };

const shown = (...members: Figures[]): string =>
  diagnose(clusterOf(...members))
    .map(({ severity, subjects, problem, reason }) => `${severity} ${subjects}: ${problem}. ${reason}`)
    .join('\n');

test('a backup that cannot be restored is one error, with its cause and without a time', () => {
  const text = shown(BACKING, DENIED, BACKING);
  assert.match(text, /^error b: the backup cannot be restored, because reading .* is denied \(HTTP 403\).*$/);
  assert.doesNotMatch(text, /safe|ago/);
});

test('the fault of a member is a warning if another can read the archive', () => {
  assert.match(shown(READ_BACK, DENIED, BACKING), /^warning b: a backup task is failing.*$/);
});

test('no other member overrules the fault of the uploader', () => {
  assert.match(shown(READ_BACK, { ...DENIED, quoin_backup_uploader: 1 }, READ_BACK), /^error b: the backup/);
});

test('an archive without a base is given no time', () => {
  const empty = { ...FAILING, quoin_backup_base_timestamp_seconds: 0 };
  assert.match(shown(empty, empty, empty), /is failing; no member knows of a base snapshot/);
});

test('different releases are a note, which claims no more than each member tells', () => {
  const notes = (...members: Figures[]) => notesOf(clusterOf(...members)).map(({ problem }) => problem);
  const etcd = { 'etcd_server_version{server_version="3.5.30"}': 1 };
  assert.deepEqual(notes(release('0.7.0'), etcd, release('0.7.1'), {}), [
    'the members run different releases (a: Quoin 0.7.0; b: etcd 3.5.30; c: Quoin 0.7.1)',
  ]);
  assert.deepEqual(notes(release('0.7.0'), release('0.7.0'), {}), []);
  assert.equal(shown(release('0.7.0'), release('0.7.1'), release('0.7.1')), '');
});
