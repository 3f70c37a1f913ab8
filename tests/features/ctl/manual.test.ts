/**
 * Every `quoinctl` command of the guides and runbooks, in the shell that the tutorial sets up. One bash expands them all. Each then
 * runs in this process, until it has accepted its arguments, variables and files and is about to send its first request.
 */
import assert from 'node:assert/strict';
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { test } from 'node:test';
import { clusterFileText, newClusterFile } from '../../../src/host/cluster-file/index.ts';
import { Connection } from '../../../src/programs/ctl/connection.ts';
import { runCtl } from '../../../src/programs/ctl/run-ctl.ts';
import { Terminal } from '../../../src/programs/ctl/terminal.ts';
import {
  findInPath,
  REPOSITORY_ROOT,
  runCommand,
  skipUnless,
  TestAuthority,
  tempDir,
} from '../../support/harness/index.ts';

const DOCS = join(REPOSITORY_ROOT, 'docs');
/** These set up a shell of their own, in which tests/features/manual runs them. */
const OWN_SHELL = /(cluster|curl|tls|authentication|members|lost-quorum)\.md$/;
const PAGES = [
  'OPERATING.md',
  'faq.md',
  ...readdirSync(join(DOCS, 'guides')).map((name) => `guides/${name}`),
].filter((page) => !OWN_SHELL.test(page));
const read = (page: string): string => readFileSync(join(DOCS, page), 'utf8');

/** A sentence may name these commands without their operands. */
const NAMES_ONLY =
  /^quoinctl (cert issue|cluster-file|--cluster-file( access.quoin)?|history|undo|import|lock|watch|member add( --learner)?|member remove|lease timetolive|snapshot save)$/;

/** These run on a host of `quoin init`, with its cluster file. */
const NEEDS_SECRET = /cert issue| --cert |--backup-only|--new-secret/;

/** In a container, a command has the container's variables. */
const IN_CONTAINER = /^(docker|kubectl) exec /;

/** The lines of code blocks, and the code within sentences. */
function commandsOf(page: string): string[] {
  const pieces = read(page)
    .split(/^ *```.*$/m)
    .flatMap((part, i) =>
      i % 2 === 1
        ? part.replaceAll('\\\n', '').split('\n')
        : [...part.matchAll(/`([^`]+)`/g)]
            .map(([, code]) => code!.replace(/\s+/g, ' '))
            .filter((code) => !NAMES_ONLY.test(code)),
    );
  return pieces
    .map((piece) => piece.trim().replace(/^\$ /, ''))
    .filter((line) => /(^|[ (/])quoinctl +[-a-z]/.test(line) && !IN_CONTAINER.test(line));
}

/** Prints the line's number, the variables and the arguments of each call. */
const RECORDER = `
exec 3>&1 > /dev/null
sudo() { "$@"; }
quoinctl() {
  printf '%s\\0' "$LINE" >&3
  for name in $(compgen -e); do [[ $name != *CTL_* ]] || printf '%s=%s\\1' "$name" "\${!name}" >&3; done
  printf '\\0%s' "$@" >&3
  printf '\\2' >&3
  echo '{"revision":7}'
}`;

async function expand(lines: readonly string[], home: string) {
  const settings = `
export ETCDCTL_ENDPOINTS=https://a:2379,https://b:2379,https://c:2379
export ETCDCTL_CACERT=~/ca.crt ETCDCTL_USER=root:secret`;
  const onHost = 'unset "${!ETCDCTL_@}"; export QUOINCTL_CLUSTER_FILE=~/cluster.quoin';
  const steps = lines.map((line, i) => {
    const command = line.replace('--cluster-file /etc/quoin/cluster.quoin ', '').replace('/etc/quoin/', '~/');
    return `LINE=${i}\n${NEEDS_SECRET.test(line) ? `(${onHost}\n${command}\n)` : line}`;
  });
  const script = [settings, RECORDER, 'NAME=a', ...steps].join('\n');
  const clean = ['-i', `HOME=${home}`, `PATH=${process.env['PATH']}`];
  const { code, stdout, stderr } = await runCommand('env', [...clean, 'bash', '-euc', `cd\n${script}`]);
  assert.equal(code, 0, stderr);
  return stdout
    .split('\x02')
    .slice(0, -1)
    .map((call) => {
      const [index, variables, ...argv] = call.split('\0');
      const pairs = variables!.split('\x01').map((pair) => pair.split(/=(.*)/s));
      return { line: lines[Number(index)]!, argv, environment: Object.fromEntries(pairs) };
    });
}

const skip = skipUnless(findInPath('bash') !== undefined, 'bash is not installed');

test("the manual's commands work with the variables of its index", { skip }, async (t) => {
  const home = tempDir('manual');
  copyFileSync((await TestAuthority.make('manual')).ca, join(home, 'ca.crt'));
  const lines = [...new Set(PAGES.flatMap(commandsOf))].map((line) => line.replace(/ (ID|SERIAL)$/, ' 1a2b'));
  const file = newClusterFile({ endpoints: ['https://a:2379'], peerUrls: ['https://a:2380'] });
  writeFileSync(join(home, 'cluster.quoin'), clusterFileText(file), { mode: 0o600 });
  const calls = await expand(lines, home);
  assert.ok(lines.length > 30);
  assert.deepEqual([...new Set(calls.map(({ line }) => line))], [...new Set(lines)]);
  writeFileSync(join(home, 'keys.json'), '{"keys": [{"key": "/service/a", "value": "1"}]}');
  process.chdir(home);
  t.after(() => process.chdir(REPOSITORY_ROOT));

  // A client connects at its first request, so nothing is sent.
  const ready = new Error('ready to send');
  const { client } = Connection.prototype;
  for (const method of ['client', 'wholeClient', 'http'] as const) {
    t.mock.method(Connection.prototype, method, async function (this: Connection) {
      await client.call(this);
      throw ready;
    });
  }
  const failures: string[] = [];
  for (const { line, argv, environment } of calls) {
    const output = new PassThrough();
    const terminal = new Terminal(
      { input: Readable.from(['new\nnew\n']), output, errors: output },
      environment,
    );
    const outcome = await runCtl(argv, terminal).catch((error: unknown) => error);
    const text = String(output.read() ?? '');
    // These need no cluster, and DIR stands for a stopped member's folder.
    const isOffline = line.includes('--backup-only')
      ? outcome === 0
      : line.endsWith('--data-dir DIR') && text.includes('DIR');
    if ((outcome !== ready && !isOffline) || text.includes('warning'))
      failures.push(`${line}\n${outcome} ${text}`);
  }
  assert.deepEqual(failures, []);
});
