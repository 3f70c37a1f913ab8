/** The script of the chart's hook, against stand-ins for the API server and the members. `npm run test:long -- kubernetes` has the real ones. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json, text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { REPOSITORY_ROOT, TestAuthority, tempDir } from '../../support/harness/index.ts';

const SCRIPT = join(REPOSITORY_ROOT, 'deploy/helm/quoin/files/shrink.mjs');
const OWNERS = [{ manager: 'helm' }];

/** Release 0.3 does not report `wanted`. */
interface Pod {
  readonly isReady: boolean;
  readonly members: number;
  readonly wanted?: number;
  readonly moreMetrics?: string;
}

interface Scene {
  /** Undefined if there is no StatefulSet. */
  readonly replicas: number | undefined;
  /** The StatefulSet has been deleted without its pods. */
  readonly isOrphaned?: boolean;
  readonly size: number;
  readonly timeoutMs?: number;
  /** `stated` is the size in the ConfigMap. Undefined for a pod that is down. */
  pod(number: number, stated: number, stop: () => void): Pod | undefined;
}

async function portOf(t: TestContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return (server.address() as AddressInfo).port;
}

function metricsOf({ members, wanted }: Pod): string {
  const peers = Array.from(
    { length: members - 1 },
    (_, id) => `etcd_network_active_peers{Remote="${id}"} 1\n`,
  );
  return peers.join('') + (wanted === undefined ? '' : `quoin_members_wanted ${wanted}\n`);
}

/** Returns the exit code, the output, and the sizes that the hook has stated. */
async function play(t: TestContext, { replicas, isOrphaned, size, timeoutMs = 60_000, pod }: Scene) {
  const authority = await TestAuthority.make('kubernetes');
  const { cert, key } = await authority.issue();
  const account = tempDir('account');
  copyFileSync(authority.ca, join(account, 'ca.crt'));
  writeFileSync(join(account, 'token'), 'token');
  const stated: number[] = [];
  let managedFields = OWNERS;
  const api = createSecureServer(
    { cert: readFileSync(cert), key: readFileSync(key) },
    async (request, response) => {
      if (request.method === 'PATCH') {
        const { data, metadata } = (await json(request)) as {
          data?: { size: string };
          metadata?: { managedFields: typeof OWNERS };
        };
        if (data !== undefined) stated.push(Number(data.size));
        managedFields = metadata?.managedFields ?? [{ manager: request.url!.split('fieldManager=')[1] }];
      }
      const isMissing = replicas === undefined || (isOrphaned && request.url!.includes('statefulsets'));
      response.statusCode = request.headers.authorization !== 'Bearer token' ? 401 : isMissing ? 404 : 200;
      response.end(
        JSON.stringify({ spec: { replicas }, metadata: { managedFields }, data: { size: String(replicas) } }),
      );
    },
  );
  const members = createServer((request, response) => {
    const [, number, path] = request.url!.split('/');
    const found = pod(Number(number), stated.at(-1) ?? replicas!, () => child.kill());
    if (found === undefined) return void request.destroy();
    response.statusCode = path === 'readyz' && !found.isReady ? 503 : 200;
    response.end(path === 'readyz' ? '' : metricsOf(found) + (found.moreMetrics ?? ''));
  });
  const memberUrl = `http://127.0.0.1:${await portOf(t, members)}/#`;
  const env = {
    SETTINGS: JSON.stringify({
      namespace: 'apps',
      name: 'db',
      size,
      timeoutMs,
      pauseMs: 10,
      memberUrl,
      account,
    }),
    KUBERNETES_SERVICE_HOST: '127.0.0.1',
    KUBERNETES_SERVICE_PORT: String(await portOf(t, api)),
  };
  const child = spawn(process.execPath, [SCRIPT], { env });
  const [[code], errors] = await Promise.all([once(child, 'exit'), text(child.stderr)]);
  assert.deepEqual(managedFields, OWNERS, 'Helm remains the owner of the size');
  return { outcome: [code, ...stated], errors };
}

