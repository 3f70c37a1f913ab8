/** The alerting rules and the dashboard, against promtool and a Prometheus that scrapes real members. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { ctl, loseDisk, prepare } from '../../features/e2e/autopilot-support.ts';
import {
  eventually,
  freePort,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  TestAuthority,
  tempDir,
} from '../../support/harness/index.ts';
import { type AlertCase, CASES } from './monitoring-cases.ts';
import { skipWithout } from './release-files.ts';

const RULES = join(REPOSITORY_ROOT, 'deploy/monitoring/rules.yaml');
const PROMETHEUS_TIMEOUT_MS = 180_000;

const METRIC = /\b(?:etcd|quoin|grpc_server|process|nodejs)_\w+/g;

type Labels = Readonly<Record<string, string>>;
type Query = (query: string) => Promise<Labels[]>;

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly labels: Labels;
  readonly annotations: { readonly summary: string; readonly description: string; readonly runbook: string };
}

interface Dashboard {
  readonly templating: { readonly list: { includeAll?: boolean; multi?: boolean }[] };
  readonly panels: { readonly targets: { expr: string; legendFormat?: string }[] }[];
}

const read = (path: string): string => readFileSync(join(REPOSITORY_ROOT, path), 'utf8');
const rules: Rule[] = parse(readFileSync(RULES, 'utf8')).groups.flatMap(
  (group: { rules: Rule[] }) => group.rules,
);
const dashboard: Dashboard = JSON.parse(read('deploy/monitoring/dashboard.json'));
const targets = dashboard.panels.flatMap((panel) => panel.targets);

test('each alert has a remedy, and names a section of the manual', () => {
  const headings = [...read('docs/OPERATING.md').matchAll(/^#+ (.*)/gm)];
  const sections = headings.map(([, title]) => `See "${title}" in Quoin's operating manual.`);
  const wrong = rules.filter(
    ({ annotations: { description, runbook } }) => !description || !sections.includes(runbook),
  );
  assert.deepEqual(wrong, []);
});

test('the dashboard shows one cluster at a time', () => {
  assert.deepEqual(
    dashboard.templating.list.filter(({ includeAll, multi }) => includeAll || multi),
    [],
  );
  const selected = new RegExp(`${METRIC.source}\\{job="\\$job", namespace="\\$namespace"`, 'g');
  assert.deepEqual(
    targets.filter(({ expr }) => expr.replace(selected, '').match(METRIC)),
    [],
  );
});

function inputOf({ series }: AlertCase, state: 'good' | 'bad', ...more: string[]): object[] {
  return Object.entries(series).map(([text, [good, bad]]) => {
    const [name, ...labels] = text.split(',');
    if (!text.includes('instance=')) labels.push('instance="a"');
    return {
      series: `${name}{${['job="quoin"', ...more, ...labels].join()}}`,
      values: state === 'good' ? good : bad,
    };
  });
}

/**
 * Each case in Kubernetes beside a healthy cluster of the same name, and the first one also without a namespace. They share
 * one test, because promtool opens a database for each.
 */
function unitTestOf({ alert, labels, annotations }: Rule): object {
  const cases = CASES[alert];
  const expected = (each: AlertCase, place: Labels): object => ({
    exp_labels: { job: 'quoin', ...place, ...labels, ...each.labels },
    exp_annotations: { ...annotations, summary: each.summary },
  });
  const input_series = cases.flatMap((each, i) => [
    ...inputOf(each, 'bad', `namespace="bad-${i}"`),
    ...inputOf(each, 'good', `namespace="good-${i}"`),
  ]);
  const exp_alerts = cases.map((each, i) => expected(each, { namespace: `bad-${i}` }));
  input_series.push(...inputOf(cases[0], 'bad'));
  exp_alerts.push(expected(cases[0], {}));
  return {
    interval: '1m',
    input_series,
    alert_rule_test: [{ alertname: alert, eval_time: '30m', exp_alerts }],
  };
}

test('each alert fires only when it should, and with its text', {
  skip: skipWithout('promtool'),
}, async () => {
  assert.deepEqual(Object.keys(CASES).sort(), rules.map(({ alert }) => alert).sort());
  const tests = rules.map(unitTestOf);
  const file = join(tempDir('rules'), 'test.yaml');
  writeFileSync(file, JSON.stringify({ rule_files: [RULES], tests }));
  const { code, stdout, stderr } = await runCommand('promtool', ['test', 'rules', file], {
    timeoutMs: PROMETHEUS_TIMEOUT_MS,
  });
  assert.equal(code, 0, stdout + stderr);
});

/** Returns a function that waits until a query has a result, and resolves with the labels of its series. */
async function startPrometheus(t: TestContext, targets: readonly string[]): Promise<Query> {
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
      const result: { metric: Labels }[] = JSON.parse(text).data?.result ?? [];
      assert.ok(result.length > 0, `${query}: ${text}`);
      return result.map(({ metric }) => metric);
    }, PROMETHEUS_TIMEOUT_MS);
}

