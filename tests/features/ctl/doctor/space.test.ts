/** What doctor and the preflight make of the sizes that each kind of member reports. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnose } from '../../../../src/admin/doctor/diagnose.js';
import type { Facts } from '../../../../src/admin/doctor/facts.js';
import { assess } from '../../../../src/programs/ctl/preflight/assess.js';
import { factsOf, memberWith, metricsWith, statusWith } from './healthy.js';

const QUOTA = 1e9;
const ETCD = {};
const OLDER = { nodejs_version_info: 1 };
const counting = (part: number) => ({ ...OLDER, quoin_quota_used_bytes: part * QUOTA });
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
  const [older] = diagnose(cluster(0.95, OLDER));
  assert.match(`${older!.problem} ${older!.reason}`, /95% of its quota.*0\.6 and earlier \(a, b, c\)/);
  assert.doesNotMatch(diagnose(cluster(0.95, ETCD))[0]!.reason, /0\.6/);
});

test('doctor names the quota for the way back when the pages exceed the present one', () => {
  const found = diagnose(cluster(1.1, counting(0.75)));
  assert.deepEqual(codesOf(found), ['pages-exceed-quota']);
  assert.match(found[0]!.remedy, /--quota-backend-bytes=1375000000 /);
  assert.deepEqual(codesOf(diagnose(cluster(1.1, OLDER))), ['quota-nearly-used']);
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
  assert.deepEqual([tight.blockers, codesOf(tight.warnings)], [[], ['size-alert']]);
  assert.match(tight.warnings[0]!.message, /may fire although.*1\.2 GB.*QuoinQuotaNearlyUsed/);
  const { warnings, needs } = assess(cluster(0.6, ETCD), undefined);
  const text = needs.map(({ message }) => message).join(' ');
  assert.deepEqual(warnings, []);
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

test('the preflight warns of members that still count pages', () => {
  assert.deepEqual(codesOf(assess(cluster(0.1, OLDER), undefined).warnings), ['quota-counts-pages']);
});
