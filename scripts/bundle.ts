// The package as it is installed: each program and each entry point of the library as one file with a few
// shared chunks, in dist/package. A start that loads hundreds of modules one by one costs more than all the
// rest of it.
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { builtinModules } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { type InputOptions, type OutputOptions, type Plugin, type RolldownPlugin, rolldown } from 'rolldown';
import { esmExternalRequirePlugin } from 'rolldown/plugins';
import { writeCodeCaches } from './code-caches.ts';
import { writeLineTable } from './line-tables.ts';
import { checkTypes, root } from './prepare.ts';

/** Source files below `src`, without their extension, by the name of their bundle. */
type Entries = Readonly<Record<string, string>>;

/** Packages with native code, or that are the user's own choice; all else goes into the bundle. */
const EXTERNAL = ['lmdb', 'bcrypt', 'fs-native-extensions', 'koffi', '@opentelemetry/api'];

/** Only the client uses the user's OpenTelemetry. The server's metrics and tracing have their own, whether the user has one or not. */
function isExternal(id: string, importer: string | undefined): boolean {
  if (id.startsWith('node:')) return true;
  const isServer = /[\\/](?:prom-client|@opentelemetry|host[\\/]tracing)[\\/]/.test(importer ?? '');
  return EXTERNAL.includes(id) && !isServer;
}

/** ws would `require` two optional native packages that we do not install. */
const WITHOUT_WS_ADDONS = {
  'process.env.WS_NO_BUFFER_UTIL': 'true',
  'process.env.WS_NO_UTF_8_VALIDATE': 'true',
};

/** The proxy agents name two optional packages that we do not use. A user's bundler would fail on the references. */
const WITHOUT_PROXY_OPTIONS: Plugin = {
  name: 'without-proxy-options',
  resolveId: { filter: { id: /^(?:supports-color|kerberos)$/ }, handler: () => '\0absent' },
  load: { filter: { id: /^\0absent$/ }, handler: () => 'module.exports = {};' },
};

/**
 * TypeScript tells classes with private or protected members apart by their file. `quoin` and `quoin-client` each have a copy of
 * the client's declarations, for each module system, and a program must be able to pass objects between them. The builders of
 * `etcd3` keep their protected members, because programs may extend them.
 */
const WITHOUT_HIDDEN_MEMBERS: Plugin = {
  name: 'without-hidden-members',
  generateBundle(_, pieces) {
    // A member with its comment; the further lines of either are indented more, or close a bracket.
    const member =
      /^(?: {2}\/\*\*.*\n(?: {3}\*.*\n)*)? {2}(?:#private;|protected readonly context: ClientContext;).*\n(?: {2}[ })].*\n)*/gm;
    for (const piece of Object.values(pieces))
      if (piece.type === 'chunk') piece.code = piece.code.replace(member, '');
  },
};

const PROGRAMS = { 'quoin-bench': 'programs/cmd/quoin-bench' };
/** bin/quoin needs `debugger` before the program is there. */
const MEMBER = { quoin: 'programs/cmd/quoin', debugger: 'host/node/runtime/debugger' };
/** line-tables.ts replaces the source maps by tables. */
const WITH_LINE_TABLES: OutputOptions = { sourcemap: 'hidden', sourcemapExcludeSources: true };
const ES_OUTPUT: OutputOptions = { format: 'esm', chunkFileNames: 'shared/[name]-[hash].js' };
const COMMON_JS_OUTPUT: OutputOptions = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: 'shared/[name]-[hash].cjs',
};
/**
 * CommonJS, because an ES import of a Node.js module loads everything that it could export. Line breaks are
 * kept for the log's `caller`.
 */
