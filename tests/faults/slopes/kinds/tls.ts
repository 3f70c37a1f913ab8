/** TLS in a member, in the proxies and in the client. */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { utimesSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls, TLSSocket } from 'node:tls';
import { type ProxyKind, ProxyProcess } from '../../../features/proxy/proxy-process.ts';
import { eventually, freePort, TcpRelay, WAIT_TIMEOUT_MS } from '../../../support/harness/index.ts';
import { type Chain, contextOf, makeChain, visit } from '../chains.ts';
import { type Kind, repeat, type Workload } from '../kind.ts';
import { probeEnv } from '../reading.ts';
import type { Setup, Site } from '../site.ts';

const setup: Setup = { size: 1, tls: ['clients', 'peers'] };
const inTime = () => ({ signal: AbortSignal.timeout(WAIT_TIMEOUT_MS) });

/** Alternates between the client port and the peer port. */
const portOf = ({ member }: Site, n: number): number => (n % 2 === 0 ? member.clientPort : member.peerPort);

function visits(site: Site, chain: Chain | undefined, isServed: boolean): Workload {
  const context = contextOf(chain);
  return { event: async (n) => assert.equal(await visit(portOf(site, n), context), isServed) };
}

function resets(site: Site): Workload {
  const secureContext = contextOf(site.chain);
  return {
    async event(n) {
      const socket = connect(portOf(site, n), '127.0.0.1').setNoDelay();
      const secured = connectTls({ socket, secureContext, rejectUnauthorized: false }).on('error', () => {});
      secured.write('GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n');
      await once(secured, 'data', inTime());
      socket.resetAndDestroy();
    },
  };
}

/** A client without a certificate, one without TLS, and one that leaves at once. */
function failures(site: Site): Workload {
  const uncertified = visits(site, undefined, false);
  return {
    event(n) {
      if (n % 3 === 0) return uncertified.event(n);
      const socket = connect(portOf(site, n), '127.0.0.1').resume();
      return once(socket.end(n % 3 === 1 ? 'GET / HTTP/1.0\r\n\r\n' : ''), 'close', inTime());
    },
  };
}

function reloads({ member, chain }: Site): Workload {
  const context = contextOf(chain);
  return {
    async event(n) {
      const logged = member.log.length;
      utimesSync(chain.cert, n, n);
      assert.ok(await visit(member.clientPort, context));
      await eventually(() => member.log.includes('reloaded TLS files', logged));
    },
  };
}

/** The member keeps dialling a learner that hangs up after the handshake. Every other chain is not trusted. */
async function dials(site: Site): Promise<Workload> {
  const contexts = [contextOf(site.chain), contextOf(await makeChain('foreign'))];
  let [wanted, made] = [0, 0];
  const server = createServer({ noDelay: true }, (raw) => {
    if (made >= wanted) return void raw.destroy();
    const socket = new TLSSocket(raw, { isServer: true, secureContext: contexts[made++ % 2] });
    socket.on('error', () => {}).on('data', () => socket.destroy());
  });
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  site.defer(() => server.close());
  const { cluster } = site.client.rpc;
  const learner = async () => (await cluster.memberList()).members.find(({ isLearner }) => isLearner);
  await eventually(
    async () =>
      (await learner()) ?? cluster.memberAdd({ peerUrls: [`https://127.0.0.1:${port}`], isLearner: true }),
  );
  return {
    event() {
      const number = ++wanted;
      return eventually(() => made >= number, { pollMs: 20 });
    },
  };
}

function clientDials(site: Site, ca: string, outcome: RegExp): Workload {
  const words = [site.checkout, site.member.endpoint, ca, site.chain.cert, site.chain.key];
  const child = fork(new URL('../dialling-client.ts', import.meta.url), words, {
    env: { ...process.env, ...probeEnv() },
  });
  site.defer(() => child.kill('SIGKILL'));
  return {
    subjects: [{ name: 'client', pid: child.pid! }],
    async event() {
      child.send('dial');
      assert.match((await once(child, 'message', inTime()))[0], outcome);
    },
  };
}

