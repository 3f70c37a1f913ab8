/** Every trouble as the facts show it: exactly its findings come, and none in a cluster that is well. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnose, notesOf } from '../../../../src/admin/doctor/diagnose.ts';
import type { Facts, MemberFacts } from '../../../../src/admin/doctor/facts.ts';
import { gapsOf } from '../../../../src/programs/ctl/doctor/report.ts';
import {
  endpointWith,
  factsOf,
  memberWith,
  metricsWith,
  NOW_MS,
  silentMember,
  statusWith,
} from './healthy.ts';

const DAY_MS = 86_400_000;
const [a, b, c] = [memberWith(1), memberWith(2), memberWith(3)];

/** c with other facts beside a and b. */
const withC = (changes: Partial<MemberFacts>, more: Partial<Facts> = {}): Facts =>
  factsOf([a, b, memberWith(3, changes)], more);
/** A member that is reached through a published port, and advertises a name that is unknown here. */
const inContainer = (member: MemberFacts, peerHost = member.name): MemberFacts => ({
  ...member,
  peerUrls: [`http://${peerHost}:2380`],
  clientUrls: [`http://${member.name}:2379`],
  endpoints: [
    endpointWith(`127.0.0.1:${member.id}2379`, { status: member.status! }),
    endpointWith(`http://${member.name}:2379`, { state: 'closed', failure: 'unknown-host' }),
  ],
});
const withStatus = (changes: Parameters<typeof statusWith>[1]): Facts =>
  withC({ status: statusWith(3n, changes) });
const withCounters = (changes: Parameters<typeof metricsWith>[0]): Facts =>
  withC({ metrics: metricsWith(changes) });
const withCertificate = (fromDays: number, untilDays: number): Facts => {
  const certificate = {
    source: 'c:2379',
    fromMs: NOW_MS + fromDays * DAY_MS,
    untilMs: NOW_MS + untilDays * DAY_MS,
  };
  return withC({ endpoints: [endpointWith('https://c:2379', { certificate, status: statusWith(3n) })] });
};
/** The other members have lost the connection to it so often. */
const lostByOthers = (id: number, times: number): Facts => {
  const metrics = metricsWith({
    [`etcd_network_disconnected_peers_total{Local="9",Remote="${id}"}`]: times,
    process_start_time_seconds: NOW_MS / 1000 - 7200,
  });
  return factsOf([memberWith(1, { metrics }), memberWith(2, { metrics }), c]);
};
const flags = (...pairs: [string, string][]): ReadonlyMap<string, string> =>
  new Map([['name', 'x'], ...pairs]);
const syncs = (count: number, seconds: number) =>
  metricsWith({
    etcd_disk_wal_fsync_duration_seconds_count: count,
    etcd_disk_wal_fsync_duration_seconds_sum: seconds,
  });
const memoryUse = (percent: number) => ({
  quoin_data_memory_bytes: percent * 2 ** 20,
  quoin_data_memory_limit_bytes: 100 * 2 ** 20,
  quoin_memory_bytes: 256 * 2 ** 20,
  quoin_memory_needed_bytes: 320 * 2 ** 20,
});
const MIB = 2 ** 20;
const sustained = (mebibytes: number) => ({ quoin_anonymous_memory_sustained_bytes: mebibytes * MIB });
const withDisk = (freeMib: number, sizeMib: number): Facts =>
  withCounters({
    'quoin_disk_free_bytes{volume="data"}': freeMib * MIB,
    'quoin_disk_size_bytes{volume="data"}': sizeMib * MIB,
  });
const learner = memberWith(4, { isLearner: true });
const backing = metricsWith({ quoin_backup_lag_seconds: 1 });

