// npm run reference: writes docs/reference from the docstrings of what the package exports, the server's flags and metrics, the
// comments in proto, and the help of the tools. It also fills the manual's tables of memory limits.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseAst } from 'rolldown/parseAst';
import { bundleTypes, FACES } from './bundle.mjs';
import { ensureBuilt, ensureInstalled, root } from './prepare.mjs';

const KINDS = {
  function: 'Functions',
  class: 'Classes',
  interface: 'Interfaces',
  type: 'Types',
  const: 'Values',
};

/** Each exported declaration with its comment, by the name under which it is exported. */
function declarationsOf(text) {
  const { body } = parseAst(text, { lang: 'dts' });
  const declared = new Map();
  const exported = [];
  for (const node of body) {
    if (node.type === 'ExportNamedDeclaration' && node.declaration === null) {
      for (const { local, exported: outside } of node.specifiers) exported.push([outside.name, local.name]);
      continue;
    }
    const declaration = node.declaration ?? node;
    const name = declaration.id?.name ?? declaration.declarations?.[0]?.id?.name;
    if (name === undefined) continue;
    if (node.declaration && !declared.has(name)) exported.push([name, name]);
    const before = text.slice(0, node.start);
    const comment = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*$/.exec(before)?.[1] ?? '';
    const entry = declared.get(name) ?? { comment, code: [] };
    entry.code.push(text.slice(node.start, node.end));
    if (declaration.body?.body !== undefined) Object.assign(entry, partsOf(declaration, text));
    declared.set(name, entry);
  }
  const listed = new Set(exported.map(([, local]) => local));
  return exported
    .map(([name, local]) => ({ name, ...declared.get(local) }))
    .filter(({ code }) => code !== undefined)
    .map((entry) =>
      entry.members === undefined ? entry : { ...entry, code: [withInherited(entry, declared, listed)] },
    )
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

/** The head, the parents and the public members of a class or an interface. Each member has its comment. */
function partsOf(declaration, text) {
  const { body, superClass, superTypeArguments, typeParameters } = declaration;
  const sourceOf = (node) => text.slice(node.start, node.end);
  const nameOf = ({ key, computed }) => (computed ? `[${sourceOf(key)}]` : sourceOf(key));
  const members = body.body.map((member, i) => ({
    name: member.key === undefined ? member.type : nameOf(member),
    isPublic:
      !['private', 'protected'].includes(member.accessibility) && member.key?.type !== 'PrivateIdentifier',
    text: text.slice(body.body[i - 1]?.end ?? body.start + 1, member.end).trim(),
  }));
  const clauses = superClass
    ? [{ expression: superClass, typeArguments: superTypeArguments }]
    : declaration.extends;
  return {
    head: text.slice(declaration.start, body.start),
    parameters: (typeParameters?.params ?? []).map((each) => [
      each.name.name,
      each.default && sourceOf(each.default),
    ]),
    parents: (clauses ?? []).map(({ expression, typeArguments }) => ({
      name: sourceOf(expression),
      given: (typeArguments?.params ?? []).map(sourceOf),
    })),
    members: members.filter((member) => member.isPublic && !member.text.includes('@internal')),
  };
}

/** A type's own members, then those of each ancestor, with the type arguments filled in. */
function membersOf({ members, parents }, declared) {
  const all = [...members];
  for (const parent of parents) {
    const isOmit = parent.name === 'Omit';
    const name = isOmit ? parent.given[0] : parent.name;
    const entry = declared.get(name);
    if (entry?.members === undefined) continue;
    const types = new Map();
    for (const [i, [parameter, fallback]] of entry.parameters.entries()) {
      types.set(parameter, parent.given[i] ?? types.get(fallback) ?? fallback);
    }
    const hidden = new Set(['constructor', ...all.map((member) => member.name)]);
    for (const member of membersOf(entry, declared)) {
      if (hidden.has(member.name) || (isOmit && parent.given[1].match(/\w+/g).includes(member.name)))
        continue;
      const text = member.text.replace(/\/\*\*[\s\S]*?\*\/|\w+/g, (word) => types.get(word) ?? word);
      all.push({ ...member, text, from: member.from ?? name });
    }
  }
  return all;
}

/** An inherited member is only named if the page lists the type that declares it. */
function withInherited(entry, declared, listed) {
  const members = membersOf(entry, declared);
  const blocks = [...new Set(members.map(({ from }) => from))].map((origin) => {
    const some = members.filter(({ from }) => from === origin);
    if (listed.has(origin))
      return `  // Inherited from ${origin}: ${[...new Set(some.map(({ name }) => name))].join(', ')}`;
    const heading = origin === undefined ? [] : [`// Inherited from ${origin}:`];
    return [...heading, ...some.map(({ text }) => text)].map((line) => `  ${line}`).join('\n');
  });
  const body = blocks.length === 0 ? '' : `\n${blocks.join('\n\n')}\n`;
  return `${entry.head}{${body}}`.replace(/\$\d+\b/g, '');
}

function proseOf(comment) {
  return comment
    .replace(/^\s*\* ?/gm, '')
    .replace(/\{@link ([^}]+)\}/g, '`$1`')
    .trim();
}

