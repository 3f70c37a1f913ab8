/**
 * Programs that were written for the last release still compile and run. The programs are that release's own: the examples in its
 * documentation, and its tests of the client. They are read from the repository's history.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { startServer } from '../../../src/programs/exports/server.ts';
import { LAST_RELEASE } from '../../faults/robustness/released-program.ts';
import { freePort, REPOSITORY_ROOT, removeDir, runCommand } from '../../support/harness/index.ts';

const RELEASE = LAST_RELEASE.commit;
const GIT = ['-c', 'safe.directory=*', '-C', REPOSITORY_ROOT];
const hasHistory = spawnSync('git', [...GIT, 'cat-file', '-e', RELEASE]).status === 0;
const options = { skip: !hasHistory && "the repository's history is not here" };

/** Inside dist, so that the programs find the types of Node.js. */
const folder = join(REPOSITORY_ROOT, 'dist', `released-${process.pid}`);
after(() => removeDir(folder));

const FACES = { quoin: 'server', client: 'client', testing: 'testing', etcd3: 'etcd3' };

function released(path: string): string {
  return execFileSync('git', [...GIT, 'show', `${RELEASE}:${path}`], { encoding: 'utf8' });
}

function write(name: string, source: string): string {
  const faceOf = (face = 'quoin') =>
    join(REPOSITORY_ROOT, 'src/programs/exports', `${FACES[face as 'quoin']}.ts`);
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  const resolved = source
    .replace(/from 'quoin(?:\/(\w+))?'/g, (_, face?: string) => `from '${faceOf(face)}'`)
    .replace(/(from '\.[^']*)\.js'/g, "$1.ts'")
    .replaceAll("'../../../src/", `'${REPOSITORY_ROOT}/src/`)
    .replaceAll("'../../support/", `'${REPOSITORY_ROOT}/tests/support/`);
  writeFileSync(path, resolved);
  return path;
}

/** Runs a program, and returns its words. Warnings count as failures. */
async function outputOf(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(process.execPath, args, {
    cwd: folder,
    env: { TMPDIR: folder },
    timeoutMs: 200_000,
  });
  assert.deepEqual([code, stderr], [0, ''], `${args.join(' ')}\n${stdout}`);
  return stdout.trim().split(/\s+/).join(' ');
}

function blocksOf(page: string, language: string): string[] {
  return [...released(page).matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)].flatMap(([, kind, code]) =>
    kind === language ? [code!] : [],
  );
}

test(
  'its TypeScript compiles, its names are exported, and its examples print the same',
  options,
  async () => {
    await using server = await startServer({ memory: true });
    const examples = blocksOf('docs/tutorials/client.md', 'ts');
    assert.ok(examples.length > 10);
    for (const [i, code] of examples.entries()) {
      const head =
        "import { connect } from 'quoin/client';\nawait using client = connect('127.0.0.1:2379');\n";
      const whole = code.includes('import { connect }') ? code : head + code;
      write(`example${i}.ts`, whole.replaceAll('127.0.0.1:2379', server.endpoints[0]!));
    }
    for (const name of ['admin', 'follow', 'kv', 'lease', 'list', 'lock', 'transaction', 'txn', 'watch']) {
      write(`${name}.ts`, released(`tests/features/client/${name}.test.ts`));
    }
    write('scenarios.ts', released('tests/features/client/scenarios.ts'));
    write('simulate.ts', released('tests/simulated/simulate/simulate.test.ts'));
    for (const face of Object.keys(FACES)) {
      const names = [...released(`docs/reference/${face}.md`).matchAll(/^### (.+)$/gm)].map(
        (match) => match[1],
      );
      assert.ok(names.length > 0, face);
      write(
        `names-${face}.ts`,
        `export type { ${names.join()} } from '${face === 'quoin' ? face : `quoin/${face}`}';`,
      );
    }
    const language = {
      target: 'ES2026',
      lib: ['ES2026', 'ESNext.Disposable'],
      module: 'NodeNext',
      types: ['node'],
    };
    const compilerOptions = {
      ...language,
      strict: true,
      // Our source, which these programs import, needs it.
      exactOptionalPropertyTypes: true,
      skipLibCheck: true,
      noEmit: true,
      allowImportingTsExtensions: true,
    };
    write('tsconfig.json', JSON.stringify({ compilerOptions, include: ['*.ts'] }));
    await outputOf(join(REPOSITORY_ROOT, 'node_modules/typescript/bin/tsc'), '-p', folder);
    for (const [i, code] of examples.entries()) {
      const comments = [...code.matchAll(/console\.log\(.*\).*; \/\/ (.+)$/gm)].map((match) => match[1]);
      assert.equal(await outputOf(`example${i}.ts`), comments.join(' '));
    }
    await outputOf('simulate.ts');
  },
);

test('its JavaScript examples run', options, async () => {
  await using server = await startServer({ memory: true });
  const examples = ['embed', 'simulate', 'etcd3'].flatMap((page) => blocksOf(`docs/guides/${page}.md`, 'js'));
  for (const [i, code] of examples.entries()) {
    const placed = code
      .replaceAll('12379', String(await freePort()))
      .replaceAll('12380', String(await freePort()))
      .replaceAll(/http:\/\/127\.0\.0\.1:2379\b/g, server.endpoints[0]!);
    assert.equal(
      await outputOf(write(`example${i}.mjs`, placed)),
      code.includes('console.log') ? 'hello' : '',
    );
  }
  await outputOf(write('node-test.mjs', released('examples/node-test.test.mjs')));
});
