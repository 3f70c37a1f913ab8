/** Each blocker of the preflight, on a healthy cluster in which one thing is changed. `tests/etcd/aged` runs it against real etcd. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Facts, MemberFacts } from '../../../src/admin/doctor/facts.ts';
import { assess } from '../../../src/programs/ctl/preflight/assess.ts';
import type { StatusResponse } from '../../../src/rpc/wire/index.ts';
import { factsOf, memberWith, metricsWith, silentMember, statusWith } from './doctor/healthy.ts';

const blockersOf = (facts: Facts): string[] => [
  ...new Set(assess(facts, undefined).blockers.map(({ code }) => code)),
];

const withThird = (third: MemberFacts): Facts => factsOf([memberWith(1), memberWith(2), third]);

const running = (version: string, changes: Partial<MemberFacts> = {}): MemberFacts =>
  memberWith(3, { status: statusWith(3n, { version }), ...changes });

function withStatus(changes: Partial<StatusResponse>, isAuthEnabled = false): Facts {
  const members = [1, 2, 3].map((id) => memberWith(id, { status: statusWith(BigInt(id), changes) }));
  return factsOf(members, { isAuthEnabled });
}

test('nothing blocks a healthy cluster, also if Quoin is already part of it', () => {
  assert.deepEqual(blockersOf(withThird(memberWith(3))), []);
  assert.deepEqual(
    blockersOf(withThird(running('3.6.0', { metrics: metricsWith({ nodejs_version_info: 1 }) }))),
    [],
  );
});

test('releases that Quoin cannot match block', () => {
  assert.deepEqual(blockersOf(withStatus({ version: '3.5.10' })), []);
  assert.deepEqual(blockersOf(withThird(running('3.5.9'))), ['release-too-old']);
  assert.deepEqual(blockersOf(withThird(running('3.8.0'))), ['release-too-new']);
  assert.deepEqual(blockersOf(withThird(running('3.5.16'))), ['releases-differ']);
});

test('a missing member, a missing leader and a refused flag block', () => {
  assert.deepEqual(blockersOf(withThird(silentMember(3))), ['member-down']);
  assert.deepEqual(blockersOf(withStatus({ leader: 0n })), ['no-leader']);
  const flags = new Map([['discovery', 'http://discovery/token']]);
  assert.deepEqual(blockersOf(withThird(memberWith(3, { flags }))), ['flag-refused']);
});

test('a demand for certificates without TLS blocks, and is a warning if the listen URLs are unknown', () => {
  const verdictOf = (flags: Record<string, string>, changes: Partial<MemberFacts> = {}): string => {
    const third = memberWith(3, { flags: new Map(Object.entries(flags)), ...changes });
    const { blockers, warnings } = assess(withThird(third), undefined);
    const isIn = (remarks: typeof blockers) => remarks.some(({ code }) => code === 'cert-auth-without-tls');
    return isIn(blockers) ? 'blocks' : isIn(warnings) ? 'warns' : 'passes';
  };
  for (const [flag, urls] of [
    ['client-cert-auth', 'listen-client-urls'],
    ['peer-client-cert-auth', 'listen-peer-urls'],
  ] as const) {
    assert.equal(verdictOf({ [flag]: 'true', [urls]: 'http://a:1' }), 'blocks');
    assert.equal(verdictOf({ [flag]: 'false', [urls]: 'http://a:1' }), 'passes');
    assert.equal(verdictOf({ [flag]: '1', [urls]: 'http://a:1,https://a:2' }), 'passes');
    assert.equal(verdictOf({ [flag]: '1', [urls]: 'http://a:1', 'config-file': 'f' }), 'passes');
    assert.equal(verdictOf({ [flag]: '1' }), 'warns');
  }
  const plain = { 'client-cert-auth': 'true', 'listen-client-urls': 'http://a:1' };
  assert.equal(verdictOf({ ...plain, 'listen-metrics-urls': 'https://a:2' }), 'passes');
  const metrics = metricsWith({ 'quoin_setting_info{flag="client-cert-auth",value="true"}': 1 });
  assert.equal(verdictOf({}, { metrics }), 'warns');
  assert.equal(verdictOf({}, { metrics, clientUrls: ['https://a:1'] }), 'passes');
});

test('a side without TLS has a caveat while its demand for certificates cannot be seen', () => {
  const caveatOf = (changes: Partial<MemberFacts>): string | undefined => {
    const { warnings, blockers } = assess(factsOf([memberWith(1, changes)]), undefined);
    assert.deepEqual(blockers, []);
    return warnings.find(({ code }) => code === 'cert-auth-unknown')?.message;
  };
  const [clientUrls, peerUrls] = [['https://a:1'], ['https://a:2']];
  assert.match(caveatOf({})!, /ETCD_CLIENT_CERT_AUTH and ETCD_PEER_CLIENT_CERT_AUTH/);
  assert.ok(caveatOf({ clientUrls }) && caveatOf({ peerUrls }));
  assert.equal(caveatOf({ clientUrls, peerUrls }), undefined);
  assert.equal(caveatOf({ clientUrls, flags: new Map([['peer-client-cert-auth', 'false']]) }), undefined);
});

test('flags and gates without an effect are listed, and unknown ones block', () => {
  const flags = new Map([
    ['raft-read-timeout', '9s'],
    ['enable-v2', 'false'],
    ['name', 'true'],
    ['its-value', 'true'],
    ['experimental-stop-grpc-service-on-defrag', 'true'],
    ['feature-gates', 'SetMemberLocalAddr=true,LeaseCheckpoint=false'],
  ]);
  const metrics = metricsWith({ 'etcd_server_feature_enabled{name="PriorityRequest",stage="ALPHA"}': 1 });
  const { warnings, blockers } = assess(withThird(memberWith(3, { flags, metrics })), undefined);
  const ignored = warnings.flatMap(
    ({ message }) => /Quoin ignores (?:the feature gate )?(\S+)/.exec(message)?.[1] ?? [],
  );
  assert.deepEqual(ignored, [
    '--raft-read-timeout',
    '--enable-v2',
    'PriorityRequest=true',
    'StopGRPCServiceOnDefrag=true',
    'LeaseCheckpoint=false',
  ]);
  assert.deepEqual(blockers, []);
  for (const name of ['novel', 'feature-gates'])
    assert.deepEqual(blockersOf(withThird(memberWith(3, { flags: new Map([[name, 'Novel=true']]) }))), [
      'flag-refused',
    ]);
});

test('CORRUPT always blocks, and NOSPACE only on 3.5 with auth', () => {
  const errors = ['memberID:1 alarm:NOSPACE '];
  assert.deepEqual(blockersOf(withStatus({ errors: ['memberID:1 alarm:CORRUPT '] })), ['alarm-corrupt']);
  assert.deepEqual(blockersOf(withStatus({ errors })), []);
  assert.deepEqual(blockersOf(withStatus({ errors }, true)), ['alarm-with-auth']);
  assert.deepEqual(blockersOf(withStatus({ errors, version: '3.6.4' }, true)), []);
});

test('an endpoint that demands a login is not reported as unreachable', () => {
  const endpoints = silentMember(1).endpoints.map((each) => ({ ...each, state: 'denied' as const }));
  assert.deepEqual(blockersOf(factsOf([], { endpoints })), ['login-needed']);
});

test('the memory is estimated from the keys of etcd, or taken from a Quoin member', () => {
  const memoryWith = (metrics: Record<string, number>): string => {
    const facts = withThird(memberWith(3, { metrics: metricsWith(metrics) }));
    return assess(facts, undefined).needs.find(({ code }) => code === 'memory')!.message;
  };
  assert.match(memoryWith({ etcd_debugging_mvcc_keys_total: 10 }), /at least 256 MiB.*10 keys/);
  assert.match(memoryWith({ etcd_debugging_mvcc_keys_total: 1e6 }), /at least 576 MiB/);
  assert.match(memoryWith({ quoin_data_memory_bytes: 100 * 2 ** 20 }), /at least 320 MiB.*present data/);
  assert.match(memoryWith({}), /unknown/);
});