test('the hook changes nothing if no pod goes, even in a cluster that is down', async (t) => {
  for (const replicas of [undefined, 1, 3])
    assert.deepEqual((await play(t, { replicas, size: 3, pod: () => undefined })).outcome, [0]);
});

test('the hook states the size, and waits until members of release 0.3 have left', async (t) => {
  let requests = 0;
  const pod = (number: number, stated: number): Pod | undefined => {
    if (stated === 3 || ++requests < 30) return { isReady: true, members: 3 };
    return number === 0 ? { isReady: true, members: 1 } : undefined;
  };
  assert.deepEqual((await play(t, { replicas: 3, size: 1, pod })).outcome, [0, 1]);
  assert.ok(requests >= 30);
});

test('the hook lets a failed scale-up be undone while a member is down', async (t) => {
  const pod = (number: number) => (number < 2 ? { isReady: true, members: 3 } : undefined);
  assert.deepEqual((await play(t, { replicas: 5, size: 3, pod })).outcome, [0, 3]);
});

const UNSAFE: Readonly<Record<string, Scene['pod']>> = {
  'a surplus member remains': (number) => (number < 3 ? { isReady: true, members: 4 } : undefined),
  'the pods that stay are no majority': (number) =>
    number === 0 ? { isReady: true, members: 3 } : undefined,
  'a surplus pod still wants to join': (number) => ({ isReady: number < 3, members: 3, wanted: 5 }),
};

for (const [name, pod] of Object.entries(UNSAFE)) {
  test(`the hook fails and puts the size back if ${name}`, async (t) => {
    const { outcome, errors } = await play(t, { replicas: 5, size: 3, timeoutMs: 0, pod });
    assert.deepEqual(outcome, [1, 3, 5]);
    assert.match(errors, /db-0 counts \d members.*No pod was stopped/s);
  });
}

test('the hook puts the size back when it is stopped', async (t) => {
  let isStopped = false;
  const pod: Scene['pod'] = (_number, stated, stop) => {
    if (stated === 1 && !isStopped) stop();
    isStopped ||= stated === 1;
    return { isReady: true, members: 3 };
  };
  assert.deepEqual((await play(t, { replicas: 3, size: 1, pod })).outcome, [1, 1, 3]);
});

test('the hook states no size in a cluster that is down', async (t) => {
  const { outcome, errors } = await play(t, {
    replicas: 3,
    size: 1,
    pod: () => ({ isReady: false, members: 1 }),
  });
  assert.deepEqual(outcome, [1]);
  assert.match(errors, /Repair it with replicaCount=3/);
});

test('the hook also protects pods whose StatefulSet has been deleted', async (t) => {
  const pod = (number: number, stated: number): Pod | undefined =>
    number < stated ? { isReady: true, members: stated } : undefined;
  assert.deepEqual((await play(t, { replicas: 3, isOrphaned: true, size: 1, pod })).outcome, [0, 1]);
});

test('the hook removes no pod that relays between two that stay', async (t) => {
  const withDetour =
    (to: number, via: number): Scene['pod'] =>
    (number, stated) => {
      const detour = number === 0 ? `quoin_network_peer_detour{To="a${to}",Via="a${via}"} 1\n` : '';
      const moreMetrics = `etcd_server_id{server_id="a${number}"} 1\n${detour}`;
      return number < stated ? { isReady: true, members: stated, moreMetrics } : undefined;
    };
  const { outcome, errors } = await play(t, { replicas: 5, size: 3, pod: withDetour(1, 4) });
  assert.deepEqual(outcome, [1]);
  assert.match(errors, /db-0 reaches db-1 only through db-4/);
  for (const pod of [withDetour(1, 2), withDetour(3, 4)])
    assert.deepEqual((await play(t, { replicas: 5, size: 3, pod })).outcome, [0, 3]);
});