const MEMBER_OUTPUT: OutputOptions = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: 'member/[name].cjs',
  dynamicImportInCjs: false,
  comments: false,
  ...WITH_LINE_TABLES,
  codeSplitting: {
    groups: [
      { name: 'version', test: /[\\/]print-version\.ts$/ },
      { name: 'member', test: /[\\/]run-member\.ts$/ },
    ],
  },
};
/** It runs before the member is loaded, so it must share no chunk with it. */
const HEAP = { 'size-heap': 'programs/cmd/size-heap' };
const HEAP_OUTPUT: OutputOptions = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: 'shared/heap-[name].cjs',
  dynamicImportInCjs: false,
  comments: false,
};
/** People run this tool often, so its startup time matters. */
const TOOL = { quoinctl: 'programs/cmd/quoinctl', 'compiled-file': 'host/node/runtime/compiled-file' };
/**
 * A short command loads one file, stripped of whitespace and precompiled. Names are kept for stack
 * traces.
 */
const TOOL_START = 'tool-start';
const TOOL_OUTPUT: OutputOptions = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: ({ name }) => (name === TOOL_START ? 'shared/[name].cjs' : 'shared/tool-[name]-[hash].cjs'),
  dynamicImportInCjs: false,
  minify: { mangle: false, compress: false, codegen: { removeWhitespace: true } },
  codeSplitting: {
    groups: [
      {
        name: TOOL_START,
        test: /[\\/](?:programs[\\/]ctl[\\/](?:run-ctl|commands[\\/]get)|host[\\/]node[\\/]client[\\/]rpc-client)\.ts$/,
      },
    ],
  },
};
const UTILITY = { quoinutl: 'programs/cmd/quoinutl' };
/** The commands on snapshot files are precompiled, because a disaster waits for them. */
const UTILITY_OUTPUT: OutputOptions = {
  ...MEMBER_OUTPUT,
  chunkFileNames: 'utility/[name].cjs',
  codeSplitting: {
    groups: [{ name: 'utility', test: /[\\/]utl[\\/](?:run-utl|commands[\\/](?:hashkv|snapshot-\w+))\.ts$/ }],
  },
};
/** The importable modules, by their name after `quoin/`. */
export const FACES = {
  index: 'programs/exports/server',
  client: 'programs/exports/client',
  testing: 'programs/exports/testing',
  etcd3: 'programs/exports/etcd3',
};

const inputsOf = (entries: Entries, folder = 'src', extension = 'ts'): Entries =>
  Object.fromEntries(
    Object.entries(entries).map(([name, path]) => [name, join(root, folder, `${path}.${extension}`)]),
  );

/** Where the bundles are, below the repository's root. */
export const PACKAGE_FOLDER = 'dist/package';

/** Builds the programs, and the library as ES modules. */
async function bundlePrograms(): Promise<void> {
  await replaceFolder(async (fresh) => {
    const input = { ...inputsOf(PROGRAMS), ...inputsOf(FACES) };
    await build(fresh, input, { ...ES_OUTPUT, ...WITH_LINE_TABLES });
    await bundleMember(fresh);
    await bundleTool(fresh);
    await bundleUtility(fresh);
  });
}

async function bundleMember(folder: string): Promise<string[]> {
  const modules = await build(folder, inputsOf(MEMBER), MEMBER_OUTPUT);
  await build(folder, inputsOf(HEAP), HEAP_OUTPUT, [], { moduleSideEffects: false });
  return modules;
}

/** Unused modules are dropped regardless of their side effects, which here only fill tables. */
function bundleTool(folder: string): Promise<string[]> {
  return build(folder, inputsOf(TOOL), TOOL_OUTPUT, [], {
    moduleSideEffects: false,
  });
}

function bundleUtility(folder: string): Promise<string[]> {
  return build(folder, inputsOf(UTILITY), UTILITY_OUTPUT, [], {
    moduleSideEffects: (id) => id.includes('node_modules'),
  });
}

/**
 * Builds everything that is published, adding the CommonJS library, its types, and the third-party licences.
 */
