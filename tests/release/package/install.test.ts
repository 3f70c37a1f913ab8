/**
 * The package as its users get it: packed in a clean clone, and installed from git. Each is put into an empty project
 * outside of the checkout, must start a member by its program and in the process, and must be understood by TypeScript.
 * Wants the package registry.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, cpSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, test } from 'node:test';
import { startServer } from '../../../src/programs/exports/server.ts';
import {
  eventually,
  freePort,
  httpGet,
  installedEtcdctls,
  REPOSITORY_ROOT,
  removeDir,
  runCommand,
  tempDir,
} from '../../support/harness/index.ts';
import { exchangeOfTypes } from './exchange-of-types.ts';

const MINUTES = 60_000;
/** Has git read the checkout of any owner. */
const GIT = { GIT_CONFIG_COUNT: '1', GIT_CONFIG_KEY_0: 'safe.directory', GIT_CONFIG_VALUE_0: '*' };

let folder = '';
before(() => {
  folder = tempDir('package');
});
after(() => removeDir(folder));

async function run(cwd: string, command: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(command, args, { cwd, env: GIT, timeoutMs: 8 * MINUTES });
  assert.equal(code, 0, `${command} ${args.join(' ')}\n${stdout}\n${stderr}`);
  return stdout;
}

/** An empty project that has the package. */
async function projectWith(name: string, source: string): Promise<string> {
  const project = join(folder, name);
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "name": "project", "private": true }\n');
  await run(project, 'npm', 'install', '--no-audit', '--no-fund', '--allow-git=all', source);
  return project;
}

async function served(url: string): Promise<void> {
  await eventually(async () => assert.equal((await httpGet(url)).status, 200), MINUTES);
}

function ended(child: ChildProcess): Promise<void> {
  return new Promise((resolve) => void child.on('close', () => resolve()));
}

/** Runs the installed `quoin` in an empty directory, and uses it with etcd's own client. */
async function checkProgram(project: string): Promise<void> {
  const [clients, peers] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const consoleUrl = `http://127.0.0.1:${await freePort()}`;
  const flags = [
    `--listen-console-urls=${consoleUrl}`,
    `--listen-client-urls=${clients}`,
    `--advertise-client-urls=${clients}`,
    `--listen-peer-urls=${peers}`,
    `--initial-advertise-peer-urls=${peers}`,
    `--initial-cluster=default=${peers}`,
  ];
  const program = join(project, 'node_modules', '.bin', 'quoin');
  const log = openSync(join(project, 'member.log'), 'w');
  const member = spawn(program, flags, { cwd: project, stdio: ['ignore', log, log] });
  const end = ended(member);
  try {
    await Promise.race([served(`${clients}/health`), end]);
    assert.equal(member.exitCode, null, readFileSync(join(project, 'member.log'), 'utf8'));
    assert.equal((await httpGet(`${clients}/lab/`)).status, 200, 'the Raft Lab is in the package');
    assert.equal((await httpGet(`${consoleUrl}/`)).status, 200, 'the console is in the package');
    const sbom = readFileSync(join(project, 'node_modules/quoin/dist/package/sbom.cdx.json'), 'utf8');
    for (const name of ['yaml', 'solid-js']) assert.match(sbom, new RegExp(`"pkg:npm/${name}@\\d+\\.`));
    for (const { path } of installedEtcdctls()) {
      assert.equal(await run(project, path, `--endpoints=${clients}`, 'put', 'greeting', 'hello'), 'OK\n');
    }
    const example = `
      import { connect } from 'quoin/client';
      const client = connect('${clients}');
      await client.put('name', 'Ada');
      console.log((await client.get('name')).value);
      await client.close();
    `;
    writeFileSync(join(project, 'client.mjs'), example);
    assert.equal(await run(project, 'node', 'client.mjs'), 'Ada\n');
  } finally {
    member.kill('SIGTERM');
    await end;
    closeSync(log);
  }
  assert.ok(readdirSync(project).includes('default.etcd'), 'the data are where the program was started');
}

const LIBRARY_USE = `
  const server = await startServer({ memory: true });
  const client = connect(server.endpoints);
  await client.put('name', 'Ada');
  const entry = await client.get('name');
  console.log(entry?.value);
  await client.close();
  await server.close();
`;