const WELL: readonly (readonly [string, Facts])[] = [
  ['three members', factsOf([a, b, c])],
  ['data that takes half of its memory', withCounters(memoryUse(50))],
  ['a small disk that is half empty', withDisk(70, 140)],
  ['a large disk with a small share but much room', withDisk(20_000, 1_000_000)],
  ['five members', factsOf([1, 2, 3, 4, 5].map((id) => memberWith(id)))],
  ['a single member', factsOf([a])],
  [
    'a learner of another version that backs up the cluster',
    factsOf([a, b, c, { ...learner, metrics: backing, status: statusWith(4n, { version: '3.7.0' }) }]),
  ],
  [
    'a single member on localhost',
    factsOf([memberWith(1, { clientUrls: ['http://localhost:2379'], peerUrls: ['http://localhost:2380'] })]),
  ],
  [
    'a member that is reached by its address and advertises its name',
    factsOf([
      memberWith(1, {
        clientUrls: ['http://localhost:2379'],
        peerUrls: ['http://localhost:2380'],
        endpoints: ['127.0.0.1:2379', 'http://localhost:2379'].map((endpoint) =>
          endpointWith(endpoint, { status: a.status! }),
        ),
      }),
    ]),
  ],
  [
    'a member that tells nothing by HTTP',
    withC({ metrics: undefined, flags: undefined, clockAheadMs: undefined }),
  ],
  [
    'hashes behind different compactions',
    withC({ hash: { hash: 9, revision: 5000, compactRevision: 4500 } }),
  ],
  ['a certificate of a year, in its middle', withCertificate(-180, 185)],
  ['a certificate of a day, in its middle', withCertificate(-0.5, 0.5)],
  [
    'the same setting in other words',
    factsOf([
      memberWith(1, { flags: flags(['auto-compaction-retention', '1h']) }),
      memberWith(2, { flags: flags(['auto-compaction-retention', '60m']) }),
      memberWith(3, { flags: flags(['auto-compaction-retention', '60m0s']) }),
    ]),
  ],
  ['a burst of a few hundred entries', withC({ lag: 300 })],
  [
    'a public address, with users',
    withC({ clientUrls: ['http://203.0.113.7:2379'], endpoints: [] }, { isAuthEnabled: true }),
  ],
];

for (const [name, facts] of WELL) {
  test(`nothing is found: ${name}`, () => assert.deepEqual(diagnose(facts), []));
}

