/** A real kube-apiserver on a cluster of `init` and `join`, as docs/guides/kubernetes.md describes it. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ApiServer } from '../../etcd/consumers/kube-apiserver/api-server.ts';
import { findInPath, skipUnless, sleep, tempDir } from '../../support/harness/index.ts';
import { rotateAll, SetupHost } from '../setup/hosts.ts';

const program = findInPath('kube-apiserver');
const skip = skipUnless(program !== undefined, 'kube-apiserver is not in the PATH');
const PATH = '/api/v1/namespaces/default/configmaps';

/** Starts an API server with the printed flags, and keeps it busy. The result stops both, and rejects if a request has failed. */
async function serve(t: TestContext, printed: string): Promise<() => Promise<void>> {
  let child: ChildProcess | undefined;
  const stage = {
    folder: tempDir('api-server'),
    spawn: (_name: string, [command, ...words]: string[]) =>
      (child = spawn(command!, words, { stdio: 'ignore' })),
    after: (end: () => void) => t.after(end),
  };
  t.after(() => child?.kill('SIGKILL'));
  const server = await ApiServer.start(stage, program!, printed.match(/--etcd-\S+/g)!);
  let [count, isStopped] = [0, false];
  const work = async (): Promise<void> => {
    for (; !isStopped; count += 4, await sleep(20)) {
      const { metadata } = await server.call('POST', PATH, { metadata: { generateName: 'load-' } });
      await server.call('PUT', `${PATH}/${metadata.name}`, { metadata, data: { a: 'b' } });
      await server.call('GET', `${PATH}/${metadata.name}`);
      await server.call('DELETE', `${PATH}/${metadata.name}`);
    }
  };
  const working = Promise.all([work(), work(), work()]);
  working.catch(() => {});
  return async () => {
    isStopped = true;
    await working;
    child!.kill('SIGKILL');
    t.diagnostic(`${count} requests`);
  };
}

test('kube-apiserver has no failed request through restarts, a new host and a rotation', {
  skip,
}, async (t) => {
  const hosts = await SetupHost.prepare(t, 'abcd');
  const [a, b, c, d] = hosts as [SetupHost, SetupHost, SetupHost, SetupHost];
  const folder = tempDir('kubernetes');
  await a.init();
  await Promise.all([b.join(a), c.join(a)]);
  await c.voters('abc');
  const stopFirst = await serve(
    t,
    await a.ctl('user', 'add', 'kubernetes', '--admin', '--cert', `${folder}/1/`),
  );
  for (const host of [a, b, c]) {
    await host.kill('SIGTERM');
    await host.start().voters('abc');
    await sleep(3000);
  }
  await a.kill('SIGTERM');
  await b.ctl('member', 'remove', 'a');
  await d.join(b);
  await d.voters('bcd');

  writeFileSync(join(folder, 'new.quoin'), await b.ctl('cluster-file', '--new-secret'));
  await rotateAll([b, c, d], 'trust', `--cluster-file=${folder}/new.quoin`);
  const printed = await c.ctl('cert', 'issue', 'kubernetes', `${folder}/2/`);
  await stopFirst();
  const stopSecond = await serve(t, printed);
  await rotateAll([b, c, d], 'present', '--yes');
  assert.match(await rotateAll([b, c, d], 'drop'), /The rotation is finished/);
  await sleep(3000);
  await stopSecond();
});