async function bundlePackage(): Promise<void> {
  await replaceFolder(async (fresh) => {
    const faces = inputsOf(FACES);
    const esm = { ...ES_OUTPUT, ...WITH_LINE_TABLES };
    const modules = await build(fresh, { ...inputsOf(PROGRAMS), ...faces }, esm);
    for (const bundle of [bundleMember, bundleTool, bundleUtility]) modules.push(...(await bundle(fresh)));
    await build(fresh, faces, { ...COMMON_JS_OUTPUT, ...WITH_LINE_TABLES });
    await bundleTypes(fresh, FACES);
    copyTypesForCommonJs(fresh);
    writeFileSync(join(fresh, 'THIRD-PARTY-LICENSES.txt'), licencesOf(modules));
  });
}

/** The entry points of the package `quoin-client`. */
const CLIENT_FACES = { index: FACES.client, etcd3: FACES.etcd3 };

/** Where that package is, below the repository's root. */
export const CLIENT_PACKAGE_FOLDER = 'dist/quoin-client';

/** The clients alone, as a package without dependencies. */
export async function bundleClientPackage(): Promise<void> {
  const fill = async (fresh: string): Promise<void> => {
    const faces = inputsOf(CLIENT_FACES);
    await build(fresh, faces, ES_OUTPUT);
    await build(fresh, faces, COMMON_JS_OUTPUT);
    await bundleTypes(fresh, CLIENT_FACES);
    copyTypesForCommonJs(fresh);
    copyFileSync(join(root, 'LICENSE'), join(fresh, 'LICENSE'));
    const guide = readFileSync(join(root, 'docs/tutorials/client.md'), 'utf8');
    const readme = guide.replaceAll("from 'quoin/client'", "from 'quoin-client'");
    // The other pages are not in this package.
    writeFileSync(join(fresh, 'README.md'), readme.replace(/\[([^\]]+)\]\((?!#|https:)[^)]+\)/g, '$1'));
    writeFileSync(join(fresh, 'package.json'), `${JSON.stringify(clientManifestOf(), null, 2)}\n`);
  };
  await replaceFolder(fill, CLIENT_PACKAGE_FOLDER);
}

function clientManifestOf(): object {
  const quoin = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { version, license, type, engines, peerDependencies, peerDependenciesMeta } = quoin;
  const entryOf = (name: string) => ({
    import: { types: `./${name}.d.ts`, default: `./${name}.js` },
    'module-sync': `./${name}.js`,
    require: { types: `./${name}.d.cts`, default: `./${name}.cjs` },
  });
  return {
    name: 'quoin-client',
    description: 'A client for etcd and Quoin, without dependencies',
    ...{ version, license, type, engines, peerDependencies, peerDependenciesMeta },
    main: './index.cjs',
    types: './index.d.ts',
    exports: { '.': entryOf('index'), './etcd3': entryOf('etcd3'), './package.json': './package.json' },
  };
}

export async function bundleTypes(folder: string, faces: Entries): Promise<void> {
  checkTypes('tsconfig.node.json');
  const { dts } = await import('rolldown-plugin-dts');
  const output: OutputOptions = { format: 'esm', chunkFileNames: 'shared/[name]-[hash].d.ts' };
  const plugins = [...dts({ dtsOnly: true, generator: 'oxc' }), WITHOUT_HIDDEN_MEMBERS];
  await build(folder, inputsOf(faces, 'dist/types/src', 'd.ts'), output, plugins);
}

/** Resolves with the files that went into it. */
async function build(
  dir: string,
  input: Entries,
  output: OutputOptions,
  plugins: RolldownPlugin[] = [],
  treeshake: InputOptions['treeshake'] = true,
): Promise<string[]> {
  // Bundled CommonJS packages would get their built-in modules through `createRequire`, which other bundlers cannot follow.
  const isLibrary = output.format === 'esm' && plugins.length === 0;
  const builtIn = [/^node:/, ...builtinModules];
  const built = await rolldown({
    cwd: root,
    tsconfig: join(root, 'tsconfig.base.json'),
    platform: 'node',
    logLevel: 'warn',
    external: (id, importer) => !(isLibrary && id.startsWith('node:')) && isExternal(id, importer),
    input,
    // The package's main file loads its parts in a way that no bundler can follow.
    resolve: { alias: { 'jsonc-parser': join(root, 'node_modules/jsonc-parser/lib/esm/main.js') } },
    plugins: [
      WITHOUT_PROXY_OPTIONS,
      ...(isLibrary ? [esmExternalRequirePlugin({ external: builtIn })] : plugins),
    ],
    treeshake,
    ...(isLibrary && { transform: { define: WITHOUT_WS_ADDONS } }),
    checks: { pluginTimings: false, ineffectiveDynamicImport: false },
  });
  const { output: pieces } = await built.write({ dir, ...output });
  await built.close();
  for (const { type, fileName } of pieces) if (type === 'chunk') escapeText(join(dir, fileName));
  if (output.sourcemap) for (const { fileName } of pieces) writeLineTable(join(dir, fileName));
  return pieces.flatMap((piece) => (piece.type === 'chunk' ? piece.moduleIds : []));
}

/** V8 reads text faster that has no characters beyond Latin-1, and keeps it in half the memory for as long as the program runs. */
function escapeText(file: string): void {
  if (!/\.c?js$/.test(file)) return;
  const escaped = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const text = readFileSync(file, 'utf8');
  const plain = text.replace(/[^\0-\x7f]/g, escaped);
  if (plain !== text) writeFileSync(file, plain);
}

/** Fills a new directory and swaps it in, so that a program that starts meanwhile finds a complete one. */
async function replaceFolder(fill: (fresh: string) => Promise<void>, path = PACKAGE_FOLDER): Promise<void> {
  const folder = join(root, path);
  const fresh = `${folder}.${process.pid}`;
  mkdirSync(fresh, { recursive: true });
  try {
    await fill(fresh);
    rmSync(folder, { recursive: true, force: true });
    renameSync(fresh, folder);
  } finally {
    rmSync(fresh, { recursive: true, force: true });
  }
}

/** TypeScript takes a `.d.ts` here for a module that CommonJS cannot require, whatever is in it. */
function copyTypesForCommonJs(folder: string): void {
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.d.ts')) continue;
    const text = readFileSync(join(folder, name), 'utf8');
    const common = text.replace(/((?:from|import)\s+['"]\.[^'"]*)\.js(['"])/g, '$1.cjs$2');
    writeFileSync(join(folder, name.replace(/\.d\.ts$/, '.d.cts')), common);
  }
}

/** Lists the bundled packages with their licences. */
export function licencesOf(modules: readonly string[]): string {
  const folders = new Set<string>();
  for (const module of modules) {
    let folder = dirname(module);
    while (folder.includes('node_modules') && !isPackage(folder)) folder = dirname(folder);
    if (folder.includes('node_modules')) folders.add(folder);
  }
  const notes = [...folders].sort().map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
    // The text of the Apache licence names no owner, so ours serves for a package that leaves it out.
    if (file === undefined && license !== 'Apache-2.0')
      throw new Error(`${name} is bundled, but ${folder} has no licence file`);
    const text = readFileSync(file === undefined ? join(root, 'LICENSE') : join(folder, file), 'utf8');
    return `${name} ${version}\n(${relative(root, folder)})\n\n${text.trim()}\n`;
  });
  return `Quoin's programs contain code of these packages:\n\n${notes.join(`\n${'-'.repeat(80)}\n\n`)}`;
}

/** A part of a package can have a package.json too, but no version. */
function isPackage(folder: string): boolean {
  const path = join(folder, 'package.json');
  return existsSync(path) && JSON.parse(readFileSync(path, 'utf8')).version !== undefined;
}

if (import.meta.main) {
  await (process.argv.includes('--whole') ? bundlePackage() : bundlePrograms());
  // A build may have no network, not even loopback, and the programs work without their caches.
  await writeCodeCaches(root).catch(({ message }: Error) =>
    console.error(
      `warning: the programs will start more slowly, because their code cannot be cached: ${message}`,
    ),
  );
}
