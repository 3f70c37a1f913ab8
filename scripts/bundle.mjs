// The package as it is installed: each program and each entry point of the library as one file with a few
// shared chunks, in dist/package. A start that loads hundreds of modules one by one costs more than all the
// rest of it. Plain JavaScript, because it runs before anything is built.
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
import { fileURLToPath, pathToFileURL } from 'node:url';

/** Packages with native code, or that are the user's own choice; all else goes into the bundle. */
const EXTERNAL = ['lmdb', 'bcrypt', 'fs-native-extensions', 'koffi', '@opentelemetry/api'];

/** Only the client uses the user's OpenTelemetry. The server's metrics and tracing have their own, whether the user has one or not. */
function isExternal(id, importer) {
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
const WITHOUT_PROXY_OPTIONS = {
  name: 'without-proxy-options',
  resolveId: { filter: { id: /^(?:supports-color|kerberos)$/ }, handler: () => '\0absent' },
  load: { filter: { id: /^\0absent$/ }, handler: () => 'module.exports = {};' },
};

/**
 * TypeScript tells classes with private or protected members apart by their file. `quoin` and `quoin-client` each have a copy of
 * the client's declarations, for each module system, and a program must be able to pass objects between them. The builders of
 * `etcd3` keep their protected members, because programs may extend them.
 */
const WITHOUT_HIDDEN_MEMBERS = {
  name: 'without-hidden-members',
  generateBundle(_, pieces) {
    // A member with its comment; the further lines of either are indented more, or close a bracket.
    const member =
      /^(?: {2}\/\*\*.*\n(?: {3}\*.*\n)*)? {2}(?:#private;|protected readonly context: ClientContext;).*\n(?: {2}[ })].*\n)*/gm;
    for (const piece of Object.values(pieces)) piece.code = piece.code.replace(member, '');
  },
};

const PROGRAMS = { 'quoin-bench': 'programs/cmd/quoin-bench' };
/** bin/quoin needs `debugger` before the program is there. */
const MEMBER = { quoin: 'programs/cmd/quoin', debugger: 'host/node/runtime/debugger' };
/** line-tables.mjs replaces the source maps by tables. */
const WITH_LINE_TABLES = { sourcemap: 'hidden', sourcemapExcludeSources: true };
const ES_OUTPUT = { format: 'esm', chunkFileNames: 'shared/[name]-[hash].js' };
const COMMON_JS_OUTPUT = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: 'shared/[name]-[hash].cjs',
};
/**
 * CommonJS, because an ES import of a Node.js module loads everything that it could export. Line breaks are
 * kept for the log's `caller`.
 */
const MEMBER_OUTPUT = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: 'member/[name].cjs',
  dynamicImportInCjs: false,
  comments: false,
  ...WITH_LINE_TABLES,
  codeSplitting: {
    groups: [
      { name: 'version', test: /[\\/]print-version\.js$/ },
      { name: 'member', test: /[\\/]run-member\.js$/ },
    ],
  },
};
/** It runs before the member is loaded, so it must share no chunk with it. */
const HEAP = { 'size-heap': 'programs/cmd/size-heap' };
const HEAP_OUTPUT = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: 'shared/heap-[name].cjs',
  dynamicImportInCjs: false,
  comments: false,
};
/** People run this tool often, so its startup time matters. */
const TOOL = { quoinctl: 'programs/cmd/quoinctl', 'compiled-file': 'host/node/runtime/compiled-file' };
/**
 * A short command loads one file, stripped of whitespace and precompiled here. Names are kept for stack
 * traces.
 */
