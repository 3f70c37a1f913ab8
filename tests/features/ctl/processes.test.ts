/** Commands that wait, run programs or talk to two clusters: as processes, as people start them. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import {
  type CommandResult,
  eventually,
  MemberProcess,
  runCommand,
  skipWithoutServer,
} from '../../support/harness/index.ts';

import { QUOINCTL, Running } from './running.ts';

const TIMEOUT_MS = 60_000;

describe('quoinctl as a process', { skip: skipWithoutServer('quoin') }, () => {
  let member: MemberProcess;
  before(async () => {
    member = await MemberProcess.launch('quoin');
  });
  after(() => member.stop());

  const ctl = (...args: string[]): Promise<CommandResult> =>
    runCommand(QUOINCTL, [`--endpoints=${member.endpoint}`, ...args], { timeoutMs: TIMEOUT_MS });
  const ok = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await ctl(...args);
    assert.equal(code, 0, `quoinctl ${args.join(' ')}: ${stderr}`);
    return stdout;
  };

  test('put and get', async () => {
    assert.equal(await ok('put', 'a', '1'), 'OK\n');
    assert.equal(await ok('get', 'a'), 'a\n1\n');
  });

  test('check perf that is interrupted takes its keys with it', async () => {
    const check = new Running(member, 'check', 'perf', '--prefix=perf/');
    const firstKey = (): Promise<string> => ok('get', '--prefix', 'perf/', '--limit=1', '--keys-only');
    await eventually(async () => (await firstKey()) !== '', { details: () => 'a write' });
    assert.equal(await check.stop('SIGINT'), 130);
    assert.equal(await firstKey(), '');
  });

  test('watch prints changes as they come, until it is stopped', async () => {
    const watch = new Running(member, 'watch', '--prefix', 'w', '--progress-notify');
    await eventually(
      async () => {
        await ok('put', 'w/1', 'seen');
        return watch.output.includes('PUT\nw/1\nseen\n');
      },
      { details: () => 'the change' },
    );
    await ok('del', 'w/1');
    await watch.says('DELETE\nw/1\n\n');
    await watch.stop();
  });

  test('an interactive watch accepts more watches and progress requests', async () => {
    const watch = new Running(member, 'watch', '-i');
    watch.type('watch i1\nwatch i2 --prefix\n');
    await eventually(
      async () => {
        await ok('put', 'i1', 'x');
        await ok('put', 'i2/y', 'z');
        return watch.output.includes('PUT\ni1\nx\n') && watch.output.includes('PUT\ni2/y\nz\n');
      },
      { details: () => 'both changes' },
    );
    watch.type('progress\n');
    await watch.says('progress notify: ');
    await watch.stop();
  });

  test('a lock is held by one at a time, and for as long as a program runs', async () => {
    const first = new Running(member, 'lock', 'one');
    await first.says('one/');
    const second = new Running(member, 'lock', 'one');
    const isWaiting = async (): Promise<boolean> =>
      (await ok('get', '--prefix', 'one/')).match(/one\//g)?.length === 2;
    await eventually(isWaiting, { details: () => 'the second in line' });
    assert.equal(second.output, '');
    assert.equal(await first.stop(), 0);
    await second.says('one/');
    assert.equal(await second.stop('SIGINT'), 0);
    const run = await ctl('lock', 'one', '--', 'sh', '-c', 'echo "$ETCD_LOCK_KEY"; exit 3');
    assert.match(run.stdout, /^one\/[0-9a-f]+\n$/);
    assert.deepEqual([run.code, run.stderr], [3, 'Error: exit status 3\n']);
    assert.equal(await ok('get', '--prefix', 'one/'), '');
  });

  test('a candidate leads, listeners see it, and it resigns when it is stopped', async () => {
    const candidate = new Running(member, 'elect', 'jobs', 'me');
    await candidate.says('\nme\n');
    const listener = new Running(member, 'elect', '-l', 'jobs');
    await listener.says('\nme\n');
    assert.equal(await candidate.stop(), 0);
    assert.equal(await ok('get', '--prefix', 'jobs/'), '');
    assert.equal(await listener.stop(), 0);
    for (const args of [['jobs'], [], ['-l', 'jobs', 'x']])
      assert.equal((await ctl('elect', ...args)).code, 128);
  });

  test('a mirror copies existing keys and later changes, as transactions', async () => {
    const target = await MemberProcess.launch('quoin');
    try {
      await ok('put', 'm/1', 'old');
      await ok('put', 'm/2', 'old');
      const mirror = new Running(
        member,
        'make-mirror',
        '--prefix=m/',
        '--dest-prefix=copy/',
        target.endpoint,
      );
      const copy = async (): Promise<string> =>
        (
          await runCommand(QUOINCTL, [`--endpoints=${target.endpoint}`, 'get', '--prefix', ''], {
            timeoutMs: TIMEOUT_MS,
          })
        ).stdout;
      await eventually(async () => (await copy()) === 'copy/1\nold\ncopy/2\nold\n', {
        details: () => 'the copy',
      });
      const input = '\nput m/3 new\ndel m/1\n\n\n';
      await runCommand(QUOINCTL, [`--endpoints=${member.endpoint}`, 'txn'], { input, timeoutMs: TIMEOUT_MS });
      await eventually(async () => (await copy()) === 'copy/2\nold\ncopy/3\nnew\n', {
        details: () => 'the changes',
      });
      await mirror.stop();
    } finally {
      await target.stop();
    }
  });

  test('checks refuse loads that there are not, and prefixes in use', async () => {
    for (const check of ['perf', 'datascale']) {
      const unknown = await ctl('check', check, '--load=zz');
      assert.deepEqual([unknown.code, unknown.stderr], [4, 'Error: unknown load option zz\n']);
      assert.equal((await ctl('check', check, '--prefix=a')).code, 3);
    }
  });
});
