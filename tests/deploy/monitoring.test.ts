/** The alerting rules and the dashboard, against promtool and a Prometheus that scrapes real members. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { ctl, loseDisk, prepare } from '../e2e/autopilot-support.js';
import {
  eventually,
  freePort,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
} from '../harness/index.js';
import { skipWithout } from './release-files.js';

const RULES = join(REPOSITORY_ROOT, 'deploy/monitoring/rules.yaml');
const PROMETHEUS_TIMEOUT_MS = 180_000;

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly labels: object;
  readonly annotations: { readonly runbook: string };
}

const read = (path: string): string => readFileSync(join(REPOSITORY_ROOT, path), 'utf8');
const rules: Rule[] = parse(readFileSync(RULES, 'utf8')).groups.flatMap(
  (group: { rules: Rule[] }) => group.rules,
);

/** For each alert, series that must not fire it and series that must, in promtool's notation with a sample per minute. */
const CASES: Readonly<Record<string, Readonly<Record<string, readonly [good: string, bad: string]>>>> = {
  QuoinNoLeader: { etcd_server_has_leader: ['1x40', '0x40'] },
  QuoinClusterDown: { etcd_server_has_leader: ['1x40', '1x20 stale'] },
  QuoinMemberDown: { 'etcd_network_active_peers,Local="1a",Remote="2b"': ['1x27 0x12', '1x20 0x19'] },
  QuoinLeaderChanges: { etcd_server_leader_changes_seen_total: ['0x20 3x19', '0+1x40'] },
  QuoinProposalsFail: { etcd_server_proposals_failed_total: ['0x20 100x19', '0+1x40'] },
  QuoinSlowDisk: {
    'etcd_disk_wal_fsync_duration_seconds_bucket,le="0.064"': ['0+100x40', '0+50x40'],
    'etcd_disk_wal_fsync_duration_seconds_bucket,le="0.512"': ['0+100x40', '0+100x40'],
    'etcd_disk_wal_fsync_duration_seconds_bucket,le="+Inf"': ['0+100x40', '0+100x40'],
  },
  QuoinSlowApply: { etcd_server_slow_apply_total: ['0+1x40', '0+60x40'] },
  // Other programs have these two metrics too, and must not fire the alerts.
  QuoinEventLoopBusy: {
    nodejs_eventloop_lag_p99_seconds: ['1x40', '1x40'],
    etcd_server_has_leader: ['_', '1x40'],
  },
  QuoinFewDescriptors: {
    process_open_fds: ['9x40', '9x40'],
    process_max_fds: ['10x40', '10x40'],
    etcd_server_has_leader: ['_', '1x40'],
  },
  QuoinAlarmRaised: { 'etcd_debugging_server_alarms,alarm_type="NOSPACE"': ['1x20 stale', '1x40'] },
  QuoinQuotaNearlyUsed: {
    etcd_mvcc_db_total_size_in_use_in_bytes: ['90x40', '90x40'],
    etcd_server_quota_backend_bytes: ['0x40', '100x40'],
  },
  QuoinMemoryNearlyUsed: {
    quoin_memory_needed_bytes: ['300x40', '300x40'],
    quoin_data_memory_bytes: ['70x40', '70x40'],
    quoin_watcher_memory_bytes: ['0x40', '10x40'],
    quoin_data_memory_limit_bytes: ['100x40', '100x40'],
  },
  QuoinFilesRepaired: {
    'quoin_automatic_action_last_timestamp_seconds,action="repair-log"': ['-4000x40', '600x40'],
  },
  QuoinVotersMissing: { quoin_members_wanted: ['3x40', '3x40'], quoin_members_voting: ['3x25 2x14', '1x40'] },
  QuoinListsDiffer: {
    'quoin_member_info,wanted_digest="aa"': ['1x40', '1x40'],
    'quoin_member_info,wanted_digest=""': ['1x40', '1x40'],
    'quoin_member_info,wanted_digest="bb"': ['_x25 1x14', '1x40'],
  },
  QuoinHistoriesDiffer: {
    'quoin_member_info,cluster_id="c",history="aa"': ['1x40', '1x40'],
    'quoin_member_info,cluster_id="c",history=""': ['1x40', '1x40'],
    'quoin_member_info,cluster_id="c",history="bb"': ['1x20 stale', '1x40'],
  },
  QuoinConflict: { 'quoin_conflicts,kind="twin"': ['0x28 1 0x10', '1x40'] },
  QuoinForcedStart: { quoin_forced_start: ['0x20 1x19', '1x40'] },
  QuoinMemberStuck: {
    'quoin_member_phase,phase="serving"': ['1x20 0x19', '0x40'],
    'quoin_member_phase,phase="waiting"': ['0x20 1x19', '1x40'],
  },
  QuoinRepairsRepeat: { quoin_recoveries: ['2x40', '4x40'] },
  QuoinBackupBehind: {
    quoin_backup_lag_seconds: ['200x40', '200x40'],
    quoin_backup_interval_seconds: ['300x40', '1x40'],
  },
  QuoinBackupFailing: { quoin_backup_failing: ['0x20 1x19', '1x40'] },
  QuoinBackupDamaged: { quoin_backup_damaged: ['0x40', '1x40'] },
  QuoinBackupForked: { quoin_backup_forked: ['0x40', '1x40'] },
  QuoinBackupLost: { quoin_backup_timeline_lost: ['0x40', '1x40'] },
  QuoinBackupClock: { quoin_backup_clock_suspect: ['0x40', '1x40'] },
  QuoinStandbyBehind: { quoin_standby_lag_seconds: ['60x40', '600x40'] },
};