/** Removes the keywords that only declaration files need. */
function shownCode(code) {
  return code.map((text) => text.replace(/^(export )?(declare )?/, '')).join('\n');
}

function kindOf(code) {
  const word = /^(?:export )?(?:declare )?(?:abstract )?(\w+)/.exec(code[0])[1];
  return KINDS[word] ?? KINDS.const;
}

/** The interfaces of `quoin/etcd3` that only repeat a message of the v3 API, which has a page of its own. */
function etcd3Messages() {
  const sources = join(root, 'src/clients/etcd3/messages');
  const text = readdirSync(sources).map((file) => readFileSync(join(sources, file), 'utf8'));
  return new Set(text.join('').match(/(?<=export interface )\w+/g));
}

function pageOf(face, declarations) {
  const name = face === 'index' ? 'quoin' : `quoin/${face}`;
  const lines = [
    `# Reference for \`${name}\``,
    '',
    'This page is generated from the docstrings in the source by `npm run reference`.',
    '',
  ];
  const omitted = face === 'etcd3' ? etcd3Messages() : new Set();
  if (omitted.size > 0) {
    lines.push(
      'The package also exports an interface for each message of [the v3 API](api.md), such as `IRangeRequest`.',
      'Bytes are buffers there, and 64-bit numbers are strings.',
      '',
    );
  }
  for (const kind of Object.values(KINDS)) {
    const some = declarations.filter((each) => kindOf(each.code) === kind && !omitted.has(each.name));
    if (some.length === 0) continue;
    lines.push(`## ${kind}`, '');
    for (const { name: title, comment, code } of some) {
      lines.push(`### ${title}`, '');
      if (comment !== '') lines.push(proseOf(comment), '');
      lines.push('```ts', shownCode(code), '```', '');
    }
  }
  return lines.join('\n');
}

ensureInstalled();
ensureBuilt();
const types = mkdtempSync(join(tmpdir(), 'quoin-reference-'));
const folder = join(root, process.argv[2] ?? 'docs/reference');
mkdirSync(folder, { recursive: true });
for (const [face, source] of Object.entries(FACES)) {
  // Each by itself, so that it has all its types.
  await bundleTypes(root, join(types, face), { [face]: source });
  const text = readFileSync(join(types, face, `${face}.d.ts`), 'utf8');
  writeFileSync(join(folder, `${face === 'index' ? 'quoin' : face}.md`), pageOf(face, declarationsOf(text)));
}
rmSync(types, { recursive: true });
const { flagsPage, metricsPage } = await import('../dist/scripts/reference-pages.js');
writeFileSync(join(folder, 'flags.md'), flagsPage());
writeFileSync(join(folder, 'metrics.md'), metricsPage());
const { apiPage } = await import('../dist/scripts/api-page.js');
writeFileSync(join(folder, 'api.md'), apiPage(join(root, 'proto')));
const { quoinctlPage, quoinutlPage } = await import('../dist/scripts/command-pages.js');
writeFileSync(join(folder, 'quoinctl.md'), await quoinctlPage());
writeFileSync(join(folder, 'quoinutl.md'), await quoinutlPage());
if (process.argv[2] === undefined) {
  const { PAGES, withMemoryTables } = await import('../dist/scripts/memory-tables.js');
  const filled = withMemoryTables(PAGES.map((page) => readFileSync(join(root, page), 'utf8')));
  for (const [i, page] of PAGES.entries()) writeFileSync(join(root, page), filled[i]);
}