const FACADE_USE = `
  const server = await startServer({ memory: true });
  const client = new Etcd3({ hosts: [...server.endpoints] });
  await client.put('name').value('Ada');
  const name = await client.get('name').string();
  console.log(name);
  client.close();
  await server.close();
`;

/** The library from ES modules, from CommonJS, and from TypeScript as projects set it up. */
async function checkLibrary(
  project: string,
  { name, from, use, check }: { name: string; from: string; use: string; check: string },
): Promise<void> {
  const imports = `import { startServer } from 'quoin';\nimport { ${name} } from '${from}';\n`;
  writeFileSync(join(project, 'library.mjs'), imports + use);
  assert.equal(await run(project, 'node', 'library.mjs'), 'Ada\n');
  const requires = `const { startServer } = require('quoin');\nconst { ${name} } = require('${from}');\n`;
  writeFileSync(join(project, 'library.cjs'), `${requires}(async () => {${use}})();\n`);
  assert.equal(await run(project, 'node', 'library.cjs'), 'Ada\n');

  const typed = `${imports}async function main(): Promise<void> {${use}  ${check}\n}\nvoid main();\n`;
  writeFileSync(join(project, 'typed.mts'), typed);
  writeFileSync(join(project, 'typed.cts'), typed);
  const tsc = join(REPOSITORY_ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const types = join(REPOSITORY_ROOT, 'node_modules', '@types');
  const common = ['--noEmit', '--strict', '--target', 'es2022', '--types', 'node', '--typeRoots', types];
  await run(project, 'node', tsc, ...common, '--module', 'node16', 'typed.mts', 'typed.cts');
  const bundler = ['--module', 'esnext', '--moduleResolution', 'bundler'];
  await run(project, 'node', tsc, ...common, ...bundler, 'typed.mts');
}

/** Fixed versions, so that a release of theirs does not fail the gate. Vite is Vitest's peer. */
const RUNNERS = ['jest@30.5.2', 'vite@8.3.4', 'vitest@4.1.12'];
const TOOLS = ['esbuild@0.28.2', 'webpack@5.114.3', 'typescript@5.9.3'];

/** The examples of the documentation, by the three test runners that they are for. */
async function checkExamples(project: string): Promise<void> {
  await run(project, 'npm', 'install', '--no-audit', '--no-fund', ...RUNNERS, ...TOOLS);
  cpSync(join(REPOSITORY_ROOT, 'examples'), join(project, 'examples'), { recursive: true });
  writeFileSync(join(project, 'examples/package.json'), '{ "type": "module" }');
  const programs = [
    'service-discovery/discovery',
    'leader-job/job',
    'live-config/config',
    'work-queue/worker',
    'node-test',
  ];
  await run(project, 'node', '--test', ...programs.map((name) => `examples/${name}.test.ts`));
  await run(project, 'npx', 'vitest', 'run', 'examples/vitest.test.ts');
  await run(project, 'npx', 'jest', '--testMatch', '**/jest.test.cjs');
  await run(project, 'npx', 'jest', '--testMatch', '**/jest.test.cjs', '--config', FAKED_FROM_THE_START);
}

const FAKED_FROM_THE_START = JSON.stringify({ fakeTimers: { enableGlobally: true } });

/** The examples as programs, against a server. Each prints what it should, and ends when it is told to. */
async function checkExamplePrograms(project: string): Promise<void> {
  await using server = await startServer({ memory: true });
  const env = { ...process.env, ETCD_ENDPOINTS: server.endpoints.join() };
  const children: ChildProcess[] = [];
  const prints = async (expected: RegExp, example: string, ...args: string[]): Promise<void> => {
    const main = `examples/${example}/main.ts`;
    const child = spawn('node', [main, ...args], {
      cwd: project,
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
      timeout: MINUTES,
    });
    children.push(child);
    for await (const line of createInterface({ input: child.stdout }))
      if (expected.test(line)) return void child.stdout.resume();
    assert.fail(`${main} did not print ${expected}`);
  };
  await prints(/^serving/, 'service-discovery', 'serve');
  await prints(/^hello from/, 'service-discovery', 'call');
  await prints(/^a issued invoice 1$/, 'leader-job', 'a');
  await runCommand('node', ['examples/live-config/main.ts', 'set', '{"rateLimit":5}'], {
    cwd: project,
    env,
  });
  await prints(/"rateLimit":5/, 'live-config');
  await runCommand('node', ['examples/work-queue/main.ts', 'add', 'report'], { cwd: project, env });
  await prints(/^finished report$/, 'work-queue');
  for (const child of children.reverse()) {
    child.kill('SIGTERM');
    await ended(child);
    assert.equal(child.exitCode, 0, child.spawnargs.join(' '));
  }
}

/** A bundle serves from memory anywhere, and from a data directory where the native packages are installed. */
async function checkBundles(project: string): Promise<void> {
  const program = `import { startServer } from 'quoin';
    import { connect } from 'quoin/client';
    (async () => {${LIBRARY_USE.replace('{ memory: true }', 'JSON.parse(process.argv[2])')}})();`;
  writeFileSync(join(project, 'app.mjs'), program);
  const esbuild = ['esbuild', 'app.mjs', '--bundle', '--platform=node', '--log-level=error'];
  await run(project, 'npx', ...esbuild, '--outfile=bundles/esbuild.cjs');
  await run(project, 'npx', ...esbuild, '--outfile=bundles/esbuild.mjs', '--format=esm');
  const output = { path: join(project, 'bundles'), filename: 'webpack.cjs' };
  const config = JSON.stringify({
    mode: 'production',
    optimization: { minimize: false },
    target: 'node',
    entry: './app.mjs',
    output,
  });
  const webpack = `require('webpack')(${config}, (error, stats) => { if (error || stats.hasErrors()) throw error ?? stats.toString(); })`;
  await run(project, 'node', '-e', webpack);
  cpSync(join(project, 'bundles'), join(folder, 'elsewhere'), { recursive: true });
  for (const bundle of ['esbuild.cjs', 'esbuild.mjs', 'webpack.cjs']) {
    assert.equal(await run(folder, 'node', `elsewhere/${bundle}`, '{"memory":true}'), 'Ada\n', bundle);
    const durable = JSON.stringify({ dataDir: `${bundle}.data`, listen: 'http://127.0.0.1:0' });
    assert.equal(await run(project, 'node', `bundles/${bundle}`, durable), 'Ada\n', bundle);
  }
}

/** TypeScript 5 with `"module": "commonjs"` does not read `exports`. */
async function checkOldResolution(project: string): Promise<void> {
  const program = `import { startServer } from 'quoin';
    import { connect } from 'quoin/client';
    import { Etcd3 } from 'quoin/etcd3';
    import { simulate } from 'quoin/testing';
    void startServer().then(({ endpoints }) => [connect(endpoints), new Etcd3({ hosts: endpoints })]);
    void simulate(1).then(async (cluster) => (await cluster.until(() => cluster.leader)).crash());`;
  writeFileSync(join(project, 'old.ts'), program);
  const types = ['--types', 'node', '--typeRoots', join(REPOSITORY_ROOT, 'node_modules', '@types')];
  await run(
    project,
    'npx',
    'tsc',
    '--noEmit',
    '--strict',
    '--module',
    'commonjs',
    '--target',
    'es2021',
    ...types,
    'old.ts',
  );
}

/** `quoin-client` installs nothing else, and has both clients in both module systems. */
async function checkClientPackage(clone: string): Promise<string> {
  await run(clone, 'npm', 'run', 'pack:client', '--', folder);
  const tarball = readdirSync(folder).find((name) => name.startsWith('quoin-client-'));
  const project = await projectWith('client-only', join(folder, tarball!));
  assert.deepEqual(readdirSync(join(project, 'node_modules')), ['.package-lock.json', 'quoin-client']);
  await using server = await startServer({ memory: true });
  const use = `void (async () => {
    await new Etcd3({ hosts: '${server.endpoints[0]}' }).put('name').value('Ada');
    const client = connect('${server.endpoints[0]}');
    console.log((await client.get('name'))?.value);
    client.close();
  })();`;
  const imports = `import { connect } from 'quoin-client'; import { Etcd3 } from 'quoin-client/etcd3'; ${use}`;
  const requires = `const { connect } = require('quoin-client'); const { Etcd3 } = require('quoin-client/etcd3'); ${use}`;
  assert.equal(await run(project, 'node', '--input-type=module', '-e', imports), 'Ada\n');
  assert.equal(await run(project, 'node', '--no-experimental-require-module', '-e', requires), 'Ada\n');
  writeFileSync(join(project, 'typed.cts'), imports);
  const tsc = join(REPOSITORY_ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const types = ['--types', 'node', '--typeRoots', join(REPOSITORY_ROOT, 'node_modules', '@types')];
  await run(project, 'node', tsc, '--noEmit', '--strict', '--module', 'node16', ...types, 'typed.cts');
  await checkReadme(project, 'quoin-client');
  return join(folder, tarball!);
}

/** The README's example, which is the same in both languages, with the client from `source`. */
async function checkReadme(project: string, source: string): Promise<void> {
  const [example, translated] = ['README.md', 'README.zh-CN.md'].map(
    (name) => /^```js\n(.*?)^```/ms.exec(readFileSync(join(REPOSITORY_ROOT, name), 'utf8'))![1]!,
  );
  assert.equal(translated, example);
  await using server = await startServer({ memory: true });
  const program = example!.replace('127.0.0.1:2379', server.endpoints[0]!).replace('quoin/client', source);
  assert.equal(await run(project, 'node', '--input-type=module', '-e', program), 'hello\n');
}

/** With the current TypeScript and the oldest that the manual names, each type of `quoin-client` is that of `quoin`. */
async function checkTypesOfBoth(project: string, clientTarball: string): Promise<void> {
  const manual = readFileSync(join(REPOSITORY_ROOT, 'docs/tutorials/client.md'), 'utf8');
  const [, oldest] = /TypeScript (\d+\.\d+) or newer/.exec(manual)!;
  await run(project, 'npm', 'install', '--no-audit', '--no-fund', clientTarball, `typescript@~${oldest}`);
  const files = ['both.mts', 'both.cts'];
  for (const file of files)
    writeFileSync(join(project, file), exchangeOfTypes(join(project, 'node_modules')));
  const types = ['--types', 'node', '--typeRoots', join(REPOSITORY_ROOT, 'node_modules', '@types')];
  const flags = ['--noEmit', '--strict', '--target', 'es2022', '--module', 'node16', ...types];
  for (const root of [project, REPOSITORY_ROOT])
    await run(project, 'node', join(root, 'node_modules/typescript/bin/tsc'), ...flags, ...files);
}

test('packed in a clean clone, it installs and runs', async () => {
  const clone = join(folder, 'clone');
  await run(folder, 'git', 'clone', '--quiet', REPOSITORY_ROOT, clone);
  await run(clone, 'npm', 'pack', '--pack-destination', folder);
  const tarball = readdirSync(folder).find((name) => name.endsWith('.tgz'));
  assert.ok(tarball !== undefined, 'npm pack made a file');
  const names = (await run(folder, 'tar', 'tzf', tarball)).split('\n');
  assert.deepEqual(
    names.filter((name) => /\.test\.|fixture/.test(name)),
    [],
    'no tests in the package',
  );
  const project = await projectWith('from-tarball', join(folder, tarball));
  await checkProgram(project);
  await checkLibrary(project, {
    name: 'connect',
    from: 'quoin/client',
    use: LIBRARY_USE,
    check: 'const value: string | undefined = entry?.value; void value;',
  });
  await checkLibrary(project, {
    name: 'Etcd3',
    from: 'quoin/etcd3',
    use: FACADE_USE,
    check: 'const value: string | null = name; void value;',
  });
  await checkExamples(project);
  await checkExamplePrograms(project);
  await checkBundles(project);
  await checkOldResolution(project);
  await checkReadme(project, 'quoin/client');
  await checkTypesOfBoth(project, await checkClientPackage(clone));
});

test('installed from git, it runs', async () => {
  const project = await projectWith('from-git', `git+file://${REPOSITORY_ROOT}`);
  await checkProgram(project);
});
