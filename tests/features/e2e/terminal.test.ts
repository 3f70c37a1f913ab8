/** The programs on a terminal, which util-linux's `script` provides. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { shellWord } from '../../../src/base/stdx/index.ts';
import {
  eventually,
  findInPath,
  freePort,
  REPOSITORY_ROOT,
  runCommand,
  skipUnless,
  tempDir,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const skip = skipUnless(
  process.platform === 'linux' && findInPath('script') !== undefined,
  "util-linux's script is not in the PATH",
);
const bin = (name: string): string => join(REPOSITORY_ROOT, 'bin', name);

function onTerminal(name: string, ...args: string[]) {
  const line = `exec ${[bin(name), ...args].map(shellWord).join(' ')}`;
  const child = spawn('script', ['-qefc', line, '/dev/null'], { env: { ...process.env, NO_COLOR: '1' } });
  let screen = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (screen += text));
  const ended = once(child, 'close').then(([code]) => ({ code: code as number, screen }));
  return {
    ended,
    shows: async (text: string) => await eventually(() => screen.includes(text), { details: () => screen }),
    interrupt: () => {
      if (child.exitCode === null) child.stdin.write('\x03');
      return ended;
    },
  };
}

async function memberFlags(dir: string): Promise<{ client: string; flags: string[] }> {
  const [client, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const urls = [
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
  ];
  return { client, flags: [`--data-dir=${dir}/data`, ...urls] };
}

test('a terminal gets plain lines and progress, while a file and a pipe do not', { skip }, async () => {
  const dir = tempDir('terminal');
  const { client, flags } = await memberFlags(dir);
  const member = onTerminal('quoin', ...flags, `--log-outputs=stderr,${dir}/log`);
  const save = [`--endpoints=${client}`, '--dial-timeout=30s', 'snapshot', 'save', `${dir}/a.db`];
  try {
    await member.shows('ready to serve client requests');
    await member.shows('Press Ctrl-C');
    assert.match(
      (await onTerminal('quoinctl', ...save).ended).screen,
      /saving the snapshot: \d+%.*\[KSnapshot saved/s,
    );
    assert.equal((await runCommand(bin('quoinctl'), save, { timeoutMs: WAIT_TIMEOUT_MS })).stderr, '');
  } finally {
    await member.interrupt();
  }
  const { screen } = await member.ended;
  for (const text of [`${client}/lab/`, `${dir}/data`, `--endpoints=${client} put`, 'shutting down'])
    assert.ok(screen.includes(text), screen);
  assert.doesNotMatch(screen, /"level"|starting an etcd server/);
  assert.match(readFileSync(`${dir}/log`, 'utf8'), /^\{"level":"info".*"msg":"starting an etcd server"/m);
  for (const [args, step] of [
    [['snapshot', 'restore', `${dir}/a.db`, `--data-dir=${dir}/restored`], /restoring the records: \d+%/],
    [['verify', `--data-dir=${dir}/data`], /checking the database: .*\[Klog: entries/s],
  ] as const) {
    const result = await onTerminal('quoinutl', ...args).ended;
    assert.equal(result.code, 0, result.screen);
    assert.match(result.screen, step);
  }
});

test('an explicit --log-format applies to a terminal, too', { skip }, async () => {
  const member = onTerminal('quoin', ...(await memberFlags(tempDir('terminal'))).flags, '--log-format=json');
  await member.shows('"msg":"ready to serve client requests"').finally(member.interrupt);
  assert.doesNotMatch((await member.ended).screen, /Ctrl-C/);
});

test('a mistyped command or flag fails with a suggestion', { skip }, async () => {
  for (const [name, words, meant] of [
    ['quoin', ['gatway'], 'quoin gateway'],
    ['quoinutl', ['help', 'verfy'], '\tverify'],
    ['quoin-bench', ['help', 'wacth'], '\twatch'],
  ] as const) {
    const { code, screen } = await onTerminal(name, ...words).ended;
    assert.notEqual(code, 0, screen);
    assert.ok(screen.includes(meant) && !screen.includes('"level"'), screen);
  }
});