const TROUBLES: readonly (readonly [string, Facts, ...string[]])[] = [
  ['a stopped member', factsOf([a, b, silentMember(3)]), 'quorum-at-risk', 'member-closed'],
  ['a stopped member of five', factsOf([a, b, c, memberWith(4), silentMember(5)]), 'member-closed'],
  ['a member that hangs', factsOf([a, b, silentMember(3, 'silent')]), 'quorum-at-risk', 'member-silent'],
  [
    'a member that does not speak with us',
    factsOf([a, b, silentMember(3, 'refused')]),
    'quorum-at-risk',
    'member-refused',
  ],
  [
    'a lost majority',
    factsOf([a, silentMember(2), silentMember(3)]),
    'quorum-lost',
    'member-closed',
    'member-closed',
  ],
  [
    'no leader',
    factsOf([1, 2, 3].map((id) => memberWith(id, { status: statusWith(BigInt(id), { leader: 0n }) }))),
    'no-leader',
  ],
  ['a member cut off from the others', withStatus({ leader: 0n }), 'member-without-leader'],
  ['four voters', factsOf([a, b, c, memberWith(4)]), 'even-voters'],
  ['alarm NOSPACE', withStatus({ errors: ['memberID:3 alarm:NOSPACE '] }), 'alarm-nospace'],
  ['alarm CORRUPT', withStatus({ errors: ['memberID:3 alarm:CORRUPT '] }), 'alarm-corrupt'],
  ['an expired certificate', withCertificate(-400, -1), 'certificate-expired'],
  ['a certificate of a year that ends soon', withCertificate(-350, 15), 'certificate-ends-soon'],
  ['a certificate of a day that ends soon', withCertificate(-0.9, 0.1), 'certificate-ends-soon'],
  [
    'our own certificate has expired',
    factsOf([a, b, c], { ownCertificates: [{ source: 'me.pem', fromMs: 0, untilMs: NOW_MS - 1 }] }),
    'certificate-expired',
  ],
  [
    'an advertised URL where nobody answers',
    withC({
      clientUrls: ['http://c.wrong:2379'],
      endpoints: [
        endpointWith('c:2379', { status: c.status! }),
        endpointWith('http://c.wrong:2379', { state: 'closed', problem: 'ENOTFOUND' }),
      ],
    }),
    'advertised-url-wrong',
  ],
  [
    'names of a network of containers',
    factsOf([a, b, c].map((each) => inContainer(each))),
    'advertised-url-internal',
  ],
  ['one such name beside addresses that respond', factsOf([a, b, inContainer(c)]), 'advertised-url-wrong'],
  [
    'a name that the peers do not use either',
    factsOf([inContainer(a), inContainer(b), inContainer(c, 'other')]),
    'advertised-url-internal',
    'advertised-url-wrong',
  ],
  [
    'an advertised URL of another member',
    withC({ endpoints: [endpointWith('http://10.0.0.3:2379', { status: b.status! })] }),
    'advertised-url-wrong',
  ],
  [
    'a loopback address in a cluster of several hosts',
    withC({
      clientUrls: ['http://localhost:2379'],
      endpoints: [endpointWith('c:2379', { status: c.status! })],
    }),
    'advertised-url-loopback',
  ],
  ['a learner far behind', factsOf([a, b, c, { ...learner, lag: 50_000 }]), 'learner-lags'],
  ['a learner never promoted', factsOf([a, b, c, learner]), 'learner-not-promoted'],
  [
    'a learner never promoted in a cluster with a backup',
    factsOf([a, b, { ...c, metrics: backing }, { ...learner, metrics: backing }]),
    'learner-not-promoted',
  ],
  ['a follower far behind', withC({ lag: 50_000 }), 'member-lags'],
  [
    'a member never started',
    factsOf([a, b, c, { ...silentMember(4), name: '', clientUrls: [], endpoints: [], isLearner: true }]),
    'member-unstarted',
  ],
  [
    'two clusters in one list',
    factsOf([a, b, c], {
      endpoints: [
        ...a.endpoints,
        endpointWith('other:2379', {
          status: { ...statusWith(7n), header: { clusterId: 7n, memberId: 7n, revision: 1, raftTerm: 1 } },
        }),
      ],
    }),
    'several-clusters',
  ],
  [
    'an endpoint that is nobody',
    factsOf([a, b, c], { endpoints: [endpointWith('old:2379', { state: 'closed', problem: 'ENOTFOUND' })] }),
    'endpoint-unreachable',
  ],
  [
    'a cluster that asks who one is',
    factsOf([], { endpoints: [endpointWith('a:2379', { state: 'denied', problem: 'user name is empty' })] }),
    'login-needed',
  ],
  ['different versions', withStatus({ version: '3.6.1' }), 'versions-differ'],
  [
    'a downgrade under way',
    withStatus({ downgradeInfo: { enabled: true, targetVersion: '3.5.0' } }),
    'downgrade-under-way',
  ],
  ['clocks apart', withC({ clockAheadMs: -30_000 }), 'clocks-apart'],
  [
    'a database near its quota',
    withStatus({ dbSize: 1_900_000_000, dbSizeInUse: 1_800_000_000 }),
    'quota-nearly-used',
  ],
  [
    'a file that is mostly free',
    withStatus({ dbSize: 900_000_000, dbSizeInUse: 100_000_000 }),
    'database-fragmented',
  ],
  [
    'slow writes of the log',
    withCounters({ 'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.008"}': 9000 }),
    'disk-sync-slow',
  ],
  [
    'slow commits',
    withCounters({ 'etcd_disk_backend_commit_duration_seconds_bucket{le="0.016"}': 400 }),
    'disk-commit-slow',
  ],
  ['many leader changes', withCounters({ etcd_server_leader_changes_seen_total: 700 }), 'leader-changes'],
  ['a member that flaps', lostByOthers(3, 40), 'member-flaps'],
  ['different hashes', withC({ hash: { hash: 99, revision: 5000, compactRevision: 4000 } }), 'hashes-differ'],
  [
    'a public address in plain text, without users',
    withC({ clientUrls: ['http://203.0.113.7:2379'], endpoints: [] }),
    'open-to-everybody',
  ],
  ['different quotas', withCounters({ etcd_server_quota_backend_bytes: 2 ** 33 }), 'quotas-differ'],
  ['different time-outs', withC({ flags: flags(['election-timeout', '5000']) }), 'settings-differ'],
  [
    'a member with TLS beside others without it',
    withC({ clientUrls: ['https://10.0.0.3:2379'] }),
    'schemes-differ',
  ],
  [
    'heartbeats shorter than the way',
    withCounters({ 'etcd_network_peer_round_trip_time_seconds_bucket{To="1",le="0.0004"}': 0 }),
    'heartbeat-too-short',
  ],
  [
    'a disk that has become slow',
    withCounters({ quoin_disk_wal_fsync_recent_seconds: 0.6 }),
    'disk-sync-slow',
  ],
  ['a backup that has stopped', withCounters({ quoin_backup_lag_seconds: 900 }), 'backup-behind'],
  [
    'a backup task that fails',
    withCounters({ quoin_backup_lag_seconds: 1, quoin_backup_failing: 1 }),
    'backup-failing',
  ],
  [
    'a damaged archive',
    withCounters({ quoin_backup_lag_seconds: 1, quoin_backup_damaged: 1 }),
    'backup-damaged',
  ],
  ['one member with an audit log', withCounters({ quoin_audit_lines_total: 0 }), 'audit-log-partial'],
  [
    'an audit log that fails',
    withCounters({ quoin_audit_lines_total: 1, quoin_audit_failing: 1 }),
    'audit-log-partial',
    'audit-log-failing',
  ],
  [
    'a fork of the archive',
    withCounters({ quoin_backup_lag_seconds: 1, quoin_backup_forked: 1 }),
    'backup-forked',
  ],
  [
    'an archive that has vanished',
    withCounters({ quoin_backup_lag_seconds: 1, quoin_backup_timeline_lost: 1 }),
    'backup-lost',
  ],
  [
    'a verification that was skipped',
    withCounters({ quoin_backup_lag_seconds: 1, quoin_backup_verification_skipped: 1 }),
    'backup-unverified',
  ],
  [
    'a step of the clock',
    withCounters({ quoin_backup_lag_seconds: 1, quoin_backup_clock_suspect: 1 }),
    'backup-clock',
  ],
  [
    'one CA for clients and peers',
    withCounters({ quoin_certificate_authority_shared: 1 }),
    'client-can-join',
  ],
  [
    'a demand for certificates without TLS',
    withC({ flags: new Map([['peer-client-cert-auth', 'true']]) }),
    'cert-auth-without-tls',
  ],
  ['a filter that refuses mincore', withCounters({ quoin_page_cache_unknown: 1 }), 'page-cache-unknown'],
  ['a disk that hangs', withCounters({ quoin_disk_wal_fsync_pending_seconds: 9 }), 'disk-stalled'],
  ['a database that hangs', withCounters({ quoin_disk_backend_commit_pending_seconds: 9 }), 'disk-stalled'],
  ['a log that is far behind', withCounters({ quoin_disk_wal_lag_seconds: 9 }), 'disk-stalled'],
  [
    'an etcd member whose disk has become slow',
    withC({ earlierMetrics: syncs(10_000, 20), metrics: syncs(10_003, 21.8) }),
    'disk-sync-slow',
  ],
  ['an alarm for no member in particular', withStatus({ errors: ['alarm:NOSPACE '] }), 'alarm-nospace'],
  [
    'four voters, of which one is down',
    factsOf([a, b, c, silentMember(4)]),
    'quorum-at-risk',
    'member-closed',
  ],
  ['two voters and a learner', factsOf([a, b, learner]), 'learner-not-promoted'],
  ['a leak', withCounters({ ...memoryUse(5), ...sustained(220) }), 'memory-stays-high'],
  ['data near the limit of the memory', withCounters(memoryUse(80)), 'memory-nearly-used'],
  ['a disk that is nearly full', withDisk(900, 8000), 'disk-nearly-full'],
  [
    'an authority for peers that ends soon',
    withCounters({
      'quoin_certificate_start_timestamp_seconds{flag="peer-trusted-ca-file"}': NOW_MS / 1000 - 3e7,
      'quoin_certificate_expiry_timestamp_seconds{flag="peer-trusted-ca-file"}': NOW_MS / 1000 + 1e6,
    }),
    'certificate-ends-soon',
  ],
  ['few descriptors left', withCounters({ process_open_fds: 1000 }), 'descriptors-nearly-used'],
];