/** The labels and the text of the alerts that name more than a job or an instance. */
const TEXTS: Readonly<Record<string, readonly [labels: object, summary: string]>> = {
  QuoinMemberDown: [{ Remote: '2b' }, 'The member 2b of quoin is down or cut off.'],
  QuoinAlarmRaised: [{ alarm_type: 'NOSPACE' }, 'The alarm NOSPACE stops the writes to quoin.'],
  QuoinVotersMissing: [{}, 'The cluster quoin lacks 2 of its wanted voters.'],
  QuoinListsDiffer: [{}, 'The members of quoin have 2 different lists of wanted members.'],
  QuoinHistoriesDiffer: [{}, 'The members of quoin hold 2 different histories.'],
  QuoinConflict: [{ instance: 'a', kind: 'twin' }, 'The member a refuses another process (conflict twin).'],
  QuoinForcedStart: [{ instance: 'a' }, 'The member a still runs with --force-new-cluster.'],
  QuoinMemberStuck: [{ instance: 'a', phase: 'waiting' }, 'The member a has been waiting for 15 minutes.'],
  QuoinRepairsRepeat: [
    { instance: 'a' },
    'The member a has needed 4 repairs in short succession. Its disk may be failing.',
  ],
};

function textTests({ alert, labels, annotations }: Rule): object[] {
  if (!(alert in TEXTS)) return [];
  const [more, summary] = TEXTS[alert];
  const expected = {
    exp_labels: { job: 'quoin', ...labels, ...more },
    exp_annotations: { ...annotations, summary },
  };
  return [{ alertname: alert, eval_time: '30m', exp_alerts: [expected] }];
}

