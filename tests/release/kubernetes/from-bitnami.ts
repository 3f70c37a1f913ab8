/**
 * Upgrades a release of real etcd members to Quoin's chart, in place. Bitnami's image cannot be pulled here, so the old
 * release is a small chart with the names, labels, volumes and secrets of theirs. Their chart 12 is a release of its own
 * here, and their chart 8 is the dependency of a parent like Milvus's.
 */
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { writeFile } from '../../../scripts/release/tools.ts';
import { eventually } from '../../support/harness/index.ts';
import { CHART, helm, namespace, SLOWLY, secret, step } from './commands.ts';
import { REAL_ETCD_IMAGE } from './images.ts';
import { blocksOf } from './manual.ts';
import { Release } from './release.ts';
import { Writer } from './writer.ts';

const NAME = 'old-etcd';
const PASSWORD = 'old-password';
const LABELS_OF_8 = { 'app.kubernetes.io/name': 'etcd', 'app.kubernetes.io/instance': 'old' };
const LABELS_OF_12 = { ...LABELS_OF_8, 'app.kubernetes.io/component': 'etcd' };

/** The preStop hook of the charts up to 10 has this effect. */
const REMOVE_OWN_MEMBER = [
  `export ETCDCTL_USER=root:${PASSWORD}`,
  'id=$(etcdctl member list | busybox grep ", $MY_POD_NAME," | busybox cut -d, -f1)',
  'for try in 1 2 3 4 5 6 7 8; do etcdctl member remove "$id" && break; busybox sleep 2; done',
].join('\n');

function oldContainer(release: Release, isChart8: boolean): object {
  const host = `$(MY_POD_NAME).${NAME}-headless.${namespace()}.svc.cluster.local`;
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
    ...(isChart8 && {
      lifecycle: { preStop: { exec: { command: ['busybox', 'sh', '-c', REMOVE_OWN_MEMBER] } } },
    }),
    // Without a request, the other scenarios leave etcd so little CPU time that the hook's login times out.
    resources: { requests: { cpu: '100m' } },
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

function writeOldChart(folder: string, release: Release, isChart8: boolean, tokenKey: string): void {
  const labels = isChart8 ? LABELS_OF_8 : LABELS_OF_12;
  const object = (kind: string, name: string, rest: object, apiVersion = 'v1'): string =>
    JSON.stringify({ apiVersion, kind, metadata: { name, labels }, ...rest });
  const ports = [
    { name: 'client', port: 2379, targetPort: 'client' },
    { name: 'peer', port: 2380, targetPort: 'peer' },
  ];
  const pod = {
    securityContext: { fsGroup: 1001 },
    containers: [oldContainer(release, isChart8)],
    volumes: [{ name: 'etcd-jwt-token', secret: { secretName: `${NAME}-jwt-token` } }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } };
  const spec = {
    ...{ replicas: 3, serviceName: `${NAME}-headless`, podManagementPolicy: 'Parallel' },
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  };
  const headless = { clusterIP: 'None', publishNotReadyAddresses: true };
  const objects = [
    object('Secret', NAME, { data: { 'etcd-root-password': btoa(PASSWORD) } }),
    object('Secret', `${NAME}-jwt-token`, { data: { 'jwt-token.pem': btoa(tokenKey) } }),
    object('Service', NAME, { spec: { selector: labels, ports } }),
    object('Service', `${NAME}-headless`, { spec: { selector: labels, ports, ...headless } }),
    object('StatefulSet', NAME, { spec }, 'apps/v1'),
  ];
  writeFile(join(folder, 'Chart.yaml'), 'apiVersion: v2\nname: etcd\nversion: 1.0.0\n');
  writeFile(join(folder, 'templates/all.yaml'), objects.join('\n---\n'));
}

/** Returns the words for `helm upgrade`. The dependency and the values are those of the README. */
function writeParent(folder: string): string[] {
  const [dependencies, values] = blocksOf('Use it in APISIX or Milvus', 'yaml');
  const etcd = { enabled: true, replicaCount: 3, service: { port: 2379 } };
  const image = { repository: 'milvusdb/etcd', tag: '3.5.25-r1' };
  writeFile(
    join(folder, 'Chart.yaml'),
    `apiVersion: v2\nname: parent\nversion: 1.0.0\ndependencies:\n${dependencies}`,
  );
  writeFile(join(folder, 'values.yaml'), JSON.stringify({ etcd: { ...etcd, image } }));
  writeFile(join(folder, 'own.yaml'), values);
  cpSync(CHART, join(folder, 'charts/quoin'), { recursive: true });
  return [folder, `--values=${folder}/own.yaml`, '--set=etcd.image.registry=localhost'];
}

export async function fromBitnami(folder: string, isChart8: boolean): Promise<void> {
  const release = new Release(NAME);
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const tokenKey = privateKey.export({ type: 'pkcs1', format: 'pem' }).toString();
  await step("install etcd with the layout of Bitnami's chart", async () => {
    writeOldChart(join(folder, 'old-chart'), release, isChart8, tokenKey);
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
    const before = await release.memberIds();
    const words = isChart8
      ? writeParent(join(folder, 'parent'))
      : [CHART, `--values=${CHART}/values-bitnami.yaml`, '--set=replicaCount=3'];
    await assert.rejects(
      helm('upgrade', 'old', words[0]),
      isChart8 ? /Bitnami's default is false/ : /pass values-bitnami.yaml/,
    );
    await helm('upgrade', 'old', ...words);
    await release.settle(3);
    await release.agree(3);
    const kept = [...(await release.memberIds())].filter(([name, id]) => before.get(name) === id);
    // etcd refuses a removal while it does not reach another member, so a hook may fail.
    assert.equal(kept.length < 3, isChart8, `${kept.length} members have kept their IDs`);
    assert.equal(await secret(NAME, 'etcd-root-password'), PASSWORD);
    assert.equal(await secret(`${NAME}-jwt-token`, 'jwt-token.pem'), tokenKey);
    await helm('test', 'old');
    return writer.check();
  });
  await writer.stop();
}
