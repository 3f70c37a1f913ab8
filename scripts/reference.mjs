// npm run reference: writes docs/reference from the docstrings of what the package exports.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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
    if (node.declaration) exported.push([name, name]);
    const before = text.slice(0, node.start);
    const comment = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*$/.exec(before)?.[1] ?? '';
    const entry = declared.get(name) ?? { comment, code: [] };
    entry.code.push(text.slice(node.start, node.end));
    declared.set(name, entry);
  }
  return exported
    .map(([name, local]) => ({ name, ...declared.get(local) }))
    .filter(({ code }) => code !== undefined)
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

function proseOf(comment) {
  return comment
    .replace(/^\s*\* ?/gm, '')
    .replace(/\{@link ([^}]+)\}/g, '`$1`')
    .trim();
}

/** Parts that callers do not see: private members, and words that only declaration files need. */
function shownCode(code) {
  return code
    .map((text) =>
      text
        .replace(/^(export )?(declare )?/, '')
        .replace(/^\s*(?:\/\*\*(?:(?!\*\/)[\s\S])*\*\/\s*)?(?:#private|private [^;]*);\n/gm, ''),
    )
    .join('\n');
}

function kindOf(code) {
  const word = /^(?:export )?(?:declare )?(?:abstract )?(\w+)/.exec(code[0])[1];
  return KINDS[word] ?? KINDS.const;
}

function pageOf(face, declarations) {
  const name = face === 'index' ? 'quoin' : `quoin/${face}`;
  const lines = [
    `# Reference of \`${name}\``,
    '',
    'Written by `npm run reference` from the docstrings in the source.',
    '',
  ];
  for (const kind of Object.values(KINDS)) {
    const some = declarations.filter(({ code }) => kindOf(code) === kind);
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
