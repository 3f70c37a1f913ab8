/** The Go client and Python's grpcio behind HAProxy and nginx, through network outages. The variants mostly wait, so they run side by side. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually, REPOSITORY_ROOT, sleep } from '../../../support/harness/index.ts';
import type { Consumer } from '../consumer.ts';
import { buildGoTest } from '../go-test.ts';
import { tool } from '../install.ts';
import { beginOutage } from '../own-network.ts';
import { fromPypi } from '../python.ts';
import type { Stage } from '../stage.ts';
import { PROXIES, PROXY_PORT, startProxies } from './proxies.ts';

const GRPCIO_VERSION = '1.86.1';
const DRIVER = join(REPOSITORY_ROOT, 'tests/etcd/consumers/intermediaries/grpcio-driver.py');

/** The member's first TCP probe comes after 30 s of silence, and must fall into the short outage too. */
const QUIET_MS = 24_000;
/** TCP may wait two minutes before it retransmits. */
const RECOVERY_MS_MAX = 150_000;

const ROUTES = PROXIES.flatMap((proxy) =>
  (['front', 'back'] as const).flatMap((side) => [20, 90].map((seconds) => ({ proxy, side, seconds }))),
).map((each, i) => ({
  ...each,
  name: `${each.proxy}-${each.side}-${each.seconds}s`,
  front: `127.1.0.${i + 1}`,
  back: `127.2.0.${i + 1}`,
}));

/** A client asks for each phase as a Go test asks for a fault, and prints `passed ENDPOINT` for each route. */
async function play(stage: Stage, commands: Record<string, readonly string[]>): Promise<void> {
  startProxies(stage, ROUTES);
  const env = { ENDPOINTS: ROUTES.map(({ front }) => `${front}:${PROXY_PORT}`).join() };
  const clients = Object.entries(commands).map(([name, command]) => stage.spawn(name, command, { env }));
  for (const client of clients) await client.waitFor(/^request: outage$/m);
  await sleep(QUIET_MS);
  const outages = await Promise.all(ROUTES.map((route) => beginOutage(route[route.side], route.seconds)));
  for (const client of clients) client.send('done');
  await Promise.all(outages.map(({ ended }) => ended));
  await stage.client.put('watched', 'the-change');
  for (const client of clients) client.send('done');
  const failed = (): string[] =>
    clients.flatMap(({ name, output }) =>
      ROUTES.filter(({ front }) => !output.includes(`passed ${front}:`)).map(
        (route) => `${name} through ${route.name}`,
      ),
    );
  await eventually(() => clients.every(({ isRunning }) => !isRunning), {
    timeoutMs: RECOVERY_MS_MAX,
    pollMs: 200,
    details: () => `still waiting: ${failed().join(', ')}`,
  });
  assert.deepEqual(failed(), []);
}

export const INTERMEDIARIES: Consumer = {
  name: 'intermediaries',
  control: '3.7',
  needsOwnNetwork: true,
  async install() {
    const haproxy = /\d[\d.]+/.exec(await tool('haproxy', ['-v']));
    const nginx = /\d[\d.]+/.exec(await tool('sh', ['-c', 'nginx -v 2>&1']));
    const go = await buildGoTest('go-client/test', ['go.etcd.io/etcd/client/v3'], false);
    const python = await fromPypi('grpcio', `grpcio==${GRPCIO_VERSION}`, false);
    const commands = {
      go: [go.program, '-test.v', '-test.run=^TestOutage$'],
      grpcio: [python, '-u', DRIVER],
    };
    return {
      version: `HAProxy ${haproxy}, nginx ${nginx}, Go client ${go.version}, grpcio ${GRPCIO_VERSION}`,
      scenarios: [
        {
          title:
            'watches, renewals, locks and large puts outlast outages of 20 and 90 s on each side of a proxy',
          play: (stage) => play(stage, commands),
        },
      ],
    };
  },
};
