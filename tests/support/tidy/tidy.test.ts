/**
 * The house rules that a compiler cannot hold, as tests: layers and cycles, clocks and randomness, file and function
 * sizes, leftovers, and documents that must name every folder. Each message says what to do instead.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { REPOSITORY_ROOT as root } from '../harness/repository.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const layers = JSON.parse(read('layers.json')) as {
  groups: Record<string, Record<string, string[]>>;
  purePackagesOf: Record<string, string[]>;
  nodeModulesAllowedIn: string[];
  mayNameFiles: string[];
};

/** What each folder may import, from the bottom up. */
const ROWS: Record<string, string[]> = Object.assign({}, ...Object.values(layers.groups));

/** `src/raft` is a group and a folder at once. */
const folderOf = (path: string): string => path.split('/')[path.startsWith('src/raft/') ? 1 : 2]!;

const groupOf = (folder: string): string =>
  Object.keys(layers.groups).find((name) => folder in layers.groups[name]!)!;

/** The other groups that a group imports. */
function groupsBelow(group: string): string[] {
  const imported = new Set(Object.values(layers.groups[group]!).flat().map(groupOf));
  return [...imported].filter((other) => other !== group);
}

function pathOf(folder: string): string {
  const group = groupOf(folder);
  return group === folder ? `src/${folder}` : `src/${group}/${folder}`;
}

/** Files may have this many lines; what is listed is a debt that can only shrink. */
const FILE_LINES_MAX = 500;
const FUNCTION_LINES_MAX = 70;

interface Source {
  /** Path from the repository's root, with forward slashes. */
  readonly path: string;
  readonly folder: string;
  readonly text: string;
  readonly isTest: boolean;
}

function sourcesBelow(folder: string): Source[] {
  const found: Source[] = [];
  if (!existsSync(join(root, folder))) return found;
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) {
      found.push(...sourcesBelow(path));
    } else if (/\.tsx?$/.test(entry.name)) {
      found.push({
        path,
        folder: folderOf(path),
        text: readFileSync(join(root, path), 'utf8'),
        isTest: /\.(test|fuzz|conformance)\.ts$/.test(entry.name),
      });
    }
  }
  return found;
}

const sources = sourcesBelow('src');
const everything = [
  ...sources,
  ...sourcesBelow('tests'),
  ...sourcesBelow('bench'),
  ...sourcesBelow('scripts'),
  ...sourcesBelow('web'),
];