for (const [name, facts, ...codes] of TROUBLES) {
  test(`found: ${name}`, () => {
    const findings = diagnose(facts);
    assert.deepEqual(findings.map(({ code }) => code).sort(), [...codes].sort());
    for (const { problem, reason, remedy } of findings) {
      for (const text of [problem, reason, remedy]) {
        assert.ok(text.length > 10 && !/undefined|NaN|Infinity/.test(text), text);
      }
    }
  });
}

test('a filling disk is a warning first, and then an error', () => {
  const shown = (facts: Facts) =>
    diagnose(facts).map(({ severity, subjects, problem }) => `${severity} ${subjects}: ${problem}`);
  assert.deepEqual(shown(withDisk(900, 8000)), [
    'warning c: the disk of the data directory has only 944 MB of 8.4 GB free',
  ]);
  assert.deepEqual(shown(withDisk(1, 8000)), [
    'error c: the disk of the data directory has only 1.0 MB of 8.4 GB free',
  ]);
});

test('a member that others are connected with is not taken for dead', () => {
  const metrics = metricsWith({ 'etcd_network_active_peers{Local="1",Remote="3"}': 1 });
  const findings = diagnose(factsOf([memberWith(1, { metrics }), b, silentMember(3)]));
  assert.deepEqual(
    findings.map(({ code }) => code),
    ['advertised-url-wrong'],
  );
});

