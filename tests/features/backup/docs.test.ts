/** Runs the commands of the backup guides in order, with temporary directories and loopback addresses. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { test } from 'node:test';
import {
  eventually,
  findInPath,
  freePort,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipUnless,
  sleep,
  tempDir,
} from '../../support/harness/index.ts';
import { FakeBucket, TEST_CREDENTIALS } from './fake-bucket.ts';
import { bytes, clientOf, FAST_ELECTIONS, logs } from './support.ts';

const page = ['backup', 'undo', 'restore', 'standby', 'back-up-etcd', 'archive', 'buckets']
  .map((name) => readFileSync(join(REPOSITORY_ROOT, `docs/guides/${name}.md`), 'utf8'))
  .join('');
const commands = [...page.matchAll(/```sh\n([^`]+)```/g)].flatMap(([, block]) =>
  block!.replaceAll('\\\n', '').trim().split('\n'),
);

/** What the output of a command must contain. */
const EXPECTED: readonly (readonly [command: RegExp, output: RegExp])[] = [
  [/backup list/, /^Timeline .*\n {2}revision \d+ /],
  [/ history /, /^2 \S+Z - put "config\/limit" "100"\n3 \S+Z - delete /],
  [/ undo --prefix/, /^create "config\/limit": "100"\n.*\nDone/],
  [/ undo --revision/, /^Taking back revision 3: nothing to change/],
  [/ restore /, /^Restored revision \d+ .*: [12] keys?/],
  [/ get /, /^config\/limit\n100\n$/],
  [/ verify /, /is intact/],
  [/ prune /, /^No timeline ended before .* name it with --timeline/],
];

const skip = skipUnless(findInPath('openssl') !== undefined, 'openssl is not installed');

test('the commands of the backup guides work', { skip }, async (t) => {
  const root = tempDir('docs');
  mkdirSync(join(root, 'etc/quoin'), { recursive: true });
  const bucket = await FakeBucket.open();
  const [clientPort, peerPort] = [await freePort(), await freePort()];
  const ports: Record<string, number> = {
    a: peerPort,
    b: await freePort(),
    c: await freePort(),
    backup: await freePort(),
  };
  const env = {
    ...TEST_CREDENTIALS,
    AWS_ENDPOINT_URL_S3: bucket.url.split('endpoint=')[1]!,
    ETCDCTL_ENDPOINTS: `127.0.0.1:${clientPort}`,
    PATH: join(REPOSITORY_ROOT, 'bin') + delimiter + process.env['PATH'],
  };
  const servers: MemberProcess[] = [];
  t.after(async () => {
    await Promise.all(servers.map((server) => server.kill9()));
    bucket.close();
  });
  let time = '';
  for (const command of commands) {
    const line = command
      .replaceAll(/ \/(var|etc)\//g, ` ${root}/$1/`)
      .replaceAll(/http:\/\/(\w+):2380/g, (_, host: string) => `http://127.0.0.1:${ports[host]}`)
      .replace(/"10m ago"|2026-\S+/, time)
      .replace('revision 41', 'revision 2')
      .replace('revision 42', 'revision 3')
      .replace('s3://backups/', 's3://bucket/')
      // A restored member would otherwise advertise the default port.
      .replace(
        /restore --from(?!.*--(name|output))/,
        `restore --initial-cluster default=http://127.0.0.1:${peerPort} --initial-advertise-peer-urls http://127.0.0.1:${peerPort} --from`,
      );
    if (!line.startsWith('quoin ')) {
      const { code, stdout, stderr } = await runCommand('bash', ['-c', line], {
        env,
        cwd: root,
        input: 'y\n',
        timeoutMs: 60_000,
      });
      assert.equal(code, 0, `${line}\n${stderr}`);
      assert.match(stdout, EXPECTED.find(([pattern]) => pattern.test(line))?.[1] ?? /^/, line);
      if (line.includes('promote')) await logs(servers.at(-1)!, /uploaded a base snapshot/);
      continue;
    }
    const isJoiner = line.includes('existing');
    if (!isJoiner) await Promise.all(servers.map((server) => server.stop()));
    const flags = [
      ...FAST_ELECTIONS,
      '--backup-interval=50ms',
      ...line.replaceAll("'", '').split(/ +/).slice(1),
    ];
    const server = await MemberProcess.prepare('quoin', {
      flags,
      env,
      ...(!isJoiner && { clientPort, peerPort }),
    });
    servers.push(server);
    await server.start();
    if (!line.includes('--standby')) await logs(server, /uploaded a base snapshot/);
    if (time === '') time = await makeMistake(server);
  }
});

/** Resolves with a time just before the mistake. */
async function makeMistake(server: MemberProcess): Promise<string> {
  const client = clientOf([server]);
  await eventually(() => client.rpc.kv.put({ key: bytes('config/limit'), value: bytes('100') }));
  const time = new Date().toISOString();
  await sleep(5);
  await client.rpc.kv.deleteRange({ key: bytes('config/limit') });
  client.close();
  return time;
}
