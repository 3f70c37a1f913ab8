/** CoreDNS and Traefik: programs that serve what the keys say. */
import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { eventually, freePort, httpGet } from '../../support/harness/index.ts';
import type { Consumer } from './consumer.ts';
import { fromConda, tool } from './install.ts';
import { killAsLeaders } from './leaders.ts';
import type { Stage } from './stage.ts';

const LEASE_TTL_SECONDS = 600;
const QUERY_TIMEOUT_MS = 2000;

/** A running program, which serves a number under each name. */
interface Reader {
  /** The key and the value that make it serve this number. */
  entry(name: string, number: number): [string, string];
  /** Asks the program. Undefined if it replies that there is no such name. */
  served(name: string): Promise<number | undefined>;
}

async function play(stage: Stage, reader: Reader): Promise<void> {
  const expectServed = (name: string, number: number | undefined) =>
    eventually(async () => assert.equal(await reader.served(name), number));
  let changes = 0;
  const change = async (name: string, lease = 0n): Promise<void> => {
    const [key, value] = reader.entry(name, ++changes);
    await eventually(() =>
      stage.client.rpc.kv.put({ key: Buffer.from(key), value: Buffer.from(value), lease }),
    );
    await expectServed(name, changes);
  };
  const { id } = await stage.client.rpc.lease.grant({ ttl: LEASE_TTL_SECONDS });
  await change('leased', id);
  await change('plain');

  await killAsLeaders(stage, stage.cluster.members, () => change('plain'));
  await stage.compact();
  await change('plain');
  // Each compaction adds a revision, so after two the revision at which a watch would resume is gone.
  await stage.compact();
  await stage.compact();
  await killAsLeaders(stage, stage.cluster.members, async () => {});
  await change('plain');

  await expectServed('leased', 1);
  await stage.client.rpc.lease.revoke({ id });
  await expectServed('leased', undefined);
  await change('plain');
}

async function startCoreDns(stage: Stage, program: string): Promise<Reader> {
  const port = await freePort();
  const corefile = join(stage.folder, 'Corefile');
  const plugins = ['bind 127.0.0.1', 'errors', `etcd {\nendpoint ${stage.urls.join(' ')}\n}`];
  writeFileSync(corefile, `quoin.test:${port} {\n${plugins.join('\n')}\n}\n`);
  await stage.spawn('coredns', [program, '-conf', corefile]).waitFor(/CoreDNS-/);
  const resolver = new Resolver({ timeout: QUERY_TIMEOUT_MS, tries: 1 });
  resolver.setServers([`127.0.0.1:${port}`]);
  return {
    entry: (name, number) => [`/skydns/test/quoin/${name}`, JSON.stringify({ text: String(number) })],
    served: (name) =>
      resolver.resolveTxt(`${name}.quoin.test`).then(
        (records) => Number(records.join()),
        (error: NodeJS.ErrnoException) => (error.code === 'ENOTFOUND' ? undefined : Promise.reject(error)),
      ),
  };
}

async function startTraefik(stage: Stage, program: string): Promise<Reader> {
  const backend = createServer((request, response) => response.end(request.url)).listen(0, '127.0.0.1');
  stage.after(() => backend.close());
  await once(backend, 'listening');
  const backendUrl = `http://127.0.0.1:${(backend.address() as AddressInfo).port}`;
  await stage.client.put('traefik/http/services/echo/loadBalancer/servers/0/url', backendUrl);
  // A router whose middleware is missing is disabled, so that its path is not found.
  for (const name of ['plain', 'leased']) {
    const router = { rule: `Path(\`/${name}\`)`, service: 'echo', 'middlewares/0': name };
    for (const [key, value] of Object.entries(router))
      await stage.client.put(`traefik/http/routers/${name}/${key}`, value);
  }
  const address = `127.0.0.1:${await freePort()}`;
  stage.spawn('traefik', [
    program,
    '--global.checkNewVersion=false',
    '--global.sendAnonymousUsage=false',
    `--entryPoints.web.address=${address}`,
    `--providers.etcd.endpoints=${stage.cluster.endpoints}`,
    '--providers.providersThrottleDuration=100ms',
  ]);
  return {
    entry: (name, number) => [`traefik/http/middlewares/${name}/replacePath/path`, `/${number}`],
    async served(name) {
      const { status, body } = await httpGet(`http://${address}/${name}`, QUERY_TIMEOUT_MS);
      return status === 404 ? undefined : Number(body.slice(1));
    },
  };
}

function consumer(
  name: string,
  pinned: string,
  versionArgument: string,
  start: typeof startCoreDns,
): Consumer {
  return {
    name,
    control: '3.7',
    async install(isLatest) {
      const program = join(await fromConda(name, isLatest ? undefined : pinned), name);
      const title = 'a changed key is served after killed leaders, a compaction and a lost lease';
      return {
        version: /\d+\.\d+\.\d+/.exec(await tool(program, [versionArgument]))![0],
        scenarios: [{ title, play: async (stage) => play(stage, await start(stage, program)) }],
      };
    },
  };
}

export const COREDNS = consumer('coredns', '1.8.4', '-version', startCoreDns);
export const TRAEFIK = consumer('traefik', '3.7.1', 'version', startTraefik);