test('a learner without a hash is not reported as slow', () => {
  const gaps = gapsOf(factsOf([a, b, { ...c, hash: undefined }, { ...learner, hash: undefined }]), true);
  assert.deepEqual(
    gaps.filter((gap) => gap.includes('the data')),
    [
      `${c.name}: the data: no hash was returned in time`,
      `${learner.name}: the data: a learner does not report its hash`,
    ],
  );
});

test('NOSPACE for lack of memory is not called stale, and the advice gives the memory needed', () => {
  const status = statusWith(3n, { errors: ['memberID:3 alarm:NOSPACE '] });
  const findings = diagnose(withC({ status, metrics: metricsWith(memoryUse(101)) }));
  assert.deepEqual(
    findings.map(({ code, variant }) => `${code} ${variant}`),
    ['alarm-nospace memory'],
  );
  assert.match(findings[0]!.problem, /101% of what fits in 256 MiB/);
  assert.match(findings[0]!.remedy, /at least 320 MiB/);
  assert.match(findings[0]!.commands.join('; '), /^compaction .*; alarm disarm/);
});

test('after a compaction, a full etcd is defragmented even if it reports all pages as in use', () => {
  const status = statusWith(3n, { errors: ['memberID:3 alarm:NOSPACE '], dbSize: 2e9, dbSizeInUse: 2e9 });
  const compacted = { etcd_debugging_mvcc_compact_revision: 1e9 };
  const commandsFor = (metrics: Record<string, number>): string =>
    diagnose(withC({ status, metrics: metricsWith({ ...compacted, ...metrics }) }))[0]!.commands.join('; ');
  assert.match(commandsFor({}), /^defrag .*; alarm disarm/);
});

