/** An importer loses no call and no lock, directly and through our proxy. Behind HAProxy a call may be refused. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ProxyProcess } from '../../features/proxy/proxy-process.ts';
import { eventually, freePort, httpGet, TestAuthority, tempDir } from '../../support/harness/index.ts';
import { makeMemoryGroup } from '../../support/harness/memory-group.ts';
import type { Result } from './comparison.ts';
import { CALLS, IMPORTERS } from './importers.ts';
import { LimitedCluster, type Setting } from './limited-cluster.ts';

type Route = (
  member: string,
  mebibytes: number,
) => Promise<{ readonly endpoint: string; close(): Promise<unknown> }>;

const throughOwnProxy: Route = async (member, mebibytes) => {
  const { path, launcher } = makeMemoryGroup(`quoin-limits-${process.pid}-proxy`, mebibytes);
  const flags = [
    `--endpoints=https://${member}`,
    '--insecure-skip-tls-verify',
    '--auto-tls',
    `--data-dir=${tempDir('proxy')}`,
  ];
  const proxy = await ProxyProcess.launch('grpc-proxy', flags, { launcher });
  return {
    endpoint: proxy.endpoint,
    close: () => proxy.stop('SIGKILL').then(() => eventually(() => rmdirSync(path))),
  };
};

const throughHaproxy: Route = async (member) => {
  const [folder, endpoint] = [tempDir('haproxy'), `127.0.0.1:${await freePort()}`];
  const { cert, key } = await (await TestAuthority.make('haproxy')).issue();
  writeFileSync(join(folder, 'both.pem'), `${readFileSync(cert)}\n${readFileSync(key)}`);
  const lines = [
    ...[
      'global',
      'maxconn 400',
      'listen quoin',
      'mode http',
      'timeout connect 5s',
      'timeout client 1h',
      'timeout server 1h',
    ],
    `bind ${endpoint} ssl crt both.pem alpn h2,http/1.1`,
    `server member ${member} ssl verify none alpn h2`,
  ];
  writeFileSync(join(folder, 'haproxy.cfg'), `${lines.join('\n')}\n`);
  const child = spawn('haproxy', ['-db', '-f', 'haproxy.cfg'], { cwd: folder, stdio: 'ignore' });
  await once(child, 'spawn');
  await eventually(() => httpGet(`https://${endpoint}/version`, 3000, {}));
  return { endpoint, close: async () => child.kill('SIGKILL') };
};

/** Node.js closes a connection on which 5,000 calls wait for HAProxy's limit of streams. */
const NODE_CALLS_MAX = 3000;

const ROUTES: Readonly<Record<string, Route>> = {
  direct: async (endpoint) => ({ endpoint, close: async () => {} }),
  proxy: throughOwnProxy,
  haproxy: throughHaproxy,
};

export const IMPORTS = Object.entries(ROUTES).flatMap(([way, route]) =>
  Object.entries(IMPORTERS).map(([client, importer]) => ({
    name: `import-${client}-${way}`,
    route,
    importer,
  })),
);

/** The trials share a cluster, and reach it through a follower. */
export async function* importEach(setting: Setting, kinds: RegExp): AsyncGenerator<Result> {
  const chosen = IMPORTS.filter(({ name }) => kinds.test(name));
  if (chosen.length === 0) return;
  yield* await LimitedCluster.with({ ...setting, isSecure: true }, async (cluster) => {
    const results: Result[] = [];
    for (const { name, route, importer } of chosen) {
      const [follower = cluster.processes.members[0]!] = await cluster.processes.followers();
      const { endpoint, close } = await route(follower.endpoint, setting.mebibytes);
      let details = `${CALLS} calls`;
      const quoin = await cluster.observe(async () => {
        const { failures, hasLock } = await importer(
          endpoint,
          route === throughHaproxy ? NODE_CALLS_MAX : undefined,
        );
        details += `, of which ${failures.length} failed`;
        if (!hasLock) throw new Error('the lock was lost');
        if (failures.length > 0 && route !== throughHaproxy)
          throw new Error([...new Set(failures)].join('; '));
      });
      await close();
      results.push({ kind: name, details, quoin, etcd: [], hasFailed: quoin.problem !== undefined });
    }
    return results;
  });
}
