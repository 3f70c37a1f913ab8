/** A member under the system call filter of the Debian unit. systemd expands the filter, and libseccomp loads it, as in a real service. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { archiveAt, archived, succeeds } from '../../features/backup/support.ts';
import {
  findInPath,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipUnless,
  tempDir,
} from '../../support/harness/index.ts';

const PYTHON = '/usr/bin/python3';
const UNDER_FILTER = `
import errno, os, seccomp, sys
rules = seccomp.SyscallFilter(seccomp.ERRNO(errno.EPERM))
for name in sys.argv[1].split():
    if seccomp.resolve_syscall(seccomp.Arch.NATIVE, name) >= 0: rules.add_rule(seccomp.ALLOW, name)
rules.load()
os.execv(sys.argv[2], sys.argv[2:])`;

const WARNING = /cannot tell which pages of the database are cached.*mincore: EPERM/g;

const skip = skipUnless(
  findInPath('systemd-analyze') !== undefined && spawnSync(PYTHON, ['-c', 'import seccomp']).status === 0,
  'systemd and python3-seccomp are not installed',
);

function callsOf(name: string): string[] {
  if (!name.startsWith('@')) return [name];
  const listed = execFileSync('systemd-analyze', ['syscall-filter', name], { encoding: 'utf8' });
  return (listed.match(/(?<=^ +)[@\w-]+$/gm) ?? []).flatMap(callsOf);
}

function allowedCalls(): string[] {
  const unit = readFileSync(join(REPOSITORY_ROOT, 'deploy/debian/quoin.service'), 'utf8');
  return ['@default', .../^SystemCallFilter=(.+)$/m.exec(unit)![1]!.split(' ')].flatMap(callsOf);
}

/** Writes, defragments and backs up, and returns the member's log and the report of `doctor`. */
async function serveUnder(t: TestContext, calls: readonly string[]): Promise<[string, string]> {
  const archive = tempDir('archive');
  const member = await MemberProcess.launch('quoin', {
    launcher: [PYTHON, '-c', UNDER_FILTER, calls.join(' ')],
    flags: [`--backup-url=${archive}`],
  });
  t.after(() => member.kill9());
  const endpoints = `--endpoints=${member.endpoint}`;
  await succeeds('quoinctl', [endpoints, 'put', 'key', 'value']);
  await succeeds('quoinctl', [endpoints, 'defrag']);
  await archived(await archiveAt(archive), 2);
  const { stdout } = await runCommand(join(REPOSITORY_ROOT, 'bin/quoinctl'), [endpoints, 'doctor']);
  return [member.log, stdout];
}

test('the unit allows every call that a member needs', { skip }, async (t) => {
  const [log, report] = await serveUnder(t, allowedCalls());
  assert.doesNotMatch(log, /EPERM|not permitted/);
  assert.doesNotMatch(report, /page cache/);
});

test('a member that may not call mincore says so once, and doctor reports it', { skip }, async (t) => {
  const calls = allowedCalls().filter((call) => call !== 'mincore');
  const [log, report] = await serveUnder(t, calls);
  assert.equal(log.match(WARNING)?.length, 1);
  assert.match(report, /page cache.*mincore/s);
});