test('no compaction is advised if it is the watchers that take the memory', () => {
  const [finding] = diagnose(withCounters({ ...memoryUse(13), quoin_watcher_memory_bytes: 90 * 2 ** 20 }));
  assert.deepEqual([finding?.code, finding?.commands], ['memory-nearly-used', []]);
});

test('a larger heap is advised if it is the heap that watchers fill', () => {
  const heap = { quoin_heap_limit_bytes: 100 * MIB, quoin_heap_needed_bytes: 130 * MIB };
  const [finding] = diagnose(
    withCounters({ ...memoryUse(5), quoin_memory_needed_bytes: 256 * MIB, ...heap }),
  );
  assert.equal(finding?.code, 'memory-nearly-used');
  assert.match(finding.remedy, /--max-old-space-size=130 /);
});

test('a peak, cached pages and an unknown limit are not memory that stays high', () => {
  const resident = { process_resident_memory_bytes: 255 * MIB };
  const peak = { ...memoryUse(5), ...resident, quoin_anonymous_memory_bytes: 250 * MIB };
  for (const metrics of [resident, peak, { ...peak, ...sustained(215) }, sustained(250)])
    assert.deepEqual(diagnose(withCounters(metrics)), []);
});

test('no restart is advised if it is the data that keeps the memory high', () => {
  const remedyAt = (percent: number): string =>
    diagnose(withCounters({ ...memoryUse(percent), ...sustained(230) })).find(
      ({ code }) => code === 'memory-stays-high',
    )!.remedy;
  assert.match(remedyAt(5), /restart/);
  assert.doesNotMatch(remedyAt(90), /restart/);
});

test('a plain archive is a note and no finding, and a member that does not say gets neither', () => {
  const codesWith = (metrics: Record<string, number>): string[][] => {
    const facts = withCounters({ quoin_backup_lag_seconds: 1, ...metrics });
    return [diagnose(facts), notesOf(facts)].map((each) => each.map(({ code }) => code));
  };
  assert.deepEqual(codesWith({ quoin_backup_encrypted: 0 }), [[], ['backup-not-encrypted']]);
  assert.deepEqual(codesWith({ quoin_backup_encrypted: 1, quoin_certificate_authority_shared: 0 }), [[], []]);
  assert.deepEqual(codesWith({}), [[], []]);
});

test('a member that was not asked is not called down', () => {
  const skipped = { endpoints: [], status: undefined, metrics: undefined };
  assert.deepEqual(diagnose(withC({ ...skipped, seenByPeer: 'running' })), []);
  const codes = diagnose(withC(skipped)).map(({ code }) => code);
  assert.deepEqual(codes, ['quorum-at-risk', 'member-not-asked']);
});

test("a refusal is a warning for five minutes by the member's clock, and then a note for a day", () => {
  const severities = (reason: string, secondsAgo: number, clockAheadMs = 0): string[] => {
    const metrics = metricsWith({
      [`quoin_refusals_total{reason="${reason}"}`]: 614,
      [`quoin_refusal_last_timestamp_seconds{reason="${reason}"}`]:
        (NOW_MS + clockAheadMs) / 1000 - secondsAgo,
    });
    const facts = withC({ metrics, clockAheadMs });
    return [...diagnose(facts), ...notesOf(facts)]
      .filter(({ code }) => code === 'requests-refused')
      .map(({ severity }) => severity);
  };
  assert.deepEqual(severities('request-memory', 10), ['warning']);
  assert.deepEqual(severities('request-memory', 10, -DAY_MS), ['warning']);
  assert.deepEqual(severities('request-memory', 600), ['note']);
  assert.deepEqual(severities('request-memory', 90_000), []);
  assert.deepEqual(severities('rate-limit', 10), ['note']);
});