/** The module specifiers a file imports or re-exports. */
function importsOf(text: string): string[] {
  const found: string[] = [];
  for (const match of text.matchAll(/^\s*(?:import|export)\s[^;'"]*?from\s+['"]([^'"]+)['"]/gm))
    found.push(match[1]!);
  for (const match of text.matchAll(/^\s*import\s+['"]([^'"]+)['"]/gm)) found.push(match[1]!);
  for (const match of text.matchAll(/\bimport\(\s*['"]([^'"]+)['"]\s*\)/g)) found.push(match[1]!);
  return found;
}

function resolveImport(from: string, specifier: string): string {
  return relative(root, join(root, dirname(from), specifier)).replace(/\\/g, '/');
}

/** Source without comments and string contents, so that words in them do not count. */
function codeOf(text: string): string {
  return text
    .replace(/\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/[^\n]/g, ' '))
    .replace(/(^|[^:'"`])\/\/[^\n]*/g, '$1');
}

test('every folder under src has a row in layers.json, and no other', () => {
  assert.deepEqual([...new Set(sources.map(({ folder }) => folder))].sort(), Object.keys(ROWS).sort());
  assert.deepEqual(
    sources.map(({ path }) => path).filter((path) => !path.startsWith(`${pathOf(folderOf(path))}/`)),
    [],
  );
});

test('arrows point down: a folder imports only what its row allows, through the index', () => {
  const problems: string[] = [];
  for (const source of sources) {
    if (source.isTest) continue;
    const allowed = ROWS[source.folder] ?? [];
    for (const specifier of importsOf(source.text)) {
      if (!specifier.startsWith('.')) {
        const isPure = layers.purePackagesOf[source.folder]?.includes(specifier);
        if (!isPure && !layers.nodeModulesAllowedIn.includes(source.folder)) {
          problems.push(
            `${source.path} imports ${specifier}: only ${layers.nodeModulesAllowedIn.join(', ')} may use modules`,
          );
        }
        continue;
      }
      const target = resolveImport(source.path, specifier);
      const folder = folderOf(target);
      if (!target.startsWith('src/')) {
        problems.push(`${source.path} imports ${target}, which is not part of the product`);
      } else if (folder === source.folder) {
        if (target === `${pathOf(folder)}/index.ts` && source.path !== `${pathOf(folder)}/index.ts`) {
          problems.push(`${source.path} imports its own index: import the file itself`);
        }
      } else if (!allowed.includes(folder)) {
        problems.push(
          `${source.path} imports ${folder}: ${source.folder} may import ${allowed.join(', ') || 'nothing'}`,
        );
      } else if (!layers.mayNameFiles.includes(source.folder) && target !== `${pathOf(folder)}/index.ts`) {
        problems.push(`${source.path} imports ${target}: another folder is imported through its index.ts`);
      }
    }
  }
  assert.deepEqual(problems, []);
});

/** The files that a source imports by a relative path. */
function targetsOf({ path, text }: Source): string[] {
  return importsOf(text)
    .filter((specifier) => specifier.startsWith('.'))
    .map((specifier) => resolveImport(path, specifier));
}

test('layers.json lists only arrows that exist, and each points to an earlier row', () => {
  const problems: string[] = [];
  const rows = Object.keys(ROWS);
  for (const [folder, row] of Object.entries(ROWS)) {
    const own = sources.filter((source) => source.folder === folder && !source.isTest);
    const imported = new Set(own.flatMap(targetsOf).map(folderOf));
    for (const other of row) {
      if (!imported.has(other)) problems.push(`${folder} does not import ${other}: remove it from the row`);
      if (rows.indexOf(other) >= rows.indexOf(folder))
        problems.push(`${folder} imports ${other}, a later row`);
    }
  }
  assert.deepEqual(problems, []);
});

test('member and the groups that it imports are pure', () => {
  const pure = new Set(['member']);
  for (const group of pure) for (const other of groupsBelow(group)) pure.add(other);
  assert.deepEqual([...pure].sort(), ['base', 'member', 'raft', 'rpc', 'store']);
  assert.deepEqual(
    layers.nodeModulesAllowedIn.filter((folder) => pure.has(groupOf(folder))),
    [],
  );
});

test('the compiler checks the purity of every folder that may not use modules', () => {
  const { exclude } = JSON.parse(read('tsconfig.pure.json')) as { exclude: string[] };
  const isExcluded = (folder: string): boolean =>
    exclude.some((pattern) => `${pathOf(folder)}/`.startsWith(pattern.replace(/\*\*$/, '')));
  assert.deepEqual(Object.keys(ROWS).filter(isExcluded).sort(), [...layers.nodeModulesAllowedIn].sort());
});

test('host and simulation never import each other, and clients and admin never import member', () => {
  const forbidden = { host: 'simulation', simulation: 'host', clients: 'member', admin: 'member' };
  assert.deepEqual(
    Object.entries(forbidden).filter(([group, other]) => groupsBelow(group).includes(other)),
    [],
  );
});

test('the diagram in ARCHITECTURE.md has the groups of layers.json, each above those that it imports', () => {
  const lines = read('docs/ARCHITECTURE.md').split('```')[1]!.split('\n');
  const boxes = lines.flatMap((line, row) =>
    Array.from(line.matchAll(/\| (\w+): ([^|]+)/g), ([, group, folders]) => ({
      group: group!,
      folders,
      row,
    })),
  );
  assert.deepEqual(
    Object.fromEntries(boxes.map(({ group, folders }) => [group, folders!.trim().split(' ').sort()])),
    Object.fromEntries(
      Object.entries(layers.groups).map(([group, rows]) => [group, Object.keys(rows).sort()]),
    ),
  );
  const problems = boxes.flatMap(({ group, row }) =>
    boxes
      .filter((other) => other.row <= row && groupsBelow(group).includes(other.group))
      .map((other) => `${group} imports ${other.group}, which is not in a lower row`),
  );
  assert.deepEqual(problems, []);
});

test('the paths that the guides for contributors name exist', () => {
  const pages = ['docs/contributing', 'docs/design'].flatMap((folder) =>
    readdirSync(join(root, folder)).map((name) => `${folder}/${name}`),
  );
  const text = ['docs/ARCHITECTURE.md', 'CONTRIBUTING.md', 'tests/README.md', ...pages].map(read).join('\n');
  const paths = Array.from(text.matchAll(/`((?:src|tests|web|scripts)\/[\w./-]+)`/g), ([, path]) => path!);
  assert.deepEqual(
    paths.filter((path) => !existsSync(join(root, path))),
    [],
  );
});

test("the pages import only the Lab's engine, the console's protocol, key-file and stdx", () => {
  const allowed = [
    'src/simulation/lab/index.ts',
    'src/admin/console/protocol.ts',
    'src/admin/key-file/index.ts',
    'src/base/stdx/index.ts',
  ];
  const problems: string[] = [];
  for (const source of sourcesBelow('web').filter(({ path }) => !path.endsWith('config.ts'))) {
    for (const specifier of importsOf(source.text)) {
      if (!specifier.startsWith('.')) continue;
      const target = resolveImport(source.path, specifier);
      const isPage = target.startsWith('web/');
      if (!source.isTest && !isPage && !allowed.includes(target)) {
        problems.push(`${source.path} imports ${target}: import from ${allowed.join(', ')}`);
      }
    }
  }
  assert.deepEqual(problems, []);
});

test('no import cycles in src or web, type imports and lazy imports included', () => {
  const graph = new Map<string, string[]>();
  for (const source of [...sources, ...sourcesBelow('web')]) graph.set(source.path, targetsOf(source));
  const state = new Map<string, 'open' | 'done'>();
  const trail: string[] = [];
  const visit = (path: string): void => {
    if (state.get(path) === 'done') return;
    if (state.get(path) === 'open') {
      assert.fail(`import cycle: ${[...trail.slice(trail.indexOf(path)), path].join(' -> ')}`);
    }
    state.set(path, 'open');
    trail.push(path);
    for (const next of graph.get(path) ?? []) visit(next);
    trail.pop();
    state.set(path, 'done');
  };
  for (const path of graph.keys()) visit(path);
});

// The rest of the platform (timers, process, buffers) is not even a name where tsconfig.pure.json compiles.
test('time and chance enter through ports only', () => {
  const problems: string[] = [];
  for (const source of sources) {
    if (source.isTest || layers.nodeModulesAllowedIn.includes(source.folder)) continue;
    const code = codeOf(source.text);
    for (const banned of ['Date.now', 'Math.random', 'new Date(']) {
      if (code.includes(banned))
        problems.push(`${source.path} uses ${banned}: take platform/Clock or platform/Random`);
    }
  }
  assert.deepEqual(problems, []);
});

test('an index lists its names by hand', () => {
  const problems = sources
    .filter((source) => /export\s+\*/.test(codeOf(source.text)))
    .map((source) => source.path);
  assert.deepEqual(problems, []);
});

test('files keep one purpose: at most 500 lines', () => {
  const problems = everything
    .filter((source) => source.text.split('\n').length - 1 > FILE_LINES_MAX)
    .map((source) => `${source.path} has ${source.text.split('\n').length - 1} lines: split it by purpose`);
  assert.deepEqual(problems, []);
});

test('functions are at most 70 lines', () => {
  const problems: string[] = [];
  for (const source of [...sources, ...sourcesBelow('web')]) {
    if (source.isTest) continue;
    const lines = source.text.split('\n');
    for (let i = 0; i < lines.length; i++) {
      const opening =
        /^( *)(?:export )?(?:async )?(?:function\b|(?:static |override |private |async |get |set )*[#\w]+\([^;]*\)?(?:: [^=;]+)? ?\{$)/.exec(
          lines[i]!,
        );
      // A call that is given a function is no function.
      if (opening === null || lines[i]!.endsWith('=> {')) continue;
      if (/^ *(?:if|for|while|switch|catch|return|else)\b/.test(lines[i]!)) continue;
      const close = `${opening[1]}}`;
      let end = i + 1;
      while (end < lines.length && lines[end] !== close && lines[end] !== `${close},`) end++;
      if (end < lines.length && end - i - 1 > FUNCTION_LINES_MAX) {
        problems.push(`${source.path}:${i + 1} has ${end - i - 1} lines: ${lines[i]!.trim()}`);
      }
    }
  }
  assert.deepEqual(problems, []);
});

test('no leftovers, no machine paths', () => {
  const marks = [/\b(?:TO)DO\b/, /\bFIX(?:ME)\b/, /\bX{3}\b/, new RegExp('/wor' + 'k/')];
  const problems: string[] = [];
  for (const source of everything) {
    for (const mark of marks) if (mark.test(source.text)) problems.push(`${source.path} matches ${mark}`);
  }
  assert.deepEqual(problems, []);
});

test('the code map in ARCHITECTURE.md has a row for every folder, in the order of layers.json', () => {
  const rows = read('docs/ARCHITECTURE.md').matchAll(/^\| `src\/(?:\w+\/)?([\w-]+)` \|/gm);
  assert.deepEqual(
    Array.from(rows, ([, folder]) => folder),
    Object.keys(ROWS),
  );
});

test('every dependency is argued for in DEPENDENCIES.md', () => {
  const pack = JSON.parse(read('package.json')) as Record<string, Record<string, string>>;
  const text = read('docs/DEPENDENCIES.md');
  const names = Object.keys({
    ...pack['dependencies'],
    ...pack['optionalDependencies'],
    ...pack['devDependencies'],
  });
  assert.deepEqual(
    names.filter((name) => !text.includes(`\`${name}\``)),
    [],
  );
});

const SCRIPTS = Object.keys((JSON.parse(read('package.json')) as { scripts: object }).scripts);

test('a guide names every npm script', () => {
  const text = ['CONTRIBUTING.md', 'tests/README.md', 'bench/README.md', 'docs/RELEASING.md']
    .map(read)
    .join('\n');
  // npm itself runs `prepare`.
  const names = SCRIPTS.filter((name) => name !== 'prepare');
  assert.deepEqual(
    names.filter((name) => !new RegExp(`npm (run )?${name}(?![\\w:-])`).test(text)),
    [],
  );
});

test('there are at most 20 npm scripts', () => assert.ok(SCRIPTS.length <= 20, SCRIPTS.join(' ')));

const programs = (...words: string[]) =>
  spawnSync(process.execPath, [join(root, 'scripts/programs.ts'), ...words], { encoding: 'utf8' });
const namesOf = (command: string): string[] =>
  Array.from(programs(command).stdout.matchAll(/^([\w:-]+) {2,}\S/gm), ([, name]) => name!);

test('each benchmark and long test has a source, and other names are rejected', () => {
  const files = Array.from(
    read('scripts/program-list.ts').matchAll(/\['(\w+\/[^']+)'/g),
    ([, file]) => `${file}.ts`,
  );
  assert.ok(files.includes('bench/guard.ts'));
  assert.deepEqual(
    files.filter((file) => !existsSync(join(root, file))),
    [],
  );
  for (const command of ['bench', 'test:long']) assert.equal(programs(command, 'nothing').status, 2);
});

test('tests/README.md names every long test', () => {
  const text = read('tests/README.md');
  assert.deepEqual(
    namesOf('test:long').filter((name) => !new RegExp(`test:long -- ${name}[ \`]`).test(text)),
    [],
  );
});

test('the steps of .ci/run name only scripts, benchmarks and long tests that exist', () => {
  const steps = ['gate', 'extended', 'explorations'].map((name) => read(`.ci/${name}.sh`)).join('\n');
  const code = steps.replaceAll(/^ *#.*/gm, '').replaceAll(' long ', ' run test:long ');
  const lists: Record<string, string[]> = { bench: namesOf('bench'), 'test:long': namesOf('test:long') };
  const wrong = [...code.matchAll(/ run ([\w:-]+)(?: --(?= ))?(?: ([\w:-]+))?/g)].filter(
    ([, script, name]) => !SCRIPTS.includes(script!) || lists[script!]?.includes(name!) === false,
  );
  assert.deepEqual(
    wrong.map(([command]) => command),
    [],
  );
});

test('the package, the programs and the changelog name the same version', () => {
  const { version } = JSON.parse(read('package.json')) as { version: string };
  assert.equal(QUOIN_VERSION, version);
  assert.equal(/^## (\d\S+)/m.exec(read('CHANGELOG.md'))?.[1], version);
});

test('every entry of tiers.json matches a test, and only folders have a tier', () => {
  const { folders, ownProcess } = JSON.parse(read('tests/tiers.json')) as {
    folders: object;
    ownProcess: string[];
  };
  const tests = everything.map(({ path }) => path).filter((path) => path.endsWith('.test.ts'));
  const starts = [...Object.keys(folders).map((folder) => `${folder}/`), ...ownProcess];
  assert.deepEqual(
    starts.filter((start) => !tests.some((path) => path.startsWith(start))),
    [],
  );
});

test("every step of .ci/run is in its file's list", () => {
  for (const tier of ['gate', 'extended', 'explorations']) {
    const text = read(`.ci/${tier}.sh`);
    const listed = new RegExp(`^${tier.toUpperCase()}=\\(([^)]*)\\)`, 'm')
      .exec(text)![1]!
      .trim()
      .split(/\s+/);
    const defined = [...text.matchAll(/^step_([\w-]+)\(\)/gm)].map(([, name]) => name);
    assert.deepEqual(listed.sort(), defined.sort());
  }
});

test('tests/README.md explains every folder under tests', () => {
  const text = read('tests/README.md');
  const folders = new Set(sourcesBelow('tests').map(({ path }) => path.split('/', 3).join('/')));
  assert.deepEqual(
    [...folders].filter((folder) => !text.includes(`| \`${folder}\` |`)),
    [],
  );
});
