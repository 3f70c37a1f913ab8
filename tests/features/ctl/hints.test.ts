/** What the programs suggest after a mistake, and what a shell completes from a cluster. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readServerConfig } from '../../../src/host/config/server-config.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import {
  ClusterProcess,
  eventually,
  findInPath,
  REPOSITORY_ROOT,
  runCommand,
} from '../../support/harness/index.ts';

const QUOINCTL = join(REPOSITORY_ROOT, 'bin/quoinctl');
const OPTIONS = { timeoutMs: 60_000 };
const ctl = (line: string) => runCommand(QUOINCTL, line.split(' '), OPTIONS);

test('a mistyped flag takes two lines', async () => {
  const { code, stdout, stderr } = await ctl('get a --prefx');
  const expected =
    "Error: unknown flag: --prefx (did you mean --prefix?)\nRun 'quoinctl get --help' for usage.\n";
  assert.deepEqual([code, stdout, stderr], [1, '', expected]);
});

test('commands of other tools give a hint to ours', async () => {
  for (const [typed, meant] of Object.entries({
    set: 'put',
    rm: 'del',
    list: 'ls',
    search: 'find',
    'member rm': 'remove',
  }))
    assert.match((await ctl(typed)).stderr, new RegExp(`this\\?\n\t${meant}\n\n`));
  assert.throws(() => readServerConfig(['--console'], {}), /did you mean --listen-console-urls\?/);
});

test('without a leader, ls names the flag with which it works', async (t) => {
  const cluster = await ClusterProcess.launch('quoin', { size: 2 });
  t.after(() => cluster.stop());
  const endpoints = `--endpoints=${cluster.members[0]!.endpoint}`;
  await ctl(`put a 1 ${endpoints}`);
  await cluster.members[1]!.kill9();
  await eventually(async () =>
    assert.match((await ctl(`ls --command-timeout=1s ${endpoints}`)).stderr, /--consistency=s.*\nError: /),
  );
  assert.equal((await ctl(`ls --consistency=s ${endpoints}`)).stdout, 'a\n');
});

/** Each prints the completions of the line in $1. A function stands in for zsh's completion system, which needs a terminal. */
// biome-ignore-start lint/suspicious/noTemplateCurlyInString: these are shell scripts
const SHELLS = {
  bash: ['', 'COMP_LINE=$1 COMP_POINT=${#1} COMP_WORDS=($1); _quoinctl; echo "${COMPREPLY[@]}"'],
  zsh: [
    'compdef() { :; }; compadd() { shift $@[(i)--]; all+=(${(q)@}); }',
    'words=(${(z)1}); CURRENT=$#words; _quoinctl; print -r -- $all',
  ],
} as const;
// biome-ignore-end lint/suspicious/noTemplateCurlyInString: see above

for (const [shell, [before, after]] of Object.entries(SHELLS)) {
  test(`${shell} completes keys and formats`, {
    skip: !findInPath(shell) && `there is no ${shell}`,
  }, async () => {
    await using server = await startServer({ memory: true });
    await using client = connect(server.endpoints[0]!);
    for (const key of ['/app/db/url', '/app/x $(y)', '/app/z\x1b', '/other', 'user:1'])
      await client.put(key, '');
    const script = [before, (await ctl(`completion ${shell}`)).stdout, after].join('\n');
    const complete = async (words: string) => {
      const line = `${QUOINCTL} --endpoints ${server.endpoints[0]} ${words}`;
      return (await runCommand(findInPath(shell)!, ['-c', script, shell, line], OPTIONS)).stdout.trim();
    };
    assert.equal(await complete('get -w j'), 'json');
    assert.equal(await complete('get /a'), '/app/');
    assert.equal(await complete('del --prefix /app/'), '/app/db/ /app/x\\ \\$\\(y\\)');
    assert.equal(await complete('get user:'), shell === 'bash' ? '1' : 'user:1');
  });
}
