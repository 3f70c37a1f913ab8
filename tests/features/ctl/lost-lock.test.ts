/** A program that runs under `quoinctl lock` never runs without the lock. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { eventually, findInPath, MemberProcess, skipWithoutServer } from '../../support/harness/index.ts';
import { QUOINCTL, Running } from './running.ts';

const skip = skipWithoutServer('quoin') || (process.platform !== 'linux' && 'needs Linux');

/** Prints the IDs of a grandchild, an orphan and an orphan with a session of its own, which all ignore SIGTERM. */
const JOB = `
  stubborn='trap "" TERM INT; echo pid $$; exec sleep 100'
  trap 'echo gently; exit 0' TERM
  (env -i sh -c "$stubborn"; true) &
  (sh -c "$stubborn" &)
  (setsid env -i sh -c "$stubborn" &)
  wait`;

function isRunning(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

async function launch(t: TestContext): Promise<MemberProcess> {
  const member = await MemberProcess.launch('quoin');
  t.after(() => member.kill9());
  return member;
}

async function startJob(t: TestContext, member: MemberProcess, ttl: number) {
  const job = new Running(member, 'lock', 'l', `--ttl=${ttl}`, '--', 'sh', '-c', JOB);
  const pids = () => [...job.output.matchAll(/pid (\d+)\n/g)].map(([, pid]) => Number(pid));
  const running = () => pids().filter(isRunning);
  t.after(() => {
    for (const pid of running()) process.kill(pid, 'SIGKILL');
  });
  await eventually(() => pids().length === 3, { details: () => job.output });
  return { job, running };
}

test('a program and all its descendants are dead before the lease can expire', { skip }, async (t) => {
  const member = await launch(t);
  const { job, running } = await startJob(t, member, 10);
  await using client = connect(member.endpoint);
  const [held] = await client.prefix('l/').list().toArray();
  // The second at which the remaining time goes up again shows a renewal.
  const ttl = async () => (await client.rpc.lease.timeToLive({ id: held!.lease })).ttl;
  await eventually(async () => (await ttl()) < 9);
  await eventually(async () => (await ttl()) >= 9);
  const renewedBy = performance.now();
  await member.kill9();
  await eventually(() => running().length === 0, { details: () => job.output });
  assert.ok(performance.now() - renewedBy < 10_000);
  assert.equal(await job.code, 1);
  assert.match(job.output, /gently\n.*the lock was lost.*--ttl/s);
});

test('a revoked lease ends the program at once, however long its TTL is', { skip }, async (t) => {
  const member = await launch(t);
  const { job, running } = await startJob(t, member, 3600);
  await using client = connect(member.endpoint);
  const [held] = await client.prefix('l/').list().toArray();
  await client.rpc.lease.revoke({ id: held!.lease });
  await eventually(() => running().length === 0, { details: () => job.output });
  assert.equal(await job.code, 1);
});

test('signals to quoinctl leave the program running, and its lock held', { skip }, async (t) => {
  const member = await launch(t);
  const signals = ['INT', 'INT', 'TERM', 'TERM', 'HUP', 'QUIT'].map(
    (name) => `kill -${name} $PPID; sleep 0.2`,
  );
  const program = [...signals, `${QUOINCTL} --endpoints=${member.endpoint} get --prefix l/`].join('; ');
  const job = new Running(member, 'lock', 'l', '--', 'sh', '-c', program);
  assert.equal(await job.code, 0, job.output);
  assert.match(job.output, /l\/[0-9a-f]+/);
});

test('a program that leaves a stream of orphans keeps its lock', { skip }, async (t) => {
  const program = `for i in $(seq 600); do sleep 20 >/dev/null 2>&1 & pids="$pids $!"; done
    end=$(($(date +%s) + 8)); while [ $(date +%s) -lt $end ]; do (true &); done; kill $pids`;
  const job = new Running(await launch(t), 'lock', 'l', '--ttl=6', '--', 'sh', '-c', program);
  assert.equal(await job.code, 0, job.output);
});

test('a program that cannot be started gives an error without a stack', { skip }, async (t) => {
  const member = await launch(t);
  for (const name of ['', '/etc/passwd/x']) {
    const job = new Running(member, 'lock', 'l', '--', name);
    assert.equal(await job.code, 1);
    assert.match(job.output, /^Error: [^\n]*exec[^\n]*\n$/);
  }
});

test('a program can wait for a daemon that it has stopped', { skip }, async (t) => {
  const program = `pid=$(sleep 100 >/dev/null & echo $!); kill $pid
    for i in $(seq 100); do kill -0 $pid || exit 0; sleep 0.1; done; exit 9`;
  const job = new Running(await launch(t), 'lock', 'l', '--', 'sh', '-c', program);
  assert.equal(await job.code, 0, job.output);
});

test('the program reads the terminal, and gets Ctrl-C while the lock is kept', {
  skip: skip || (findInPath('script') === undefined && 'needs script'),
}, async (t) => {
  const ctl = `${QUOINCTL} --endpoints=${(await launch(t)).endpoint}`;
  const program = `trap '${ctl} get --prefix l/; exit 7' INT; echo ready; read a </dev/tty; echo "got $a"; read a </dev/tty`;
  const env = { ...process.env, SHELL: '/bin/sh', PROGRAM: program };
  const terminal = spawn('script', ['-qec', `exec ${ctl} lock l -- sh -c "$PROGRAM"`, '/dev/null'], {
    env,
  });
  t.after(() => terminal.kill('SIGKILL'));
  let shown = '';
  terminal.stdout.on('data', (piece: Buffer) => {
    shown += piece;
  });
  for (const [awaited, typed] of [
    ['ready', 'word\n'],
    ['got word', '\x03'],
  ] as const) {
    await eventually(() => shown.includes(awaited), { details: () => shown });
    terminal.stdin.write(typed);
  }
  assert.equal((await once(terminal, 'close'))[0], 7, shown);
  assert.match(shown, /l\/[0-9a-f]+/);
});
