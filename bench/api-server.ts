/**
 * The CPU time and memory of real etcd and of Quoin below a real kube-apiserver, with TLS. Each round starts both anew.
 *
 * usage: npm run bench:api-server -- [--kube-apiserver PATH] [--etcd PATH] [--quoin PATH] [--rounds 3] [--seconds 20] [--json FILE]
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Agent, request } from 'node:https';
import { parseArgs } from 'node:util';
import {
  eventually,
  findInPath,
  freePort,
  MemberProcess,
  sleep,
  TestAuthority,
  tempDir,
  tlsOptions,
} from '../tests/harness/index.js';
import { addFigures, type Figures, findPrograms, report, type Samples } from './paired-loads.js';
import { memoryOf, runningMs } from './process-usage.js';

const { values: flags } = parseArgs({
  options: {
    'kube-apiserver': { type: 'string' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '20' },
    json: { type: 'string' },
  },
});

const CREATES = 2000;
const CREATORS = 4;
const OBJECT_BYTES = 1000;
const NODES = 100;
const HEARTBEATS_PER_SECOND = 10;
const HEARTBEATS_PER_LIST = 20;
const READY_MS = 120_000;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';

const authority = await TestAuthority.make('kubernetes');
const access = { ca: authority.ca, ...(await authority.issue({ subject: 'O=system:masters, CN=admin' })) };
const agent = new Agent({ keepAlive: true, ...tlsOptions(access) });

interface KubernetesObject {
  readonly metadata: { readonly name: string };
  readonly [field: string]: unknown;
}

/** Resolves with the body of a successful response. */
function send(port: number, method: string, path: string, body?: KubernetesObject): Promise<string> {
  return new Promise((resolve, reject) => {
    const headers = { 'content-type': 'application/json' };
    const sent = request({ host: '127.0.0.1', port, method, path, agent, headers }, async (response) => {
      const text = Buffer.concat(await response.toArray()).toString();
      if (response.statusCode! < 300) resolve(text);
      else reject(new Error(`${method} ${path}: ${response.statusCode} ${text}`));
    });
    sent.on('error', reject).end(body && JSON.stringify(body));
  });
}

function startApiServer(program: string, port: number, store: MemberProcess): ChildProcess {
  const options = {
    'bind-address': '127.0.0.1',
    'advertise-address': '192.0.2.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'cert-dir': tempDir('api-server'),
    'client-ca-file': access.ca,
    'etcd-servers': store.clientUrl,
    'etcd-cafile': access.ca,
    'etcd-certfile': access.cert,
    'etcd-keyfile': access.key,
    'service-account-issuer': 'https://kubernetes.default.svc',
    'service-account-key-file': access.cert,
    'service-account-signing-key-file': access.key,
    'service-cluster-ip-range': '10.96.0.0/16',
    'tls-cert-file': access.cert,
    'tls-private-key-file': access.key,
  };
  const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  return spawn(program, words, { stdio: 'ignore' });
}

/** Creates the objects, and returns the leases among them. */
async function create(port: number): Promise<KubernetesObject[]> {
  const leases: KubernetesObject[] = [];
  const data = { text: 'x'.repeat(OBJECT_BYTES) };
  let next = 0;
  const creator = async (): Promise<void> => {
    for (let n = next++; n < CREATES; n = next++) {
      const metadata = { name: `object-${n}` };
      if (n >= NODES) await send(port, 'POST', CONFIG_MAPS, { metadata, data });
      else leases.push(JSON.parse(await send(port, 'POST', LEASES, { metadata })));
    }
  };
  await Promise.all(Array.from({ length: CREATORS }, creator));
  return leases;
}

/** Renews the leases in turn, as kubelets do, and now and then lists the other objects. */
async function beat(port: number, leases: KubernetesObject[]): Promise<void> {
  const renew = async (at: number): Promise<void> => {
    const lease = { ...leases[at]!, spec: { renewTime: new Date().toISOString().replace('Z', '000Z') } };
    leases[at] = JSON.parse(await send(port, 'PUT', `${LEASES}/${lease.metadata.name}`, lease));
  };
  for (let n = 0; n < Number(flags.seconds) * HEARTBEATS_PER_SECOND; n++) {
    const list = n % HEARTBEATS_PER_LIST === 0 && send(port, 'GET', `${CONFIG_MAPS}?limit=500`);
    await Promise.all([renew(n % NODES), list, sleep(1000 / HEARTBEATS_PER_SECOND)]);
  }
}

async function measureOne(label: 'etcd' | 'quoin', path: string, apiServer: string): Promise<Figures> {
  const store = await MemberProcess.launch(label, {
    path,
    tls: { clients: access },
    flags: [
      `--cert-file=${access.cert}`,
      `--key-file=${access.key}`,
      `--trusted-ca-file=${access.ca}`,
      '--client-cert-auth',
      // As kubeadm sets it.
      '--watch-progress-notify-interval=5s',
    ],
  });
  const port = await freePort();
  const marks = [runningMs([store.pid])];
  const server = startApiServer(apiServer, port, store);
  const exited = once(server, 'exit');
  try {
    await eventually(() => send(port, 'GET', '/readyz'), READY_MS);
    marks.push(runningMs([store.pid]));
    const leases = await create(port);
    marks.push(runningMs([store.pid]));
    await beat(port, leases);
    marks.push(runningMs([store.pid]));
    return {
      'CPU ms for its start': marks[1]! - marks[0]!,
      'CPU ms for the creates': marks[2]! - marks[1]!,
      'CPU ms for the heartbeats': marks[3]! - marks[2]!,
      'CPU ms for creates and heartbeats': marks[3]! - marks[1]!,
      'RSS afterwards, MiB': memoryOf([store.pid]).residentBytes / 2 ** 20,
    };
  } finally {
    server.kill('SIGKILL');
    await Promise.all([exited, store.kill9()]);
  }
}

const programs = findPrograms({ etcd: flags.etcd, quoin: flags.quoin });
const apiServer = flags['kube-apiserver'] ?? findInPath('kube-apiserver');
if (apiServer === undefined) {
  console.log('skipped: there is no kube-apiserver (give --kube-apiserver PATH)');
} else if (programs !== undefined) {
  const samples: Samples = new Map();
  for (let round = 0; round < Number(flags.rounds); round++) {
    for (const [side, label] of (['etcd', 'quoin'] as const).entries())
      addFigures(samples, 'kube-apiserver', side, await measureOne(label, programs[label], apiServer));
  }
  report(samples, flags.json);
}
agent.destroy();
