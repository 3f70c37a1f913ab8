/** The scripts of `completion`, asked in the shells themselves. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { findInPath, REPOSITORY_ROOT, runCommand } from '../../support/harness/index.ts';

const TIMEOUT_MS = 60_000;

const BASH = `for line in 'le' '--endpoints a:2379 lease gr' 'get lease --pre'; do
  COMP_WORDS=(quoinctl $line); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _quoinctl; echo "\${COMPREPLY[*]}"
done`;
/** Its completion system needs a terminal: two functions stand in for it. */
const ZSH_SYSTEM = `compdef() { :; }; compadd() { shift; print -r -- \${(M)@:#$words[CURRENT]*}; }`;
const ZSH = `for line in 'le' '--endpoints a:2379 lease gr' 'get lease --pre'; do
  words=(quoinctl \${=line}); CURRENT=$#words; _quoinctl
done`;
const FISH = `for line in 'le' '--endpoints a:2379 lease gr' 'get lease --pre'; complete -C "quoinctl $line"; end`;
const POWERSHELL = `'le', '--endpoints a:2379 lease gr', 'get lease --pre' | ForEach-Object {
  $line = "quoinctl $_"
  (TabExpansion2 -inputScript $line -cursorColumn $line.Length).CompletionMatches.CompletionText
}`;

async function completion(...args: string[]): Promise<string> {
  const quoinctl = join(REPOSITORY_ROOT, 'bin/quoinctl');
  const { code, stdout, stderr } = await runCommand(quoinctl, ['completion', ...args], {
    timeoutMs: TIMEOUT_MS,
  });
  assert.equal(code, 0, stderr);
  return stdout;
}

for (const [name, program, flags, questions] of [
  ['bash', 'bash', ['-c'], BASH],
  ['zsh', 'zsh', ['-fc', `${ZSH_SYSTEM}; eval "$0"`], ZSH],
  ['fish', 'fish', ['--no-config', '-c'], FISH],
  ['powershell', 'pwsh', ['-NoProfile', '-Command'], POWERSHELL],
] as const) {
  const path = findInPath(program);
  test(`${name} completes`, { skip: path === undefined && `there is no ${program}` }, async () => {
    const words = [...flags, `${await completion(name)}\n${questions}`];
    const { stdout, stderr } = await runCommand(path!, words, { timeoutMs: TIMEOUT_MS });
    assert.deepEqual([stdout, stderr], ['lease\ngrant\n--prefix\n', '']);
  });
}

test('a shell that it does not know is an error', async () => {
  await assert.rejects(completion('nonsense'), /completion takes one of bash, fish, powershell, zsh/);
});
