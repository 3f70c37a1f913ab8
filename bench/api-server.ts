/**
 * The CPU time and memory of real etcd and of Quoin below a real kube-apiserver, with TLS. Each round starts both anew,
 * each with its own API server. The requests alternate between the two, so both see the same machine.
 *
 * usage: npm run bench:api-server -- [--kube-apiserver PATH] [--etcd PATH] [--quoin PATH] [--rounds 3] [--seconds 60]
 *        [--json FILE] [--audit]
 *
 * With `--audit`, both sides are Quoin, and the second keeps an audit log that covers the reads of secrets.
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
} from '../tests/support/harness/index.js';
import { addFigures, type Figures, findPrograms, report, type Samples } from './paired-loads.js';
import { memoryOf, runningMs } from './process-usage.js';

const { values: flags } = parseArgs({
  options: {
    'kube-apiserver': { type: 'string' },
    etcd: { type: 'string' },
    quoin: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '60' },
    json: { type: 'string' },
    audit: { type: 'boolean' },
  },
});

const CREATES = 2000;
const OBJECT_BYTES = 1000;
const CREATES_PER_TURN = 100;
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

/** A store and its API server. */
interface Side {
  readonly store: MemberProcess;
  readonly port: number;
  /** The leases among the objects. */
  readonly leases: KubernetesObject[];
}

async function create(sides: readonly Side[]): Promise<void> {
  const data = { text: 'x'.repeat(OBJECT_BYTES) };
  for (let first = 0; first < CREATES; first += CREATES_PER_TURN) {
    for (const { port, leases } of sides) {
      for (let n = first; n < first + CREATES_PER_TURN; n++) {
        const metadata = { name: `object-${n}` };
        if (n >= NODES) await send(port, 'POST', CONFIG_MAPS, { metadata, data });
        else leases.push(JSON.parse(await send(port, 'POST', LEASES, { metadata })));
      }
    }
  }
}

async function renew({ port, leases }: Side, at: number): Promise<void> {
  const lease = { ...leases[at]!, spec: { renewTime: new Date().toISOString().replace('Z', '000Z') } };
  leases[at] = JSON.parse(await send(port, 'PUT', `${LEASES}/${lease.metadata.name}`, lease));
}

/** Renews the leases in turn, as kubelets do, and now and then lists the other objects. */
async function beat(sides: readonly Side[]): Promise<void> {
  for (let n = 0; n < Number(flags.seconds) * HEARTBEATS_PER_SECOND; n++) {
    for (const side of sides) {
      const list = n % HEARTBEATS_PER_LIST === 0 && send(side.port, 'GET', `${CONFIG_MAPS}?limit=500`);
      await Promise.all([renew(side, n % NODES), list, sleep(1000 / HEARTBEATS_PER_SECOND / sides.length)]);
    }
  }
}

async function startSide(label: 'etcd' | 'quoin', path: string, ...more: string[]): Promise<Side> {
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
      ...more,
    ],
  });
  return { store, port: await freePort(), leases: [] };
}

async function measureRound(sides: readonly Side[], apiServer: string): Promise<Figures[]> {
  const mark = (): number[] => sides.map(({ store }) => runningMs([store.pid]));
  const launched = mark();
  const servers = sides.map(({ port, store }) => startApiServer(apiServer, port, store));
  const exits = servers.map((server) => once(server, 'exit'));
  try {
    for (const { port } of sides) await eventually(() => send(port, 'GET', '/readyz'), READY_MS);
    const ready = mark();
    await create(sides);
    const created = mark();
    await beat(sides);
    return mark().map((endMs, side) => ({
      'CPU ms for its start': ready[side]! - launched[side]!,
      'CPU ms for the creates': created[side]! - ready[side]!,
      'CPU ms for the heartbeats': endMs - created[side]!,
      'CPU ms for creates and heartbeats': endMs - ready[side]!,
      'RSS afterwards, MiB': memoryOf([sides[side]!.store.pid]).residentBytes / 2 ** 20,
    }));
  } finally {
    for (const server of servers) server.kill('SIGKILL');
    await Promise.all([...exits, ...sides.map(({ store }) => store.kill9())]);
  }
}

const programs = findPrograms({ etcd: flags.etcd, quoin: flags.quoin });
const apiServer = flags['kube-apiserver'] ?? findInPath('kube-apiserver');
if (apiServer === undefined) {
  console.log('skipped: there is no kube-apiserver (give --kube-apiserver PATH)');
} else if (programs !== undefined) {
  const samples: Samples = new Map();
  for (let round = 0; round < Number(flags.rounds); round++) {
    const audit = [`--audit-log=${tempDir('audit')}/audit.log`, '--audit-reads=/registry/secrets/'];
    const sides = flags.audit
      ? [await startSide('quoin', programs.quoin), await startSide('quoin', programs.quoin, ...audit)]
      : [await startSide('etcd', programs.etcd), await startSide('quoin', programs.quoin)];
    for (const [side, figures] of (await measureRound(sides, apiServer)).entries())
      addFigures(samples, 'kube-apiserver', side, figures);
  }
  if (flags.audit) console.log('The column of etcd shows Quoin without the audit log.');
  report(samples, flags.json);
}
agent.destroy();
