/** What the Helm chart renders. `npm run test:long -- kubernetes` runs it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parse } from 'yaml';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { REPOSITORY_ROOT } from '../../support/harness/index.ts';
import { BITNAMI, CHART, configOf, helm, type Objects, render, setOf } from './chart-support.ts';
import { skipWithout } from './release-files.ts';

const RULES = join(REPOSITORY_ROOT, 'deploy/monitoring/rules.yaml');

const MISTAKES: readonly (readonly [values: string, error: RegExp])[] = [
  ['replicaCount=2', /replicaCount.*1, 3, 5/],
  ['replicas=3', /'?replicas'? (is )?not allowed/],
  ['leaderPriorities={1,-1}', /leaderPriorities/],
  ['audit.reads={/a}', /audit.reads needs audit.log/],
  ['backup.retention=7d', /retention/],
  ['backup.url=/backups', /backup.url/],
  ['backup.url=s3://a,backup.existingClaim=b', /only one of backup.url/],
  ['restore.enabled=true', /needs restore.from/],
  [
    'restore.enabled=true,restore.from=s3://a,initialClusterState=existing',
    /initialClusterState=existing forbids/,
  ],
  ['restore.toRevision=4', /need restore.enabled=true/],
  ['auth.client.existingSecret=a', /need auth.client.secureTransport=true/],
  ['auth.peer.useAutoTLS=true', /enableAuthentication=false/],
  ['auth.peer.existingSecret=a,auth.peer.certManager.issuerRef.name=b', /only one of existingSecret/],
  ['metrics.prometheusRule.file=rules.yaml', /--set-file/],
  ['image.repository=bitnamilegacy/etcd', /needs Quoin's image/],
  ['auth.tls.enabled=true', /only parent charts read/],
  ['livenessProbe.periodSecond=3', /periodSecond/],
  ['startFromSnapshot.enabled=true', /needs startFromSnapshot.existingClaim/],
  ['recovery.hold={quoin-0}', /the pods are db-quoin-0, /],
  ['recovery.survivor=db-quoin-0', /recovery.index must be set together/],
  ['disasterRecovery.enabled=true', /continuous backup/],
  [`fullnameOverride=${'a'.repeat(53)}`, /at most 52 characters/],
];

describe('the chart', { skip: skipWithout('helm'), concurrency: 2 }, () => {
  test('tracing and profiles are off by default, and tracing needs an address', async () => {
    const plain = configOf(await render());
    assert.deepEqual([plain.tracing, plain.enablePprof], [undefined, false]);
    const { tracing, enablePprof } = configOf(
      await render(
        'tracing.enabled=true,tracing.address=otel:4317,tracing.samplingRate=1000000,pprof.enabled=true',
      ),
    );
    assert.deepEqual(
      [tracing, enablePprof],
      [
        { address: 'otel:4317', serviceName: 'etcd', instanceId: 'db-quoin-0', samplingRate: 1_000_000 },
        true,
      ],
    );
    await assert.rejects(render('tracing.enabled=true'), /needs tracing.address/);
  });

  test('each pod gets its leader priority, and one that is not listed gets 1', async () => {
    const objects = await render('leaderPriorities={2,0}');
    assert.deepEqual(
      [0, 1, 2].map((ordinal) => configOf(objects, ordinal).leaderPriority),
      [2, 0, 1],
    );
    assert.doesNotMatch(JSON.stringify(await render()), /LEADER_PRIORITY/);
  });

  test('passes lint, and has the version of the package', async () => {
    await helm(['lint', '--strict'], []);
    const { version, appVersion } = parse(readFileSync(join(CHART, 'Chart.yaml'), 'utf8'));
    assert.deepEqual([version, appVersion], [QUOIN_VERSION, QUOIN_VERSION]);
  });

  test('gives three protected members by default, whose pods do not change with their number', async () => {
    const [three, five] = await Promise.all([render(), render('replicaCount=5')]);
    const { rootPassword, peerTls, autopilot } = configOf(three);
    assert.ok(rootPassword !== undefined && peerTls.clientCertAuth && peerTls.skipClientSanVerification);
    assert.deepEqual(autopilot?.candidates.get('db-quoin-2'), [
      'https://db-quoin-2.db-quoin-headless.apps.svc.cluster.local:2380',
    ]);
    assert.equal(three['PodDisruptionBudget/db-quoin'].spec.maxUnavailable, 1);
    const rules: { ports: { port: number }[]; from?: object }[] =
      three['NetworkPolicy/db-quoin'].spec.ingress;
    assert.deepEqual(
      rules.filter(({ from }) => from === undefined).flatMap(({ ports }) => ports),
      [{ port: 2379 }, { port: 2381 }],
    );
    assert.deepEqual(
      [setOf(three).replicas, setOf(five).replicas, five['ConfigMap/db-quoin-cluster'].data.size],
      [3, 5, '5'],
    );
    assert.deepEqual(setOf(five).template, setOf(three).template);
  });

  test('has a hook with few rights, whose pod is no member', async () => {
    const jobOf = (objects: Objects) => Object.values(objects).find(({ kind }) => kind === 'Job');
    // An upgrade that reuses the values of chart 0.3 has none for the hook.
    const [three, one, none] = await Promise.all([
      render(),
      render('replicaCount=1,shrinkHook=null,initialClusterState=null'),
      render('shrinkHook.enabled=false'),
    ]);
    const { metadata, spec } = jobOf(one);
    assert.equal(metadata.annotations['helm.sh/hook'], 'pre-upgrade,pre-rollback');
    assert.notEqual(metadata.name, jobOf(three).metadata.name, 'kubectl cannot change a Job');
    assert.equal(jobOf(none), undefined);
    const { args, env, securityContext } = spec.template.spec.containers[0];
    assert.deepEqual(args, [readFileSync(join(CHART, 'files/shrink.mjs'), 'utf8')]);
    assert.doesNotMatch(args[0], /\$[($]/, 'Kubernetes would expand this');
    assert.equal(JSON.parse(env[0].value).size, 1);
    assert.deepEqual(securityContext, setOf(one).template.spec.containers[0].securityContext);
    const selector = Object.entries(setOf(one).selector.matchLabels);
    assert.ok(selector.some(([name, value]) => spec.template.metadata.labels[name] !== value));
    assert.deepEqual(
      one['Role/db-quoin-shrink'].rules.map(
        (rule: Record<string, string[]>) => `${rule['verbs']} ${rule['resourceNames']}`,
      ),
      ['get,patch db-quoin-cluster', 'get db-quoin'],
    );
  });

  test('lets members found a cluster unless the values say that it exists', async () => {
    const rendered = await Promise.all([render(), render('initialClusterState=existing')]);
    assert.deepEqual(
      rendered.map((objects) => configOf(objects).initialClusterState),
      ['new', 'existing'],
    );
  });

  test('takes certificates from secrets and from cert-manager', async () => {
    const objects = await render(
      'auth.client.secureTransport=true,auth.client.existingSecret=own,auth.client.certFilename=cert.pem',
      'auth.peer.certManager.issuerRef.name=internal,auth.rbac.existingSecret=password',
    );
    const { clientTls, peerTls } = configOf(objects);
    assert.deepEqual([clientTls.certFile, clientTls.trustedCaFile], ['/etc/quoin/client/cert.pem', '']);
    assert.deepEqual(peerTls.allowedNames, [objects['Certificate/db-quoin-peer-tls'].spec.commonName]);
    assert.deepEqual(
      Object.keys(objects).filter((name) => name.startsWith('Secret/')),
      [],
    );
  });

  test('passes on backup, restore, monitoring and extra variables', async () => {
    const objects = await render(
      'backup.url=s3://bucket/db,backup.keySecret=key,backup.credentialsSecret=aws,backup.retention=0',
      'restore.enabled=true,metrics.serviceMonitor.enabled=true,podAntiAffinityPreset=hard',
      'extraEnvVars[0].name=ETCD_LOG_LEVEL,extraEnvVars[0].value=debug,priorityClassName=high',
      '--set-json=restore.toRevision=12000000',
      `--set-file=metrics.prometheusRule.file=${RULES}`,
    );
    const { backup, restore, logLevel } = configOf(objects);
    assert.deepEqual(
      [backup?.url, backup?.retentionMs, restore?.url, logLevel],
      ['s3://bucket/db', 0, 's3://bucket/db', 'debug'],
    );
    assert.deepEqual(restore?.target, { kind: 'revision', revision: 12_000_000 });
    assert.equal(setOf(objects).template.spec.priorityClassName, 'high');
    assert.deepEqual(objects['PrometheusRule/db-quoin'].spec, parse(readFileSync(RULES, 'utf8')));
    assert.deepEqual(objects['ServiceMonitor/db-quoin'].spec.selector, setOf(objects).selector);
  });

  test("keeps the names and values of Bitnami's chart", async () => {
    const objects = await render(
      BITNAMI,
      'auth.rbac.create=false,auth.rbac.allowNoneAuthentication=true,auth.token.enabled=false',
      'persistence.storageClass=fast',
    );
    const { selector, serviceName, volumeClaimTemplates } = objects['StatefulSet/db-etcd'].spec;
    assert.deepEqual(Object.values(selector.matchLabels), ['etcd', 'db', 'etcd']);
    assert.equal(serviceName, 'db-etcd-headless');
    const spec = {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '8Gi' } },
      storageClassName: 'fast',
    };
    assert.deepEqual(volumeClaimTemplates, [{ metadata: { name: 'data' }, spec }]);
    const { rootPassword, autoCompaction } = configOf(objects);
    assert.deepEqual([rootPassword, autoCompaction], [undefined, undefined]);
  });

  for (const [values, error] of MISTAKES)
    test(`refuses ${values}`, () => assert.rejects(render(values), error));
});

test('the audit log gets its values', { skip: skipWithout('helm') }, async () => {
  assert.equal(configOf(await render()).audit, undefined);
  const { audit } = configOf(await render('--set=audit.log=stdout,audit.reads={/a/,/b/},audit.maxSize=7'));
  assert.deepEqual([audit?.destination, audit?.reads.length, audit?.bytesMax], ['stdout', 2, 7 * 2 ** 20]);
});
