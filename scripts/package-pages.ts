/** The reference of the Node.js API, from the docstrings of what the package exports. */
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleTypes, FACES } from './bundle.ts';
import { type Declaration, declarationsOf } from './declarations.ts';
import { root } from './prepare.ts';

const KINDS: Record<string, string> = {
  function: 'Functions',
  class: 'Classes',
  interface: 'Interfaces',
  type: 'Types',
  const: 'Values',
};

function proseOf(comment: string): string {
  return comment
    .replace(/^\s*\* ?/gm, '')
    .replace(/\{@link ([^}]+)\}/g, '`$1`')
    .trim();
}

/** Removes the keywords that only declaration files need. */
function shownCode(code: readonly string[]): string {
  return code.map((text) => text.replace(/^(export )?(declare )?/, '')).join('\n');
}

function kindOf(code: readonly string[]): string {
  const word = /^(?:export )?(?:declare )?(?:abstract )?(\w+)/.exec(code[0])![1];
  return KINDS[word] ?? KINDS['const'];
}

/** The interfaces of `quoin/etcd3` that only repeat a message of the v3 API, which has a page of its own. */
function etcd3Messages(): Set<string> {
  const sources = join(root, 'src/clients/etcd3/messages');
  const text = readdirSync(sources).map((file) => readFileSync(join(sources, file), 'utf8'));
  return new Set(text.join('').match(/(?<=export interface )\w+/g));
}

function pageOf(face: string, declarations: readonly Declaration[]): string {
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

/** Yields the file name and the text of each entry point's page. */
export async function* packagePages(): AsyncGenerator<[name: string, text: string]> {
  using types = mkdtempDisposableSync(join(tmpdir(), 'quoin-reference-'));
  for (const [face, source] of Object.entries(FACES)) {
    // Each by itself, so that it has all its types.
    await bundleTypes(join(types.path, face), { [face]: source });
    const text = readFileSync(join(types.path, face, `${face}.d.ts`), 'utf8');
    yield [`${face === 'index' ? 'quoin' : face}.md`, pageOf(face, declarationsOf(text))];
  }
}
