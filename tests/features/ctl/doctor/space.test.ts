/** What doctor and the preflight make of the sizes that each kind of member reports. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnose, notesOf } from '../../../../src/admin/doctor/diagnose.ts';
import type { Facts } from '../../../../src/admin/doctor/facts.ts';
import { assess } from '../../../../src/programs/ctl/preflight/assess.ts';
import { factsOf, memberWith, metricsWith, NOW_MS, statusWith } from './healthy.ts';

const QUOTA = 1e9;
const ETCD = {};
const counting = (part: number) => ({ nodejs_version_info: 1, quoin_quota_used_bytes: part * QUOTA });
const withFree = (bytes: number) => ({ ...counting(0.5), 'quoin_disk_free_bytes{volume="data"}': bytes });

/** Three equal members whose pages in use take this part of the quota. */
function cluster(pages: number, metrics: Record<string, number>, errors: string[] = []): Facts {
  const sizes = { dbSize: pages * QUOTA, dbSizeInUse: pages * QUOTA, errors };
  const all = metricsWith({ etcd_server_quota_backend_bytes: QUOTA, ...metrics });
  return factsOf(
    [1, 2, 3].map((id) => memberWith(id, { status: statusWith(BigInt(id), sizes), metrics: all })),
  );
}

const codesOf = (found: readonly { code: string }[]): string[] => [...new Set(found.map(({ code }) => code))];

test('doctor warns of the quota by the figure that each program counts', () => {
  assert.deepEqual(diagnose(cluster(0.95, counting(0.7))), []);
  const [own] = diagnose(cluster(0.95, counting(0.85)));
  assert.match(`${own!.problem} ${own!.reason}`, /85% of its quota.*writes\.$/);
  assert.match(diagnose(cluster(0.95, ETCD))[0]!.problem, /95% of its quota/);
});

test('doctor names the quota for the way back when the pages exceed the present one', () => {
  const found = diagnose(cluster(1.1, counting(0.75)));
  assert.deepEqual(codesOf(found), ['pages-exceed-quota']);
  assert.match(found[0]!.remedy, /--quota-backend-bytes=4909432832\./);
  const notesAt = (part: number) => codesOf(notesOf(cluster(part, counting(part))));
  assert.deepEqual([notesAt(0.4), notesAt(0.6)], [[], ['quota-too-small-for-etcd']]);
  assert.deepEqual(diagnose(cluster(1.1, { ...counting(0.75), etcd_server_quota_backend_bytes: -1 })), []);
});

test('an alarm is stale if the counted figure leaves room, whatever the pages take', () => {
  const found = diagnose(cluster(1.1, counting(0.75), ['memberID:1 alarm:NOSPACE ']));
  assert.deepEqual(
    found.map(({ variant }) => variant),
    ['stale'],
  );
});

test('both warn if a repair would not fit', () => {
  const [short, enough] = [cluster(0.6, withFree(1.1e9)), cluster(0.6, withFree(1.2e9))];
  assert.deepEqual(codesOf(diagnose(short)), ['no-room-for-repair']);
  assert.deepEqual(codesOf(assess(short, undefined).warnings), ['no-room-for-repair']);
  assert.deepEqual([diagnose(enough), assess(enough, undefined).warnings], [[], []]);
});

test("the preflight says whether etcd's alert on the file may fire, and which disk a repair needs", () => {
  const tight = assess(cluster(0.8, ETCD), undefined);
  assert.deepEqual([tight.blockers, codesOf(tight.warnings)], [[], ['size-alert', 'cert-auth-unknown']]);
  assert.match(tight.warnings[0]!.message, /may fire although.*1\.2 GB.*QuoinQuotaNearlyUsed/);
  const { warnings, needs } = assess(cluster(0.6, ETCD), undefined);
  const text = needs.map(({ message }) => message).join(' ');
  assert.deepEqual(codesOf(warnings), ['cert-auth-unknown']);
  assert.match(
    text,
    /3\.7 GB with the present data, and 5\.5 GB with a full quota.*stay quiet.*QuoinQuotaNearlyUsed/,
  );
  assert.deepEqual(
    assess(cluster(0.8, counting(0.6)), undefined).warnings,
    [],
    'these pages have grown already',
  );
});

