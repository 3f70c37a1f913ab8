/** No program shows any part of a password, in an error or in the process list. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { freePort, REPOSITORY_ROOT, runCommand, tempDir } from '../../support/harness/index.ts';
import { runQuoinctl } from './runners.ts';

/** The user is `localhost` and the password begins with a free port, so a URL that is misread leads nowhere. */
async function urlsWithPassword(separators: readonly string[]) {
  const [digits, host] = [await freePort(), `127.0.0.1:${await freePort()}`];
  const urls = separators.map((separator) => `http://localhost:${digits}${separator}Xk9@${host}`);
  return { urls, host, shown: new RegExp(`${digits}|Xk9`) };
}

test('the client and quoinctl refuse a URL with any password, and show none of it', async () => {
  const { urls, host, shown } = await urlsWithPassword(['', ...'/#?, "@=']);
  for (const url of urls.flatMap((each) => [each, each.replace('http://', '')])) {
    assert.throws(
      () => connect(url),
      (error: Error) => !shown.test(error.message),
      url,
    );
    for (const words of [
      [`--endpoints=${url}`, 'endpoint', 'health', '--debug'],
      [`--endpoints=${host}`, 'make-mirror', url],
      [`--endpoints=${host}`, 'member', 'add', 'm', `--peer-urls=${url}`],
      [`--endpoints=${host}`, 'member', 'add', 'm', url],
    ]) {
      const { code, stdout, stderr } = await runQuoinctl(words, { input: '', env: {} });
      assert.notEqual(code, 0);
      assert.doesNotMatch(stdout + stderr, shown, words.join(' '));
    }
  }
});

test('a mistyped flag and a surplus word are not repeated', async () => {
  for (const line of [
    'defrag -uroot:Xk9',
    'defrag -password=Xk9',
    'defrag ---password=Xk9',
    'defrag --password two Xk9',
    '-password Xk9 defrag',
    '--user=root: Xk9 defrag',
    '--user root: Xk9 defrag',
    // An empty variable has taken the place of the first flag's value.
    '--cacert --user=root:Xk9 defrag',
    '--cacert --user root:Xk9 defrag',
    '--dial-timeout --password=Xk9 defrag',
  ]) {
    const { code, stderr } = await runQuoinctl(line.split(' '), { input: '', env: {} });
    assert.notEqual(code, 0);
    assert.doesNotMatch(stderr, /Xk9/, line);
  }
});

test('the server, the proxies and the other tools show none of it either', async () => {
  const { urls, shown } = await urlsWithPassword([',/ ']);
  const folder = tempDir('passwords');
  for (const line of [
    `quoin --data-dir=${folder}/a --advertise-client-urls=URL`,
    `quoin --data-dir=${folder}/a --initial-cluster=default=URL`,
    `quoin --data-dir=${folder}/a --discovery-token=t --discovery-endpoints=URL`,
    `quoin --data-dir=${folder}/a --backup-url=s3://bucket?endpoint=URL`,
    'quoin grpc-proxy start --endpoints=URL',
    'quoin gateway start --endpoints=URL',
    `quoinutl snapshot restore ${folder}/none --data-dir=${folder}/b --initial-cluster=default=URL`,
    `quoinutl snapshot restore ${folder}/none --data-dir=${folder}/b --initial-advertise-peer-urls=URL`,
    'quoin-bench put --endpoints=URL',
  ]) {
    const [program, ...words] = line.split(' ').map((word) => word.replace('URL', urls[0]!));
    const { code, stdout, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin', program!), words);
    assert.notEqual(code, 0);
    assert.doesNotMatch(stdout + stderr, shown, line);
  }
});

test('the process list has no password', {
  skip: process.platform !== 'linux' && 'needs Linux',
}, async (t) => {
  const silent = createServer((socket) => socket.on('error', () => {}).resume()).listen(
    await freePort(),
    '127.0.0.1',
  );
  t.after(() => silent.close());
  await once(silent, 'listening');
  const at = `127.0.0.1:${(silent.address() as { port: number }).port}`;
  for (const line of [
    'quoinctl get a --user root:Xk9',
    'quoinctl get a --user=root --password Xk9',
    'quoinctl user add ann:Xk9 --auth-jwt-token=Xk9',
    'quoinctl user add ann --new-user-password=Xk9',
    `quoinctl make-mirror --dest-user=root:Xk9 ${at}`,
    'quoin-bench put --user=root:Xk9',
  ]) {
    const [program, ...words] = line.split(' ');
    const child = spawn(join(REPOSITORY_ROOT, 'bin', program!), [...words, `--endpoints=${at}`], {
      stdio: 'ignore',
    });
    t.after(() => child.kill('SIGKILL'));
    await once(silent, 'connection');
    const listed = readFileSync(`/proc/${child.pid}/cmdline`, 'utf8');
    assert.ok(listed.includes(words[0]!) && !listed.includes('Xk9'), listed);
    child.kill('SIGKILL');
    await once(child, 'close');
  }
});
