/** A cluster whose member list is the only list. */
import assert from 'node:assert/strict';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readClusterFile, rootPasswordOf } from '../../../src/host/cluster-file/index.ts';
import { eventually, findEtcdProgram, runCommand, skipUnless, sleep } from '../../support/harness/index.ts';
import { SetupHost } from './hosts.ts';

const etcdctl = findEtcdProgram('etcdctl');

/** Puts keys with etcd's Go client, through each host in turn. The returned function stops that, and resolves with the acknowledged keys. */
function keepWriting(hosts: readonly SetupHost[]): () => Promise<string[]> {
  const { folder, file } = hosts[0]!;
  const login = [`--cacert=${folder}/etc/ca.crt`, `--user=root:${rootPasswordOf(readClusterFile(file))}`];
  const acknowledged: string[] = [];
  let isStopped = false;
  const writing = (async () => {
    for (let number = 0; !isStopped; number++, await sleep(100)) {
      const running = hosts.filter(
        ({ process }) => process?.exitCode === null && process.signalCode === null,
      );
      const endpoint = `--endpoints=https://${running[number % running.length]!.address}`;
      const { code } = await runCommand(etcdctl!, [
        endpoint,
        ...login,
        '--dial-timeout=1s',
        '--command-timeout=1s',
        'put',
        `key/${number}`,
        'v',
      ]);
      if (code === 0) acknowledged.push(`key/${number}`);
    }
  })();
  return async () => {
    isStopped = true;
    await writing;
    return acknowledged;
  };
}

const skip = skipUnless(etcdctl !== undefined, 'etcdctl is not installed');

test('under writes, a cluster grows to five, replaces its first host, heals a disk and shrinks', {
  skip,
}, async (t) => {
  const hosts = await SetupHost.prepare(t, 'abcdef');
  const [a, b, c, d, e, f] = hosts as [SetupHost, SetupHost, SetupHost, SetupHost, SetupHost, SetupHost];
  await a.init();
  const stop = keepWriting(hosts);
  t.after(stop);
  await Promise.all([b.join(a), c.join(a)]);
  await a.voters('abc');
  await Promise.all([d.join(a), e.join(b)]);
  await a.voters('abcde');
  const untouched = [b.process, c.process];

  await a.kill();
  const named = `--endpoints=${b.address}`;
  assert.match(
    await f.refusal('join', `--cluster-file=${a.file}`),
    /no member can be reached:\n.*nothing listens/,
  );
  // The name is taken, so that no attempt succeeds before the others have missed the first host.
  await eventually(async () =>
    assert.match(await f.refusal('join', `--cluster-file=${a.file}`, named, '--name=b'), /member remove a"/),
  );
  await eventually(() => b.ctl('member', 'remove', 'a'));
  await f.join(a, named);
  await f.voters('bcdef');

  await d.kill();
  rmSync(d.dataDir, { recursive: true });
  await d.start().voters('bcdef');
  for (const host of [d, e]) {
    await eventually(() => b.ctl('member', 'remove', host.name));
    await eventually(() => assert.equal(host.process!.exitCode, 0));
  }
  await b.voters('bcf');

  const acknowledged = await stop();
  const stored = (await f.ctl('get', '--prefix', 'key/', '--keys-only')).split('\n');
  assert.ok(acknowledged.length > 10);
  assert.deepEqual(
    acknowledged.filter((key) => !stored.includes(key)),
    [],
  );
  assert.deepEqual(
    untouched.map((each) => each!.exitCode),
    [null, null],
  );
  for (const host of [b, c]) assert.equal(host.log.match(/ready to serve client requests/g)!.length, 1);
});

test('the first host heals a lost disk and a missed mount, and stays out once it is removed', async (t) => {
  const [a, b, c] = (await SetupHost.prepare(t, 'abc')) as [SetupHost, SetupHost, SetupHost];
  await a.init();
  await a.ctl('put', 'key', 'kept');
  await Promise.all([b.join(a), c.join(a)]);
  await a.voters('abc');

  // Its cluster file names nobody else.
  const volume = `${a.dataDir}.volume`;
  await a.kill();
  renameSync(a.dataDir, volume);
  assert.match(await a.refusal('init'), /this host has lost the data of its cluster/);
  await a.start().voters('abc');
  await a.kill();
  rmSync(a.dataDir, { recursive: true });
  renameSync(volume, a.dataDir);
  await a.start().voters('abc');
  assert.equal(await a.ctl('get', 'key', '--print-value-only'), 'kept\n');

  await c.kill();
  await eventually(() => a.ctl('member', 'remove', 'c'));
  c.start();
  await eventually(() => assert.equal(c.process!.exitCode, 0));
  assert.ok(existsSync(join(c.dataDir, 'member/wal')));
  assert.match(
    await c.refusal('join', `--cluster-file=${a.file}`),
    /has been removed.*\n.*quoinutl copies set-aside/,
  );
  rmSync(c.dataDir, { recursive: true });
  await c.start().logs(/this host is not a member of the cluster/);
  await a.voters('ab');
  await c.kill();
  await c.join(a);
  await a.voters('abc');
});
