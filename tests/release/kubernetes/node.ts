/** The one node. Its store is kubeadm's static pod, and the rest of the control plane runs as plain processes. */
import { spawn } from 'node:child_process';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { eventually } from '../../support/harness/index.ts';
import { ADMIN_CONFIG, apply, kubectl, run, SLOWLY } from './commands.ts';
import { loadImages, PAUSE_IMAGE, REAL_ETCD_TAG } from './images.ts';
import { BRIDGE, NODE_ADDRESS, NODE_NAME, POD_RANGE, SERVICE_RANGE, type Setup } from './sandbox.ts';

const PKI = '/etc/kubernetes/pki';
const VOLUMES = 48;

export const volumeFolder = (name: string): string => `/var/lib/volumes/${name}`;

/** JSON is also YAML. Returns the path. */
function write(path: string, content: string | object): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  return path;
}

/** The process ends with the namespace. */
function start(program: string, flags: Readonly<Record<string, string | number | boolean>>): void {
  const log = openSync(`/var/log/${program}.log`, 'a');
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  spawn(program, words, { stdio: ['ignore', log, log] });
}

async function startContainerd(): Promise<void> {
  const ipam = {
    type: 'host-local',
    subnet: POD_RANGE,
    gateway: NODE_ADDRESS,
    routes: [{ dst: SERVICE_RANGE }],
  };
  const plugins = [{ type: 'bridge', bridge: BRIDGE, isGateway: true, ipam }];
  write('/etc/cni/quoin/bridge.conflist', { cniVersion: '0.4.0', name: 'pods', plugins });
  const lines = [
    'version = 2',
    // This plug-in would create /opt/containerd.
    'disabled_plugins = ["io.containerd.internal.v1.opt"]',
    '[plugins."io.containerd.grpc.v1.cri"]',
    `sandbox_image = "${PAUSE_IMAGE}"`,
    'restrict_oom_score_adj = true',
    'disable_apparmor = true',
    'cni = { bin_dir = "/usr/lib/cni", conf_dir = "/etc/cni/quoin" }',
  ];
  start('containerd', { config: write('/etc/containerd/config.toml', lines.join('\n')) });
  await eventually(() => run('ctr', ['version']), SLOWLY);
}

async function runKubeadm(): Promise<void> {
  const apiVersion = 'kubeadm.k8s.io/v1beta4';
  const documents = [
    {
      ...{ apiVersion, kind: 'InitConfiguration' },
      localAPIEndpoint: { advertiseAddress: NODE_ADDRESS },
      nodeRegistration: { name: NODE_NAME, criSocket: 'unix:///run/containerd/containerd.sock' },
    },
    {
      ...{ apiVersion, kind: 'ClusterConfiguration', encryptionAlgorithm: 'ECDSA-P256' },
      kubernetesVersion: /v[\d.]+/.exec(await run('kubeadm', ['version', '-o', 'short']))![0],
      networking: { serviceSubnet: SERVICE_RANGE },
      etcd: { local: { imageRepository: 'localhost', imageTag: REAL_ETCD_TAG } },
    },
  ];
  const config = write('/etc/kubeadm.yaml', documents.map((each) => JSON.stringify(each)).join('\n---\n'));
  for (const phase of ['certs all', 'kubeconfig all', 'etcd local']) {
    await run('kubeadm', ['init', 'phase', ...phase.split(' '), `--config=${config}`]);
  }
}

