/** Signals as terminals, service managers and containers send them. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  eventually,
  findInPath,
  freePort,
  type MemberProcess,
  programUnderTest,
  REPOSITORY_ROOT,
  skipUnless,
  skipWithoutServer,
  sleep,
} from '../../support/harness/index.ts';
import { withMember } from '../../support/harness/with-member.ts';

const program = programUnderTest();
const skip = skipWithoutServer(program);

const IGNORED = [
  'SIGUSR1',
  'SIGUSR2',
  'SIGALRM',
  'SIGVTALRM',
  'SIGXCPU',
  'SIGIO',
  'SIGPWR',
  'SIGPIPE',
] as const;

function canConnect(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });
}

test('a member keeps running after unrelated signals', { skip }, () =>
  withMember({}, async ({ member }) => {
    for (const signal of IGNORED) {
      process.kill(member.pid, signal);
      await sleep(50);
      assert.ok(member.isRunning, `it has ended by ${signal}`);
    }
    assert.ok(await member.isHealthy());
  }),
);

test('SIGUSR1 opens no debugger, however early it comes', { skip }, async () => {
  for (const delayMs of [30, 60, 90, 150, 300, 1000]) {
    const port = await freePort();
    const env = { NODE_OPTIONS: `--inspect-port=127.0.0.1:${port}` };
    await withMember({ env, start: false }, async ({ member }) => {
      member.spawn();
      await sleep(delayMs);
      process.kill(member.pid, 'SIGUSR1');
      await member.waitReady();
      process.kill(member.pid, 'SIGUSR1');
      await sleep(200);
      assert.equal(await canConnect(port), false, `a signal after ${delayMs} ms has opened the debugger`);
      assert.ok(await member.isHealthy());
    });
  }
});

test('closing the terminal stops a member', { skip }, () =>
  withMember({}, async ({ member }) => {
    assert.deepEqual(await member.stop('SIGHUP'), { code: null, signal: 'SIGHUP' });
  }),
);

const skipNohup = skip || skipUnless(findInPath('nohup') !== undefined, 'there is no nohup');

for (const program of ['quoin', 'quoin.cjs']) {
  test(`under nohup bin/${program} outlives its terminal`, { skip: skipNohup }, () =>
    withMember({ launcher: ['nohup'], path: join(REPOSITORY_ROOT, 'bin', program) }, async ({ member }) => {
      process.kill(member.pid, 'SIGHUP');
      await sleep(500);
      assert.ok(await member.isHealthy());
      assert.deepEqual(await member.stop('SIGTERM'), { code: null, signal: 'SIGTERM' });
    }),
  );
}

const APART = [
  'unshare',
  ...(process.getuid?.() === 0 ? [] : ['--map-root-user']),
  '--pid',
  '--fork',
  '--kill-child',
];
const skipApart =
  skip ||
  skipUnless(spawnSync(APART[0]!, [...APART.slice(1), 'true']).status === 0, 'unshare --pid is not allowed');

/** The only child of `unshare`, by its number outside. */
function firstProcessOf(member: MemberProcess): number {
  return Number(readFileSync(`/proc/${member.pid}/task/${member.pid}/children`, 'utf8'));
}

for (const [signal, code] of [
  ['SIGTERM', 0],
  ['SIGINT', 0],
  ['SIGHUP', 2],
] as const) {
  test(`the first process of a container exits on ${signal}`, { skip: skipApart }, () =>
    withMember({ launcher: APART }, async ({ member }) => {
      process.kill(firstProcessOf(member), signal);
      assert.deepEqual(await member.waitExit(), { code, signal: null });
    }),
  );
}

test('the first process of a container can be stopped while it starts', { skip: skipApart }, () =>
  withMember({ launcher: APART, start: false }, async ({ member }) => {
    member.spawn();
    // The kernel drops the signal until the process has a handler for it.
    await eventually(() => {
      const first = member.isRunning ? firstProcessOf(member) : 0;
      if (first > 0) process.kill(first, 'SIGTERM');
      return !member.isRunning;
    });
    assert.doesNotMatch(member.log, /ready to serve client requests/);
  }),
);

const skipBash =
  skip ||
  (program === 'etcd' && 'etcd ends by SIGPIPE') ||
  skipUnless(findInPath('bash') !== undefined, 'there is no bash');

for (const redirection of ['>&- 2>&-', '> >(head -c 1 >/dev/null) 2>&1']) {
  test(`a member keeps running when its log has no reader: ${redirection}`, { skip: skipBash }, () =>
    withMember({ launcher: ['bash', '-c', `exec "$0" "$@" ${redirection}`] }, async ({ member }) => {
      await sleep(100);
      assert.ok(await member.isHealthy());
    }),
  );
}
