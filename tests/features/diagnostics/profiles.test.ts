/** The profiles of a member, as the program that ships serves them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { Profile } from 'pprof-format';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  eventually,
  findInPath,
  freePort,
  httpGet,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

const SECRET = 'stored-and-private';

/** A machine that is busy can make the member refuse a profile for a while. */
function fetchProfile(member: MemberProcess, name: string): Promise<Buffer> {
  return eventually(async () => {
    const response = await fetch(`${member.clientUrl}/debug/pprof/${name}`);
    const body = Buffer.from(await response.arrayBuffer());
    assert.equal(response.status, 200, body.toString());
    return gunzipSync(body);
  });
}

function functionsOf(bytes: Buffer): { name: string; file: string; line: number }[] {
  const { function: functions, stringTable } = Profile.decode(bytes);
  return functions.map(({ name, filename, startLine }) => ({
    name: stringTable.strings[Number(name)]!,
    file: stringTable.strings[Number(filename)]!,
    line: Number(startLine),
  }));
}

async function underLoad<T>(member: MemberProcess, work: Promise<T>): Promise<T> {
  await using client = connect(member.endpoint);
  let isDone = false;
  const done = work.finally(() => (isDone = true));
  for (let n = 0; !isDone;)
    await Promise.all(Array.from({ length: 200 }, () => client.put(`${SECRET}/${n++}`, SECRET)));
  return await done;
}

describe('profiles', { skip: skipWithoutServer('quoin') }, () => {
  let member: MemberProcess;
  before(async () => {
    member = await MemberProcess.launch('quoin', {
      flags: ['--enable-pprof', '--election-timeout=10000', '--discovery-password=hush'],
    });
  });
  after(() => member.kill9());

  test('a CPU profile names functions with their source files and lines, and holds no data', async () => {
    const bytes = await underLoad(member, fetchProfile(member, 'profile?seconds=3'));
    const ours = functionsOf(bytes).filter(
      ({ file, name }) => file.startsWith('src/') && !/\.func\d+$/.test(name),
    );
    assert.ok(
      ours.some(({ name }) => name === 'member/server/update-handler.drain'),
      JSON.stringify(ours),
    );
    const isAtItsLine = ({ name, file, line }: (typeof ours)[number]): boolean =>
      readFileSync(join(REPOSITORY_ROOT, file), 'utf8')
        .split('\n')
        [line - 1]!.includes(name.split(/[. ]/).at(-1)!);
    assert.ok(
      ours.filter(isAtItsLine).length > ours.length * 0.7,
      JSON.stringify(ours.filter((each) => !isAtItsLine(each))),
    );
    assert.ok(!bytes.includes(SECRET));
  });

  test('a heap profile shows which functions hold memory, and contains no data', async () => {
    await using client = connect(member.endpoint);
    for (let round = 0; round < 30; round++)
      await Promise.all(Array.from({ length: 1000 }, () => client.rpc.lease.grant({ ttl: 600 })));
    const bytes = await fetchProfile(member, 'heap');
    const names = functionsOf(bytes).map(({ name }) => name);
    assert.ok(
      names.some((name) => name.includes('lease')) && names.includes('(buffers outside the heap)'),
      names.join(),
    );
    assert.ok(!bytes.includes(SECRET));
  });

  test('go tool pprof reads both, and prints the errors', {
    skip: findInPath('go') === undefined && 'Go is not installed',
  }, async () => {
    const top = async (name: string): Promise<string> => {
      const options = { timeoutMs: 300_000, env: { PPROF_TMPDIR: tempDir('pprof') } };
      const { stdout, stderr } = await runCommand(
        'go',
        ['tool', 'pprof', '-top', `${member.clientUrl}/debug/pprof/${name}`],
        options,
      );
      return stdout + stderr;
    };
    assert.match(await top('goroutine'), /exists only in Go programs/);
    await eventually(async () => assert.match(await top('heap'), /Type: inuse_space.*lease/s));
    await eventually(async () =>
      assert.match(await underLoad(member, top('profile?seconds=1')), /Type: cpu.*server\/applier\./s),
    );
  });

  test('bad requests get clear errors, and the command line has no secret', async () => {
    for (const [name, status, text] of [
      ['', 200, /profile\?seconds=30/],
      ['cmdline', 200, /--enable-pprof\0(?!.*hush)/],
      ['mutex', 501, /"mutex" exists only in Go programs/],
      ['nothing', 404, /Unknown profile/],
      ['heap?debug=1', 400, /no text form/],
      ['heap?seconds=5', 400, /no duration/],
      ['profile?seconds=86400', 400, /at most 600 seconds/],
    ] as const) {
      const response = await httpGet(`${member.clientUrl}/debug/pprof/${name}`);
      assert.equal(response.status, status, name);
      assert.match(response.body, text);
    }
  });

  test('one CPU profile runs at a time, and a stop ends it with what it has', async () => {
    const request = () =>
      eventually(async () => {
        const response = await fetch(`${member.clientUrl}/debug/pprof/profile?seconds=600`);
        assert.ok(![429, 503].includes(response.status));
        return Buffer.from(await response.arrayBuffer());
      });
    const both = [request(), request()];
    const rejected = await Promise.race(both);
    assert.match(rejected.toString(), /already in use/);
    assert.equal((await member.stop()).signal, 'SIGTERM');
    const profile = (await Promise.all(both)).find((body) => body !== rejected)!;
    assert.ok(Number(Profile.decode(gunzipSync(profile)).durationNanos) > 0);
  });

  test('a profile that could outlast half an election timeout is refused, unless the member is the only voter', async (t) => {
    const flags = ['--enable-pprof', '--heartbeat-interval=2', '--election-timeout=10'];
    const hasty = await MemberProcess.launch('quoin', { flags });
    t.after(() => hasty.kill9());
    await fetchProfile(hasty, 'heap');
    await using client = connect(hasty.endpoint);
    await client.rpc.cluster.memberAdd({ peerUrls: [`http://127.0.0.1:${await freePort()}`] });
    for (const name of ['heap', 'profile?seconds=1']) {
      const url = `${hasty.clientUrl}/debug/pprof/${name}`;
      await eventually(async () =>
        assert.match((await httpGet(url)).body, /could pause this member for \d+ ms/),
      );
    }
  });
});
