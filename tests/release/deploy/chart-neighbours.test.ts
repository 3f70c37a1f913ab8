/** The chart beside parent charts, OpenShift, tools that render it repeatedly, and a team's own additions. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { writeFile } from '../../../scripts/release/tools.ts';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { tempDir } from '../../support/harness/index.ts';
import { CHART, configOf, type Objects, render, renderChart, setOf } from './chart-support.ts';
import { skipWithout } from './release-files.ts';

const json = (values: object): string[] =>
  Object.entries(values).map(([name, value]) => `--set-json=${name}=${JSON.stringify(value)}`);

const podOf = (objects: Objects) => setOf(objects).template.spec;

const ofKind = (objects: Objects, wanted: string) =>
  Object.values(objects).find(({ kind }) => kind === wanted);

/** A parent that keeps these values under `etcd`, and asks Bitnami's helper for the name of the password's secret. */
function parentWith(etcd: object): string {
  const folder = tempDir('parent');
  const dependencies = [{ name: 'quoin', alias: 'etcd', version: '*', condition: 'etcd.enabled' }];
  const data = { secret: '{{ include `common.names.fullname` .Subcharts.etcd }}' };
  const files = {
    'Chart.yaml': { apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies },
    'values.yaml': { etcd: { enabled: true, replicaCount: 3, ...etcd } },
    'templates/own.yaml': { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'parent' }, data },
  };
  for (const [path, content] of Object.entries(files)) writeFile(join(folder, path), JSON.stringify(content));
  cpSync(CHART, join(folder, 'charts/quoin'), { recursive: true });
  return folder;
}

describe('the chart as a dependency', { skip: skipWithout('helm'), concurrency: 2 }, () => {
  test("has the secret, port and image that a parent like APISIX's needs, and reports a typo", async () => {
    const parent = parentWith({
      ...{ prefix: '/gateway', timeout: 30, service: { port: 12379 } },
      image: { registry: 'docker.io', repository: 'bitnamilegacy/etcd', tag: 'latest' },
      auth: { rbac: { create: true }, tls: { enabled: false, verify: true, sni: '' } },
      containerSecurityContext: { enabled: false },
    });
    const objects = await renderChart(parent, []);
    assert.ok(objects[`Secret/${objects['ConfigMap/parent'].data.secret}`].data['etcd-root-password']);
    assert.equal(objects['Service/db-etcd'].spec.ports[0].port, 12379);
    assert.equal(podOf(objects).containers[0].image, `localhost/quoin:${QUOIN_VERSION}`);
    assert.equal(setOf(objects).selector.matchLabels['app.kubernetes.io/component'], 'etcd');
    await assert.rejects(renderChart(parent, ['etcd.auth.tls.enable=true']), /enable\b/);
  });

  test("keeps the selector of Bitnami's chart 8 for a parent like Milvus's", async () => {
    const parent = parentWith({
      ...{ name: 'etcd', pdb: { create: false }, service: { port: 2379, peerPort: 2380 } },
      image: { registry: 'registry.example.com', repository: 'milvusdb/etcd', tag: '3.5.25-r1' },
      auth: { rbac: { enabled: false, create: false }, token: { enabled: false } },
      persistence: { storageClass: null, accessMode: 'ReadWriteOnce', size: '10Gi' },
      readinessProbe: { enabled: true, periodSeconds: 20 },
    });
    const objects = await renderChart(parent, []);
    const selector = { 'app.kubernetes.io/name': 'etcd', 'app.kubernetes.io/instance': 'db' };
    assert.deepEqual(setOf(objects).selector.matchLabels, selector);
    assert.deepEqual(objects['Service/db-etcd-headless'].spec.selector, selector);
    for (const { metadata } of [ofKind(objects, 'Job').spec.template, ofKind(objects, 'Pod')])
      assert.notEqual(metadata.labels['app.kubernetes.io/name'], 'etcd', 'it would count as a member');
    const { image, readinessProbe } = podOf(objects).containers[0];
    assert.equal(image, `registry.example.com/quoin:${QUOIN_VERSION}`);
    assert.deepEqual([readinessProbe.periodSeconds, readinessProbe.httpGet.path], [20, '/readyz?direct']);
    assert.equal(configOf(objects).rootPassword, undefined);
  });
});