/** The labels in matchers, groupings, an alert's text and a legend. */
function labelsIn(text: string): string[] {
  const uses = /(\w+)[=!]~?=?"|\b(?:by|on|group_left) \(([^)]*)\)|\$labels\.(\w+)|\{\{(\w+)\}\}/g;
  return [...text.matchAll(uses)].flatMap((match) => match.slice(1).join('').match(/\w+/g) ?? []);
}

/** No member of the live cluster has this metric. The reference, which is generated from the source, gives its labels. */
const ONLY_IN_A_FAULT = 'quoin_network_peer_detour';

/** Each metric in the rules, their cases and the panels is exported, and each label belongs to a metric that it is used with. */
async function checkNames(query: Query): Promise<void> {
  const texts = [
    ...rules.map(({ expr, annotations }) => `${expr} ${annotations.summary}`),
    ...Object.values(CASES).flatMap((cases) => cases.flatMap(({ series }) => Object.keys(series))),
    ...targets.map(({ expr, legendFormat }) => `${expr} ${legendFormat}`),
  ];
  const reference = read('docs/reference/metrics.md');
  const labelsOf = async (name: string): Promise<string[]> =>
    name === ONLY_IN_A_FAULT
      ? reference.split(`| \`${name}\` |`)[1].split('|')[1].match(/\w+/g)!
      : (await query(`last_over_time(${name}[10m])`)).flatMap(Object.keys);
  for (const text of texts) {
    const replaced = [...text.matchAll(/"(\w+)", "\$1"/g)].map(([, label]) => label);
    const known = new Set(['namespace', ...replaced]);
    for (const name of text.match(METRIC)!) for (const label of await labelsOf(name)) known.add(label);
    assert.deepEqual(
      labelsIn(text).filter((label) => !known.has(label)),
      [],
      text,
    );
  }
  const live = await query('count by (__name__) ({__name__=~"(etcd|quoin|grpc)_.+"})');
  const names = live.map(({ __name__ }) => __name__!.replace(/_(bucket|sum|count)$/, ''));
  assert.deepEqual(
    names.filter((name) => !reference.includes(`| \`${name}\` |`)),
    [],
    'not in the reference',
  );
}

test('the dashboard and the rules match a live scrape', { skip: skipWithout('prometheus') }, async (t) => {
  const archive = tempDir('archive');
  const peerFlags = await (await TestAuthority.make('peers')).peerFlags();
  const flags = [
    '--autopilot',
    `--backup-url=${archive}`,
    '--backup-verify-interval=5s',
    '--audit-log=stdout',
    ...peerFlags,
  ];
  const cluster = await prepare(t, { flags, tls: { peers: true }, readyTimeoutMs: PROMETHEUS_TIMEOUT_MS });
  const [first, second, third] = cluster.members;
  const standby = await MemberProcess.prepare('quoin', { flags: ['--standby', `--restore-from=${archive}`] });
  t.after(() => standby.stop('SIGKILL'));
  const query = await startPrometheus(
    t,
    [...cluster.members, standby].map(({ endpoint }) => endpoint),
  );
  await cluster.start();
  await query('count(etcd_server_has_leader == 1) == 3 and count(quoin_backup_base_timestamp_seconds > 0)');
  standby.spawn();
  await loseDisk(third);
  third.spawn();
  await query('quoin_automatic_actions_total{action="promote-learner"}');
  // A rate needs a series that has grown since its first scrape.
  for (const count of [1, 2]) {
    await eventually(() => ctl(first, 'put', 'key', 'value'));
    await query(`etcd_server_request_duration_seconds_count{type="Put", success="true"} >= ${count}`);
  }
  await assert.rejects(ctl(first, 'get', 'key', '--rev=1000'));

  // Grafana leaves a variable empty if no series has its label.
  for (const { expr } of targets)
    await query(
      expr.replaceAll('$job', 'quoin').replaceAll('$namespace', '').replaceAll('$__rate_interval', '10m'),
    );
  await query('count(quoin_disk_free_bytes) == 4');
  await query('count(quoin_build_info) == 4');
  const alarm = { method: 'POST', body: '{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"1"}' };
  await eventually(async () => assert.ok((await fetch(`${first.clientUrl}/v3/maintenance/alarm`, alarm)).ok));
  await query('ALERTS{alertname="QuoinAlarmRaised", alarm_type="NOSPACE"}');
  await checkNames(query);

  await query('max(quoin_wanted_member_missing) == 0');
  await third.kill9();
  await query(`ALERTS{alertname="QuoinMemberDown", member="${third.name}"}`);
  const [{ Remote }] = await query(`quoin_peer_info{member="${third.name}"}`);
  await eventually(() => ctl(first, 'member', 'remove', Remote!));
  await query(`ALERTS{alertname="QuoinVotersMissing", member="${third.name}"}`);
  await second.kill9();
  await query(`ALERTS{alertname="QuoinNoLeader", instance="${first.endpoint}"}`);
});