const TOOL_START = 'tool-start';
const TOOL_OUTPUT = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: ({ name }) => (name === TOOL_START ? 'shared/[name].cjs' : 'shared/tool-[name]-[hash].cjs'),
  dynamicImportInCjs: false,
  minify: { mangle: false, compress: false, codegen: { removeWhitespace: true } },
  codeSplitting: {
    groups: [
      {
        name: TOOL_START,
        test: /[\\/](?:programs[\\/]ctl[\\/](?:run-ctl|commands[\\/]get)|host[\\/]node[\\/]client[\\/]rpc-client)\.js$/,
      },
    ],
  },
};
const UTILITY = { quoinutl: 'programs/cmd/quoinutl' };
/** The commands on snapshot files are precompiled, because a disaster waits for them. */
const UTILITY_OUTPUT = {
  ...MEMBER_OUTPUT,
  chunkFileNames: 'utility/[name].cjs',
  codeSplitting: {
    groups: [{ name: 'utility', test: /[\\/]utl[\\/](?:run-utl|commands[\\/](?:hashkv|snapshot-\w+))\.js$/ }],
  },
};
/** The importable modules, by their name after `quoin/`. */
export const FACES = {
  index: 'programs/exports/server',
  client: 'programs/exports/client',
  testing: 'programs/exports/testing',
  etcd3: 'programs/exports/etcd3',
};

const inputsOf = (root, table, extension) =>
  Object.fromEntries(
    Object.entries(table).map(([name, path]) => [name, join(root, 'dist/src', `${path}.${extension}`)]),
  );

/** Where the bundles are, below the repository's root. */
export const PACKAGE_FOLDER = 'dist/package';

/** Programs and library as ES modules, from what tsc has built. */
export async function bundlePrograms(root) {
  await replaceFolder(root, async (fresh) => {
    const input = { ...inputsOf(root, PROGRAMS, 'js'), ...inputsOf(root, FACES, 'js') };
    await build(root, fresh, input, { ...ES_OUTPUT, ...WITH_LINE_TABLES });
    await bundleMember(root, fresh);
    await bundleTool(root, fresh);
    await bundleUtility(root, fresh);
  });
}

async function bundleMember(root, folder) {
  const modules = await build(root, folder, inputsOf(root, MEMBER, 'js'), MEMBER_OUTPUT);
  await compile(root, join(folder, 'member/member.cjs'));
  await build(root, folder, inputsOf(root, HEAP, 'js'), HEAP_OUTPUT, [], { moduleSideEffects: false });
  return modules;
}

async function compile(root, file) {
  const { compileFile } = await import(
    pathToFileURL(join(root, 'dist/src/host/node/runtime/compiled-file.js'))
  );
  await compileFile(file);
}

/** Unused modules are dropped regardless of their side effects, which here only fill tables. */
async function bundleTool(root, folder) {
  const modules = await build(root, folder, inputsOf(root, TOOL, 'js'), TOOL_OUTPUT, [], {
    moduleSideEffects: false,
  });
  await compile(root, join(folder, 'shared', `${TOOL_START}.cjs`));
  return modules;
}

async function bundleUtility(root, folder) {
  const modules = await build(root, folder, inputsOf(root, UTILITY, 'js'), UTILITY_OUTPUT, [], {
    moduleSideEffects: (id) => id.includes('node_modules'),
  });
  await compile(root, join(folder, 'utility/utility.cjs'));
  return modules;
}

/**
 * Builds everything that is published, adding the CommonJS library, its types, and the third-party licences.
 */
export async function bundlePackage(root) {
  await replaceFolder(root, async (fresh) => {
    const faces = inputsOf(root, FACES, 'js');
    const esm = { ...ES_OUTPUT, ...WITH_LINE_TABLES };
    const modules = await build(root, fresh, { ...inputsOf(root, PROGRAMS, 'js'), ...faces }, esm);
    for (const bundle of [bundleMember, bundleTool, bundleUtility])
      modules.push(...(await bundle(root, fresh)));
    await build(root, fresh, faces, { ...COMMON_JS_OUTPUT, ...WITH_LINE_TABLES });
    await bundleTypes(root, fresh, FACES);
    copyTypesForCommonJs(fresh);
    writeFileSync(join(fresh, 'THIRD-PARTY-LICENSES.txt'), licencesOf(root, modules));
  });
}

/** The entry points of the package `quoin-client`. */
const CLIENT_FACES = { index: FACES.client, etcd3: FACES.etcd3 };

/** Where that package is, below the repository's root. */
export const CLIENT_PACKAGE_FOLDER = 'dist/quoin-client';

