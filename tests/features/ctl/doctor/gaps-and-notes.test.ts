/** What doctor does not warn of, because it cannot know it or because it is over. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnose, notesOf } from '../../../../src/admin/doctor/diagnose.ts';
import type { Facts, MemberFacts } from '../../../../src/admin/doctor/facts.ts';
import { gapsOf } from '../../../../src/programs/ctl/doctor/report.ts';
import { factsOf, memberWith, metricsWith } from './healthy.ts';

const withC = (changes: Partial<MemberFacts>): Facts =>
  factsOf([memberWith(1), memberWith(2), memberWith(3, changes)]);
const withCounters = (changes: Parameters<typeof metricsWith>[0]): Facts =>
  withC({ metrics: metricsWith(changes) });

test("a member's effective settings count, and unknown ones are a gap", () => {
  const file = new Map([['config-file', 'quoin.yml']]);
  const trips = { 'etcd_network_peer_round_trip_time_seconds_bucket{To="1",le="0.0004"}': 0 };
  const codesWith = (heartbeat: string): string[] => {
    const metrics = metricsWith({
      ...trips,
      [`quoin_setting_info{flag="heartbeat-interval",value="${heartbeat}"}`]: 1,
    });
    return diagnose(withC({ flags: file, metrics })).map(({ code }) => code);
  };
  assert.deepEqual([codesWith('100'), codesWith('1000')], [['heartbeat-too-short'], ['settings-differ']]);
  const unknown = withC({ flags: file, metrics: metricsWith(trips) });
  assert.deepEqual(diagnose(unknown), []);
  assert.match(gapsOf(unknown, true).join(), /c: timeouts and other settings/);
});

test('a hash that was denied is not called late', () => {
  const gaps = gapsOf(withC({ hash: undefined, isHashDenied: true }), true);
  assert.deepEqual(gaps, [`c: the data: only a user with the role root may ask for its hash`]);
});

test('a disk that was slow and is fast again is only a note', () => {
  const facts = withCounters({
    'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.008"}': 9000,
    quoin_disk_wal_fsync_recent_seconds: 0.002,
  });
  assert.deepEqual([diagnose(facts), notesOf(facts).map(({ code }) => code)], [[], ['disk-sync-slow']]);
});
