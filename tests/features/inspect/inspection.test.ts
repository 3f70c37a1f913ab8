/** The inspection service and the commands on it, with real members. etcd must give the same results without the service. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Inspector } from '../../../src/admin/inspect/index.ts';
import { decodeUtf8, encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  eventually,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  sleep,
} from '../../support/harness/index.ts';

for (const program of ['quoin', 'etcd'] as const) {
  describe(`one ${program} member`, { skip: skipWithoutServer(program) }, () => {
    let member: MemberProcess;
    let client: ReturnType<typeof connect>;
    const ctl = (...words: string[]) =>
      runCommand(`${REPOSITORY_ROOT}/bin/quoinctl`, [`--endpoints=${member.endpoint}`, ...words], {
        timeoutMs: 60_000,
      });
    before(async () => {
      member = await MemberProcess.launch(program, { flags: ['--bcrypt-cost=4'] });
      client = connect(member.endpoint);
      await Promise.all(Array.from({ length: 2500 }, (_, i) => client.put(`/app/jobs/${i}`, 'queued')));
      await client.put('/app/pay', 'limit 20');
      await client.put('/app/pay', 'limit 50');
      await client.put('/app/\u001b[2Jx', 'a\nlimit');
      await client.put('/secret/pay', 'limit 9');
      await client.put('/app/gone', 'old');
      await client.delete('/app/gone');
    });
    after(async () => {
      await client.close();
      await member.kill9();
    });

    test('ls lists one level, and escapes terminal control characters', async () => {
      const { stdout } = await ctl('ls', '-l', '/app/');
      assert.equal(stdout, '           /app/\\x1b[2Jx\n     2500  /app/jobs/\n           /app/pay\n');
      assert.equal((await ctl('ls', '/app/jobs/')).stdout.split('\n').length, 2501);
      const cut = await ctl('ls', '/app/', '--limit=1');
      assert.deepEqual(
        [cut.stdout, cut.stderr],
        ['/app/\\x1b[2Jx\n', 'More follow. Raise --limit to see them.\n'],
      );
    });

    test('find searches keys and values, and fails if there is no match', async () => {
      assert.equal((await ctl('find', 'P*Y')).stdout, '/app/pay\n/secret/pay\n');
      assert.equal(
        (await ctl('find', 'limit', '/app/', '--values')).stdout,
        '/app/\\x1b[2Jx\ta\\x0alimit\n/app/pay\tlimit 50\n',
      );
      assert.equal((await ctl('find', 'jobs')).stdout.split('\n').length, 2501);
      assert.deepEqual(
        [(await ctl('find', 'PAY', '--match-case')).code, (await ctl('find', 'x'.repeat(300))).code],
        [1, 128],
      );
    });

    test('du adds up each prefix', async () => {
      const { stdout } = await ctl('du', '/', '--limit=1');
      assert.match(stdout, /kB +\S.* 2502 {2}\/app\/\n.* 1 {2}\(1 more prefixes\)\n.* 2503 {2}\(total\)\n$/);
    });

    test('the history has deletions and previous values, and begins at the compaction', async () => {
      const inspector = new Inspector({ rpc: client.rpc, sleep });
      const request = { key: encodeUtf8('/app/'), rangeEnd: encodeUtf8('/app0'), valueBytes: 99, limit: 4 };
      const { revisions, next } = await inspector.history(request);
      const lines = revisions.map(({ changes: [change] }) =>
        [change!.key, change!.previous?.value, change!.current?.value]
          .map((each) => each && decodeUtf8(each))
          .join('|'),
      );
      assert.deepEqual(lines, [
        '/app/gone|old|',
        '/app/gone||old',
        '/app/\u001b[2Jx||a\nlimit',
        '/app/pay|limit 20|limit 50',
      ]);
      assert.equal(revisions[0]!.wallTimeMs > 0, program === 'quoin');
      await client.rpc.kv.compact({ revision: next - 1 });
      const rest = await inspector.history({ ...request, before: next });
      assert.deepEqual([rest.revisions.length, rest.next, rest.compactRevision], [1, 0, next - 1]);
    });

    test('a user sees only readable keys, with a notice', async () => {
      for (const line of [
        'user add root:r',
        'user add ann:a',
        'role add dev',
        'role grant-permission dev read /app/p --prefix',
        'user grant-role ann dev',
        'auth enable',
      ]) {
        assert.equal((await ctl(...line.split(' '))).code, 0, line);
      }
      const listed = await ctl('ls', '-l', '/', '--user=ann:a');
      assert.deepEqual(
        [listed.stdout, listed.stderr],
        ['        1  /app/\n', 'Only the keys that this user may read are included.\n'],
      );
      assert.equal((await ctl('find', 'pay', '--user=ann:a')).stdout, '/app/pay\n');
      assert.match((await ctl('ls')).stderr, /user name is empty/);
      if (program === 'etcd') return;
      await using ann = connect({ endpoints: [member.endpoint], user: { name: 'ann', password: 'a' } });
      await assert.rejects(ann.rpc.inspection.watches(), { reason: 'PERMISSION_DENIED' });
      await assert.rejects(ann.rpc.inspection.leases(), { reason: 'PERMISSION_DENIED' });
      assert.doesNotMatch((await ann.rpc.inspection.cluster()).members[0]!.report!.metrics, /keys_total/);
    });
  });
}

test('the cluster view names dead and hung members without a leader', {
  skip: skipWithoutServer('quoin'),
}, async (t) => {
  const cluster = await ClusterProcess.launch('quoin');
  t.after(() => cluster.stop());
  const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  await using client = connect(first.endpoint);
  const expect = (pattern: RegExp) =>
    eventually(async () => {
      const { members } = await client.rpc.inspection.cluster();
      const lines = members.map(
        ({ member, problem, report }) => `${member!.name} ${problem || report?.serving}`,
      );
      assert.match(lines.sort().join(', '), pattern);
    });
  await expect(/^m1 true, m2 true, m3 true$/);
  second.pause();
  await third.kill9();
  await expect(/^m1 true, m2 no response in 1000 ms, m3 .*ECONNREFUSED/);
  second.resume();
  await expect(/^m1 true, m2 true, m3 .*ECONNREFUSED/);
});