/** The clients alone, as a package without dependencies. */
export async function bundleClientPackage(root) {
  const fill = async (fresh) => {
    const faces = inputsOf(root, CLIENT_FACES, 'js');
    await build(root, fresh, faces, ES_OUTPUT);
    await build(root, fresh, faces, COMMON_JS_OUTPUT);
    await bundleTypes(root, fresh, CLIENT_FACES);
    copyTypesForCommonJs(fresh);
    copyFileSync(join(root, 'LICENSE'), join(fresh, 'LICENSE'));
    const guide = readFileSync(join(root, 'docs/tutorials/client.md'), 'utf8');
    const readme = guide.replaceAll("from 'quoin/client'", "from 'quoin-client'");
    // The other pages are not in this package.
    writeFileSync(join(fresh, 'README.md'), readme.replace(/\[([^\]]+)\]\((?!#|https:)[^)]+\)/g, '$1'));
    writeFileSync(join(fresh, 'package.json'), `${JSON.stringify(clientManifestOf(root), null, 2)}\n`);
  };
  await replaceFolder(root, fill, CLIENT_PACKAGE_FOLDER);
}

function clientManifestOf(root) {
  const quoin = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { version, license, type, engines, peerDependencies, peerDependenciesMeta } = quoin;
  const entryOf = (name) => ({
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

export async function bundleTypes(root, folder, faces) {
  const { dts } = await import('rolldown-plugin-dts');
  const output = { format: 'esm', chunkFileNames: 'shared/[name]-[hash].d.ts' };
  const plugins = [dts({ dtsOnly: true, generator: 'oxc' }), WITHOUT_HIDDEN_MEMBERS];
  await build(root, folder, inputsOf(root, faces, 'd.ts'), output, plugins);
}

/** Resolves with the files that went into it. */
async function build(root, dir, input, output, plugins = [], treeshake = true) {
  const { rolldown } = await import('rolldown');
  const { esmExternalRequirePlugin } = await import('rolldown/plugins');
  // Bundled CommonJS packages would get their built-in modules through `createRequire`, which other bundlers cannot follow.
  const isLibrary = output.format === 'esm' && plugins.length === 0;
  const builtIn = [/^node:/, ...builtinModules];
  const external = (id, importer) => !(isLibrary && id.startsWith('node:')) && isExternal(id, importer);
  const common = { cwd: root, external, platform: 'node', logLevel: 'warn' };
  const built = await rolldown({
    ...common,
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
  if (output.sourcemap) {
    const { writeLineTables } = await import('./line-tables.mjs');
    writeLineTables(
      root,
      dir,
      pieces.map(({ fileName }) => fileName),
    );
  }
  return pieces.flatMap((piece) => piece.moduleIds ?? []);
}

/** V8 reads text faster that has no characters beyond Latin-1, and keeps it in half the memory for as long as the program runs. */
function escapeText(file) {
  if (!/\.c?js$/.test(file)) return;
  const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const text = readFileSync(file, 'utf8');
  const plain = text.replace(/[^\0-\x7f]/g, escaped);
  if (plain !== text) writeFileSync(file, plain);
}

/** Fills a new directory and swaps it in, so that a program that starts meanwhile finds a complete one. */
async function replaceFolder(root, fill, path = PACKAGE_FOLDER) {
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
function copyTypesForCommonJs(folder) {
  for (const name of readdirSync(folder, { recursive: true })) {
    if (!name.endsWith('.d.ts')) continue;
    const text = readFileSync(join(folder, name), 'utf8');
    const common = text.replace(/((?:from|import)\s+['"]\.[^'"]*)\.js(['"])/g, '$1.cjs$2');
    writeFileSync(join(folder, name.replace(/\.d\.ts$/, '.d.cts')), common);
  }
}

/** Lists the bundled packages with their licences. */
export function licencesOf(root, modules) {
  const folders = new Set();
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
function isPackage(folder) {
  const path = join(folder, 'package.json');
  return existsSync(path) && JSON.parse(readFileSync(path, 'utf8')).version !== undefined;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = dirname(dirname(process.argv[1]));
  await (process.argv.includes('--whole') ? bundlePackage(root) : bundlePrograms(root));
}
