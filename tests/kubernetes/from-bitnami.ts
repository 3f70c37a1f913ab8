/**
 * Upgrades a release of real etcd members to Quoin's chart, in place. Bitnami's image cannot be pulled here, so the old
 * release is a small chart with the names, labels, volumes and secrets of theirs.
 */
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import { writeFile } from '../../scripts/release/tools.js';
import { eventually } from '../harness/index.js';
import { CHART, helm, SLOWLY, secret, step } from './commands.js';
import { REAL_ETCD_IMAGE } from './images.js';
import { Release } from './release.js';
import { Writer } from './writer.js';

const NAME = 'old-etcd';
const PASSWORD = 'old-password';
const LABELS = {
  'app.kubernetes.io/name': 'etcd',
  'app.kubernetes.io/instance': 'old',
  'app.kubernetes.io/component': 'etcd',
};

const release = new Release(NAME);

function oldContainer(): object {
  const host = `$(MY_POD_NAME).${NAME}-headless.default.svc.cluster.local`;
  const variables = {
    ETCD_NAME: '$(MY_POD_NAME)',
    ETCD_DATA_DIR: '/bitnami/etcd/data',
    ETCD_AUTH_TOKEN: 'jwt,priv-key=/opt/bitnami/etcd/certs/token/jwt-token.pem,sign-method=RS256,ttl=10m',
    ETCD_ADVERTISE_CLIENT_URLS: `http://${host}:2379`,
    ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://${host}:2380`,
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
    ETCD_INITIAL_CLUSTER_TOKEN: 'etcd-cluster-k8s',
    ETCD_INITIAL_CLUSTER: [0, 1, 2]
      .map((number) => `${NAME}-${number}=http://${release.hostOf(number)}:2380`)
      .join(),
  };
  return {
    name: 'etcd',
    image: REAL_ETCD_IMAGE,
    env: [
      { name: 'MY_POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      ...Object.entries(variables).map(([name, value]) => ({ name, value })),
    ],
    ports: [
      { name: 'client', containerPort: 2379 },
      { name: 'peer', containerPort: 2380 },
    ],
    readinessProbe: { httpGet: { path: '/readyz', port: 'client' }, periodSeconds: 3, timeoutSeconds: 3 },
    securityContext: {
      ...{ runAsUser: 1001, runAsGroup: 1001, runAsNonRoot: true, allowPrivilegeEscalation: false },
      ...{ capabilities: { drop: ['ALL'] }, seccompProfile: { type: 'RuntimeDefault' } },
    },
    volumeMounts: [
      { name: 'data', mountPath: '/bitnami/etcd' },
      { name: 'etcd-jwt-token', mountPath: '/opt/bitnami/etcd/certs/token' },
    ],
  };
}

function writeOldChart(folder: string, tokenKey: string): void {
  const object = (kind: string, name: string, rest: object, apiVersion = 'v1'): string =>
    JSON.stringify({ apiVersion, kind, metadata: { name, labels: LABELS }, ...rest });
  const ports = [
    { name: 'client', port: 2379, targetPort: 'client' },
    { name: 'peer', port: 2380, targetPort: 'peer' },
  ];
  const pod = {
    securityContext: { fsGroup: 1001 },
    containers: [oldContainer()],
    volumes: [{ name: 'etcd-jwt-token', secret: { secretName: `${NAME}-jwt-token` } }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } };
  const spec = {
    ...{ replicas: 3, serviceName: `${NAME}-headless`, podManagementPolicy: 'Parallel' },
    selector: { matchLabels: LABELS },
    template: { metadata: { labels: LABELS }, spec: pod },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  };
  const headless = { clusterIP: 'None', publishNotReadyAddresses: true };
  const objects = [
    object('Secret', NAME, { data: { 'etcd-root-password': btoa(PASSWORD) } }),
    object('Secret', `${NAME}-jwt-token`, { data: { 'jwt-token.pem': btoa(tokenKey) } }),
    object('Service', NAME, { spec: { selector: LABELS, ports } }),
    object('Service', `${NAME}-headless`, { spec: { selector: LABELS, ports, ...headless } }),
    object('StatefulSet', NAME, { spec }, 'apps/v1'),
  ];
  writeFile(join(folder, 'Chart.yaml'), 'apiVersion: v2\nname: etcd\nversion: 12.0.0\n');
  writeFile(join(folder, 'templates/all.yaml'), objects.join('\n---\n'));
}

export async function fromBitnami(folder: string): Promise<void> {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const tokenKey = privateKey.export({ type: 'pkcs1', format: 'pem' }).toString();
  await step("install etcd with the layout of Bitnami's chart", async () => {
    writeOldChart(join(folder, 'old-chart'), tokenKey);
    await helm('install', 'old', join(folder, 'old-chart'));
    await eventually(() => release.use((client) => client.put('key', 'value')), SLOWLY);
    await release.use(async (client) => {
      await client.users.add('root', PASSWORD);
      await client.users.grant('root', 'root');
      await client.auth.enable();
    });
    release.options = { user: { name: 'root', password: PASSWORD } };
    await release.settle(3);
  });
  const writer = new Writer(release);
  await step("upgrade that release to Quoin's chart", async () => {
    const members = await release.memberIds();
    await assert.rejects(helm('upgrade', 'old', CHART, '--set=replicaCount=3'), /pass values-bitnami.yaml/);
    await helm('upgrade', 'old', CHART, `--values=${CHART}/values-bitnami.yaml`, '--set=replicaCount=3');
    await release.settle(3);
    await release.agree(3);
    assert.deepEqual(await release.memberIds(), members);
    assert.equal(await secret(NAME, 'etcd-root-password'), PASSWORD);
    assert.equal(await secret(`${NAME}-jwt-token`, 'jwt-token.pem'), tokenKey);
    return writer.check();
  });
  await writer.stop();
  await helm('uninstall', 'old');
}