function startKubelet(): void {
  const config = write('/etc/kubelet.yaml', {
    ...{ apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' },
    // With this the kubelet fails rather than change a sysctl.
    protectKernelDefaults: true,
    cgroupDriver: 'cgroupfs',
    failSwapOn: false,
    oomScoreAdj: 0,
    makeIPTablesUtilChains: false,
    volumePluginDir: '/var/lib/volume-plugins',
    staticPodPath: '/etc/kubernetes/manifests',
    resolvConf: '',
    clusterDNS: [NODE_ADDRESS],
    clusterDomain: 'cluster.local',
    authentication: { x509: { clientCAFile: `${PKI}/ca.crt` }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    // A full disk must neither evict pods nor remove images, which could not be pulled again.
    evictionHard: { 'memory.available': '1Mi' },
    imageGCHighThresholdPercent: 100,
    // These shorten the waits for a changed manifest, ConfigMap or Secret.
    fileCheckFrequency: '3s',
    syncFrequency: '15s',
  });
  start('kubelet', { config, kubeconfig: '/etc/kubernetes/kubelet.conf', 'node-ip': NODE_ADDRESS });
}

function startApiServer(): void {
  start('kube-apiserver', {
    'advertise-address': NODE_ADDRESS,
    'authorization-mode': 'Node,RBAC',
    'client-ca-file': `${PKI}/ca.crt`,
    'etcd-servers': 'https://127.0.0.1:2379',
    'etcd-cafile': `${PKI}/etcd/ca.crt`,
    'etcd-certfile': `${PKI}/apiserver-etcd-client.crt`,
    'etcd-keyfile': `${PKI}/apiserver-etcd-client.key`,
    'kubelet-client-certificate': `${PKI}/apiserver-kubelet-client.crt`,
    'kubelet-client-key': `${PKI}/apiserver-kubelet-client.key`,
    'service-account-issuer': 'https://kubernetes.default.svc.cluster.local',
    'service-account-key-file': `${PKI}/sa.pub`,
    'service-account-signing-key-file': `${PKI}/sa.key`,
    'service-cluster-ip-range': SERVICE_RANGE,
    'tls-cert-file': `${PKI}/apiserver.crt`,
    'tls-private-key-file': `${PKI}/apiserver.key`,
  });
}

function startControllers(): void {
  const common = { kubeconfig: ADMIN_CONFIG, 'leader-elect': false, 'secure-port': 0 };
  start('kube-scheduler', common);
  start('kube-controller-manager', {
    ...common,
    'root-ca-file': `${PKI}/ca.crt`,
    'flex-volume-plugin-dir': '/var/lib/volume-plugins',
    'node-monitor-grace-period': '10m',
  });
  const proxy = write('/etc/kube-proxy.yaml', {
    ...{ apiVersion: 'kubeproxy.config.k8s.io/v1alpha1', kind: 'KubeProxyConfiguration' },
    clientConnection: { kubeconfig: ADMIN_CONFIG },
    mode: 'nftables',
    oomScoreAdj: 0,
    // Other values would change the machine's connection tracking.
    conntrack: { maxPerCore: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' },
  });
  start('kube-proxy', { config: proxy });
  // This is kubeadm's configuration with its cache, but without an upstream server and without reverse records.
  const zone = `kubernetes cluster.local {\nkubeconfig ${ADMIN_CONFIG}\npods insecure\nttl 30\n}`;
  start('coredns', { conf: write('/etc/Corefile', `.:53 {\nbind ${NODE_ADDRESS}\n${zone}\ncache 30\n}\n`) });
}

/** Each volume is used once, so a new claim always gets an empty one. */
export function addVolumes(storageClassName: string, count: number): Promise<void> {
  const here = { key: 'kubernetes.io/hostname', operator: 'In', values: [NODE_NAME] };
  const volumes = Array.from({ length: count }, (_, number) => {
    const name = `${storageClassName}-${number}`;
    mkdirSync(volumeFolder(name), { recursive: true });
    const spec = {
      storageClassName,
      capacity: { storage: '8Gi' },
      accessModes: ['ReadWriteOnce', 'ReadWriteMany'],
      local: { path: volumeFolder(name) },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [here] }] } },
    };
    return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec };
  });
  const annotations = { 'storageclass.kubernetes.io/is-default-class': String(storageClassName === 'local') };
  const metadata = { name: storageClassName, annotations };
  const provisioner = 'kubernetes.io/no-provisioner';
  return apply({ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata, provisioner }, ...volumes);
}

/** The store is a real etcd at first. */
export async function startNode(setup: Setup): Promise<string> {
  await Promise.all([startContainerd().then(() => loadImages(setup)), runKubeadm()]);
  startKubelet();
  await eventually(async () => {
    if (!(await fetch('http://127.0.0.1:2381/health')).ok) throw new Error('etcd is not healthy');
  }, SLOWLY);
  startApiServer();
  await eventually(() => kubectl('get', '--raw=/readyz'), SLOWLY);
  startControllers();
  await addVolumes('local', VOLUMES);
  await eventually(() => kubectl('wait', '--for=condition=Ready', `node/${NODE_NAME}`), SLOWLY);
  await eventually(() => kubectl('get', 'serviceaccount/default'), SLOWLY);
  return run('kubelet', ['--version']);
}