async function launchProxy(site: Site, kind: ProxyKind, port = site.member.clientPort) {
  const { ca, cert, key } = site.chain;
  const tls = [
    ...[`--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`, '--advertise-client-url='],
    ...[`--trusted-ca-file=${ca}`, `--cert-file=${cert}`, `--key-file=${key}`],
  ];
  const flags =
    kind === 'gateway'
      ? [`--endpoints=127.0.0.1:${port}`]
      : [`--endpoints=https://127.0.0.1:${port}`, ...tls];
  const proxy = await ProxyProcess.launch(kind, flags, {
    path: join(site.checkout, 'bin/quoin'),
    env: probeEnv(),
  });
  site.defer(() => proxy.stop('SIGKILL'));
  return { proxy, subjects: [{ name: kind, pid: proxy.pid }] };
}

async function proxyVisits(site: Site, kind: ProxyKind, chain: Chain): Promise<Workload> {
  const { proxy, subjects } = await launchProxy(site, kind);
  const context = contextOf(chain);
  return {
    subjects,
    event: async () => assert.equal(await visit(proxy.port, context, '/health'), chain === site.chain),
  };
}

async function proxyDials(site: Site): Promise<Workload> {
  const relay = await TcpRelay.open(site.member.clientPort);
  site.defer(() => relay.close());
  const { proxy, subjects } = await launchProxy(site, 'grpc-proxy', relay.port);
  const client = site.connect(proxy.endpoint);
  site.defer(() => client.close());
  return {
    subjects,
    event() {
      relay.cut();
      return client.get('key');
    },
  };
}

/** The range takes several slices, but its response is too short to cause a drain event. */
async function sparseRanges({ client }: Site): Promise<Workload> {
  await repeat((n) => client.put(`sparse/${n}`, 'v'), 3000, 100);
  const range = { key: Buffer.from('sparse/'), rangeEnd: Buffer.from('sparse0'), sortTarget: 2, limit: 1 };
  return { event: async () => assert.equal((await client.rpc.kv.range(range)).kvs.length, 1) };
}

/** Puts, gets and events on one connection. The sizes take different paths through the output buffers. */
async function proxyCalls(site: Site): Promise<Workload> {
  const { proxy, subjects } = await launchProxy(site, 'grpc-proxy');
  const client = site.connect(proxy.endpoint);
  site.defer(() => client.close());
  const watch = client.rpc.watch();
  site.defer(() => watch.cancel());
  watch.send({ createRequest: { key: Buffer.from('sized') } });
  assert.ok((await watch.next()).value!.created);
  return {
    subjects,
    async event(n) {
      const value = 'v'.repeat([50, 5000, 20_000, 70_000][n % 4]!);
      await client.put('sized', value);
      assert.equal((await client.get('sized'))?.value, value);
      assert.ok((await watch.next()).value!.events.length > 0);
    },
    settle: () => site.compact(),
  };
}

const many = { setup, events: 100, parallel: 4 };

export const TLS_KINDS: readonly Kind[] = [
  { name: 'tls-reloads', setup, events: 20, prepare: reloads },
  { name: 'tls-accepted', ...many, shortEvents: 50, prepare: (site) => visits(site, site.chain, true) },
  {
    name: 'tls-refused',
    ...many,
    shortEvents: 50,
    prepare: async (site) => visits(site, await makeChain('foreign'), false),
  },
  { name: 'tls-ranges', setup, events: 100, prepare: sparseRanges },
  { name: 'tls-reset', ...many, prepare: resets },
  { name: 'tls-failed', ...many, prepare: failures },
  {
    name: 'client-dialled',
    setup,
    events: 60,
    shortEvents: 30,
    prepare: (site) => clientDials(site, site.chain.ca, /^served$/),
  },
  {
    name: 'client-refused',
    setup,
    events: 30,
    prepare: async (site) => clientDials(site, (await makeChain('foreign')).ca, /certificate/),
  },
  { name: 'proxy-accepted', ...many, prepare: (site) => proxyVisits(site, 'grpc-proxy', site.chain) },
  {
    name: 'proxy-refused',
    ...many,
    prepare: async (site) => proxyVisits(site, 'grpc-proxy', await makeChain('foreign')),
  },
  { name: 'proxy-dialled', setup, events: 20, prepare: proxyDials },
  { name: 'proxy-calls', setup, events: 400, prepare: proxyCalls },
  { name: 'gateway-connections', ...many, prepare: (site) => proxyVisits(site, 'gateway', site.chain) },
  // The last one, because its learner stays.
  { name: 'tls-dialled', setup, events: 30, shortEvents: 30, parallel: 4, prepare: dials },
];