describe('the chart in its surroundings', { skip: skipWithout('helm'), concurrency: 2 }, () => {
  test('leaves the user and the groups to OpenShift', async () => {
    const text = JSON.stringify(await render('--api-versions=security.openshift.io/v1'));
    assert.doesNotMatch(text, /"(runAsUser|runAsGroup|fsGroup)"/);
    assert.match(text, /"runAsNonRoot":true/);
  });

  test('protects what it generates for clients against a second rendering', async () => {
    const immutable = async (values: string): Promise<string[]> =>
      Object.entries(await render(values)).flatMap(([name, object]) => (object.immutable ? [name] : []));
    assert.deepEqual((await immutable('auth.client.secureTransport=true')).sort(), [
      'Secret/db-quoin',
      'Secret/db-quoin-client-ca',
      'Secret/db-quoin-client-tls',
    ]);
    assert.deepEqual(await immutable('auth.rbac.rootPassword=given'), []);
  });

  test("lets the user's ConfigMap replace its variables", async () => {
    const objects = await render('extraEnvVarsCM=own,auth.peer.existingSecret=peers');
    const { env, envFrom } = podOf(objects).containers[0];
    assert.deepEqual(envFrom, [
      { configMapRef: { name: 'db-quoin-variables' } },
      { configMapRef: { name: 'own' } },
    ]);
    const { data } = objects['ConfigMap/db-quoin-variables'];
    assert.equal(data.ETCD_AUTO_COMPACTION_RETENTION, '24h');
    assert.equal(data.ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION, undefined, "the authority is not the chart's");
    assert.doesNotMatch(JSON.stringify(data), /POD_NAME/, 'Kubernetes would not expand it');
    assert.doesNotMatch(JSON.stringify(env), /COMPACTION/, 'env would win');
  });

  test('restarts no pod for the values under recovery, and needs none of the newer values', async () => {
    const recovery = { hold: ['db-quoin-1'], survivor: 'db-quoin-0', index: 12e6, resetRootPasswordAt: 4 };
    const newer = ['recovery', 'minReadySeconds', 'updateStrategy', 'startFromSnapshot', 'livenessProbe'];
    const [recovering, old] = await Promise.all([
      render(...json({ recovery })),
      render(...[...newer, 'service.headless', 'podManagementPolicy'].map((name) => `${name}=null`)),
    ]);
    assert.deepEqual(setOf(recovering), setOf(old));
    const { data } = recovering['ConfigMap/db-quoin-recovery'];
    const { hold, survivor, index } = JSON.parse(data['settings.json']);
    assert.deepEqual(
      { hold, survivor, index, resetRootPasswordAt: Number(data['reset-root-password-at']) },
      recovery,
    );
  });

  test("takes a team's additions", async () => {
    const container = { name: 'own', image: '{{ .Release.Name }}' };
    const relabeling = { action: 'labeldrop', regex: 'pod' };
    const objects = await render(
      ...json({
        ...{ sidecars: [container], initContainers: [container], commonAnnotations: { team: 'a' } },
        extraDeploy: [
          {
            apiVersion: 'v1',
            kind: 'ConfigMap',
            metadata: { name: '{{ .Release.Name }}-own', annotations: { team: 'a' } },
          },
        ],
        ...{ updateStrategy: { type: 'OnDelete' }, startupProbe: { enabled: false } },
        customLivenessProbe: { tcpSocket: { port: 'peer' } },
        persistentVolumeClaimRetentionPolicy: { enabled: true, whenScaled: 'Delete' },
        service: {
          type: 'LoadBalancer',
          loadBalancerSourceRanges: ['10.0.0.0/8'],
          ipFamilyPolicy: 'PreferDualStack',
        },
        'metrics.serviceMonitor': {
          enabled: true,
          relabelings: [relabeling],
          metricRelabelings: [relabeling],
        },
      }),
    );
    const { containers, initContainers } = podOf(objects);
    assert.deepEqual(
      [containers[1].image, initContainers[0].image, initContainers[1].name],
      ['db', 'db', 'recovery'],
    );
    assert.deepEqual(
      [containers[0].startupProbe, containers[0].livenessProbe],
      [undefined, { tcpSocket: { port: 'peer' } }],
    );
    const { updateStrategy, persistentVolumeClaimRetentionPolicy } = setOf(objects);
    assert.deepEqual(
      [updateStrategy, persistentVolumeClaimRetentionPolicy],
      [{ type: 'OnDelete' }, { whenScaled: 'Delete' }],
    );
    assert.ok(objects['ConfigMap/db-own']);
    for (const [name, { metadata }] of Object.entries(objects))
      assert.equal(metadata.annotations.team, 'a', name);
    assert.deepEqual(objects['Service/db-quoin'].spec.loadBalancerSourceRanges, ['10.0.0.0/8']);
    assert.equal(objects['Service/db-quoin-headless'].spec.ipFamilyPolicy, 'PreferDualStack');
    const [{ relabelings, metricRelabelings }] = objects['ServiceMonitor/db-quoin'].spec.endpoints;
    assert.deepEqual([relabelings.slice(2), metricRelabelings], [[relabeling], [relabeling]]);
  });
});