const ALARM = ['memberID:1 alarm:NOSPACE '];
const freeing = (counted: number, compaction: number, defragmentation = 0) => ({
  ...counting(counted),
  'quoin_quota_reclaimable_bytes{by="compaction"}': compaction * QUOTA,
  'quoin_quota_reclaimable_bytes{by="defragmentation"}': defragmentation * QUOTA,
  quoin_auto_compaction_enabled: 0,
});

test('in each state of a full store, doctor prints only the commands that help', () => {
  const states: [Record<string, number>, string[], RegExp][] = [
    [
      freeing(1, 0.9),
      ['compaction', 'defrag', 'alarm'],
      /--auto-compaction-retention, for.*discards all old/,
    ],
    [{ ...freeing(1, 0.9), quoin_auto_compaction_enabled: 1 }, ['compaction', 'defrag', 'alarm'], /shorten/],
    [
      { ...freeing(1, 0.3), 'quoin_disk_free_bytes{volume="data"}': 1e8 },
      ['compaction', 'alarm'],
      /discards/,
    ],
    [freeing(1, 0, 0.15), ['defrag', 'alarm'], /partly empty pages/],
    [freeing(0.95, 0), ['alarm'], /--quota-backend-bytes=1900019712/],
    [freeing(1, 0.001), [], /compaction would not help.*--quota-backend-bytes=2000683008/],
    [
      { ...freeing(0.9, 0.5), quoin_disk_missing_bytes: 5e7 },
      ['compaction', 'alarm'],
      /50 MB more.*discards/,
    ],
    [{ ...freeing(0.9, 0), quoin_disk_missing_bytes: 5e7 }, ['alarm'], /Enlarge the disk/],
    [
      { ...freeing(0.9, 0), quoin_disk_missing_bytes: 2e8, etcd_mvcc_db_open_read_transactions: 1 },
      [],
      /Enlarge the disk.*A snapshot/,
    ],
    [{ ...counting(1), etcd_debugging_mvcc_compact_revision: 5000 }, ['defrag', 'alarm'], /larger quota/],
  ];
  for (const [metrics, commands, remedy] of states) {
    const found = diagnose(cluster(1.3, metrics, ALARM)).find(({ code }) => code === 'alarm-nospace')!;
    assert.deepEqual(
      found.commands.map((line) => line.split(' ')[0]),
      commands,
      found.remedy,
    );
    assert.match(found.remedy, remedy);
  }
});

test('doctor names auto-compaction early, unless something compacts', () => {
  const compacted = (hoursAgo: number) => ({
    etcd_debugging_mvcc_compact_revision: 10,
    etcd_debugging_mvcc_db_compaction_last: NOW_MS / 1000 - hoursAgo * 3600,
  });
  const isNamed = (metrics: Record<string, number>): boolean =>
    diagnose(cluster(0.3, { ...freeing(0.3, 0.2), ...metrics })).some(({ remedy }) =>
      remedy.includes('--auto-compaction-retention'),
    );
  assert.deepEqual([{}, compacted(48)].map(isNamed), [true, true]);
  const quiet = [compacted(20), { quoin_auto_compaction_enabled: 1 }, freeing(0.3, 0.1), freeing(0.2, 0.19)];
  assert.deepEqual(quiet.map(isNamed), [false, false, false, false]);
});

test('doctor notes an unused database, and the preflight a disk that is too small for the quota', () => {
  const [note] = notesOf(cluster(0.1, { ...counting(0.1), quoin_unused_database_bytes: 5e8 }));
  assert.deepEqual([note!.code, note!.severity], ['unused-database', 'note']);
  const warningsWith = (free: number) => codesOf(assess(cluster(0.1, withFree(free)), undefined).warnings);
  assert.deepEqual([warningsWith(1.4e9), warningsWith(1.6e9)], [['disk-too-small-for-quota'], []]);
});
