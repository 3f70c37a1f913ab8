/** The examples in docs/tutorials/client.md: they compile, they run, and they print what their comments say. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import {
  MemberProcess,
  REPOSITORY_ROOT,
  removeDir,
  runCommand,
  skipWithoutServer,
} from '../../support/harness/index.ts';

interface Example {
  readonly heading: string;
  readonly code: string;
  /** The comments after `console.log`, joined. */
  readonly prints: string;
}

const FACE = join(REPOSITORY_ROOT, 'src/programs/exports/client.ts');
const skip = skipWithoutServer('quoin');
const page = readFileSync(join(REPOSITORY_ROOT, 'docs/tutorials/client.md'), 'utf8');

function examplesOf(text: string): Example[] {
  const examples: Example[] = [];
  let heading = '';
  for (const match of text.matchAll(/^#+ (.+)$|^```ts\n([\s\S]*?)^```$/gm)) {
    if (match[1] !== undefined) heading = match[1];
    else examples.push({ heading, code: match[2]!, prints: printsOf(match[2]!) });
  }
  return examples;
}

function printsOf(code: string): string {
  return [...code.matchAll(/console\.log\(.*\).*; \/\/ (.+)$/gm)].map((match) => match[1]).join(' ');
}

/** A module of its own, with a client unless it makes one. */
function moduleOf({ code }: Example, endpoint: string): string {
  const own = code.includes('import { connect }');
  const head = own
    ? ''
    : `import { connect } from 'quoin/client';\nawait using client = connect('${endpoint}');\n`;
  const whole = head + code.replaceAll('127.0.0.1:2379', endpoint);
  return `${whole.replaceAll("'quoin/client'", `'${pathToFileURL(FACE).href}'`)}\nexport {};\n`;
}

const TSCONFIG = {
  compilerOptions: {
    target: 'ES2026',
    lib: ['ES2026', 'ESNext.Disposable'],
    module: 'ESNext',
    moduleResolution: 'bundler',
    strict: true,
    skipLibCheck: true,
    types: ['node'],
    typeRoots: [join(REPOSITORY_ROOT, 'node_modules/@types')],
    noEmit: true,
    allowImportingTsExtensions: true,
  },
  include: ['*.ts'],
};

const examples = examplesOf(page);
// Inside the checkout, so that the compiler finds the types of Node.js.
const folder = join(REPOSITORY_ROOT, 'dist', `examples-${process.pid}`);
let member: MemberProcess;

before(async () => {
  if (skip !== false) return;
  member = await MemberProcess.launch('quoin');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(TSCONFIG));
  for (const [i, example] of examples.entries()) {
    // The compiler looks for types at paths, not at URLs.
    const source = moduleOf(example, member.endpoint).replaceAll(pathToFileURL(FACE).href, FACE);
    writeFileSync(join(folder, `example${i}.ts`), source);
  }
  const compiler = join(REPOSITORY_ROOT, 'node_modules/typescript/bin/tsc');
  const { code, stdout } = await runCommand(process.execPath, [compiler, '-p', folder], {
    timeoutMs: 300_000,
  });
  assert.equal(code, 0, stdout);
});

after(async () => {
  if (skip !== false) return;
  await member.stop('SIGKILL');
  removeDir(member.dataDir);
  rmSync(folder, { recursive: true, force: true });
});

for (const [i, { heading, prints }] of examples.entries()) {
  test(`${heading}, example ${i + 1}`, { skip }, async () => {
    const file = join(folder, `example${i}.ts`);
    // An example writes a file with a fixed name, which may belong to another user in the shared folder.
    const options = { env: { TMPDIR: folder }, timeoutMs: 120_000 };
    const { code, stdout, stderr } = await runCommand(process.execPath, [file], options);
    assert.equal(stderr, '');
    assert.equal(code, 0);
    assert.equal(stdout.trim().split(/\s+/).join(' '), prints.split(/\s+/).join(' '));
  });
}

test('each link on the page has its heading', () => {
  const slugs = [...page.matchAll(/^#+ (.+)$/gm)].map((match) =>
    match[1]!.toLowerCase().replaceAll(' ', '-'),
  );
  const links = [...page.matchAll(/\]\(#([^)]+)\)/g)].map((match) => match[1]!);
  assert.ok(links.length > 10);
  assert.deepEqual(
    links.filter((link) => !slugs.includes(link)),
    [],
  );
});