test('each alert names a section of the manual', () => {
  const headings = [...read('docs/OPERATING.md').matchAll(/^#+ (.*)/gm)];
  const sections = headings.map(
    ([, title]) => `docs/OPERATING.md#${title.toLowerCase().replaceAll(' ', '-')}`,
  );
  assert.deepEqual(
    rules.filter(({ annotations }) => !sections.includes(annotations.runbook)),
    [],
  );
});

test('each alert fires when it should, and only then', { skip: skipWithout('promtool') }, async () => {
  const tests = rules.flatMap((rule) =>
    [0, 1].map((firing) => ({
      name: `${rule.alert} ${firing}`,
      alert_rule_test: firing === 1 ? textTests(rule) : [],
      interval: '1m',
      input_series: Object.entries(CASES[rule.alert]).map(([series, values]) => {
        const [name, ...labels] = series.split(',');
        return {
          series: `${name}{${['job="quoin"', 'instance="a"', ...labels].join()}}`,
          values: values[firing],
        };
      }),
      promql_expr_test: [
        {
          expr: `count(ALERTS{alertname="${rule.alert}", alertstate="firing"}) or vector(0)`,
          eval_time: '30m',
          exp_samples: [{ labels: '{}', value: firing }],
        },
      ],
    })),
  );
  const file = join(tempDir('rules'), 'test.yaml');
  writeFileSync(file, JSON.stringify({ rule_files: [RULES], tests }));
  for (const words of [
    ['check', 'rules', RULES],
    ['test', 'rules', file],
  ]) {
    const { code, stdout, stderr } = await runCommand('promtool', words, {
      timeoutMs: PROMETHEUS_TIMEOUT_MS,
    });
    assert.equal(code, 0, stdout + stderr);
  }
});

/** Returns a function that asserts that a query has a result, or soon gets one. */
async function startPrometheus(
  t: TestContext,
  targets: readonly string[],
): Promise<(query: string) => Promise<void>> {
  const folder = tempDir('prometheus');
  const address = `127.0.0.1:${await freePort()}`;
  const global = { scrape_interval: '1s', evaluation_interval: '1s' };
  const scrape_configs = [{ job_name: 'quoin', static_configs: [{ targets }] }];
  writeFileSync(join(folder, 'config'), JSON.stringify({ global, rule_files: [RULES], scrape_configs }));
  const flags = [
    `--config.file=${folder}/config`,
    `--storage.tsdb.path=${folder}/data`,
    `--web.listen-address=${address}`,
  ];
  const child = spawn('prometheus', flags, { stdio: 'ignore' });
  t.after(() => child.kill('SIGKILL'));
  return (query) =>
    eventually(async () => {
      const response = await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`);
      const text = await response.text();
      assert.ok(JSON.parse(text).data?.result.length > 0, `${query}: ${text}`);
    }, PROMETHEUS_TIMEOUT_MS);
}

test('the dashboard and the rules match a live scrape', { skip: skipWithout('prometheus') }, async (t) => {
  const archive = tempDir('archive');
  const flags = ['--autopilot', `--backup-url=${archive}`, '--backup-verify-interval=5s'];
  const cluster = await prepare(t, { flags, readyTimeoutMs: PROMETHEUS_TIMEOUT_MS });
  await cluster.start();
  const [first, second, third] = cluster.members;
  const standby = await MemberProcess.prepare('quoin', { flags: ['--standby', `--restore-from=${archive}`] });
  t.after(() => standby.stop('SIGKILL'));
  const hasResult = await startPrometheus(
    t,
    [...cluster.members, standby].map(({ endpoint }) => endpoint),
  );
  await hasResult(
    'count(etcd_server_has_leader == 1) == 3 and count(quoin_backup_base_timestamp_seconds > 0)',
  );
  standby.spawn();
  await loseDisk(third);
  third.spawn();
  await hasResult('quoin_automatic_actions_total{action="promote-learner"}');
  await eventually(() => ctl(first, 'put', 'key', 'value'));
  await assert.rejects(ctl(first, 'get', 'key', '--rev=1000'));

  const { panels } = JSON.parse(read('deploy/monitoring/dashboard.json')) as {
    panels: { targets: { expr: string }[] }[];
  };
  for (const { expr } of panels.flatMap(({ targets }) => targets)) {
    await hasResult(
      expr.replaceAll('$job', 'quoin').replaceAll('$namespace', '.*').replaceAll('$__rate_interval', '10m'),
    );
  }
  const alarm = { method: 'POST', body: '{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"1"}' };
  await eventually(async () => assert.ok((await fetch(`${first.clientUrl}/v3/maintenance/alarm`, alarm)).ok));
  await hasResult('ALERTS{alertname="QuoinAlarmRaised", alarm_type="NOSPACE"}');
  for (const name of new Set(
    rules.flatMap(({ expr }) => expr.match(/\b(etcd|quoin|process|nodejs)_\w+/g)!),
  )) {
    await hasResult(`last_over_time(${name}[10m])`);
  }
  await Promise.all([second.kill9(), third.kill9()]);
  await hasResult('ALERTS{alertname="QuoinMemberDown", Remote!=""}');
  await hasResult('ALERTS{alertname="QuoinNoLeader"}');
});
