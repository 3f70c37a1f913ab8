/** Reads the exports of a bundled declaration file, for the reference of the Node.js API. */
import { parseAst } from 'rolldown/parseAst';

type Statement = ReturnType<typeof parseAst>['body'][number];
type WithMembers = Extract<
  Statement,
  { type: 'ClassDeclaration' | 'ClassExpression' | 'TSInterfaceDeclaration' }
>;

interface Member {
  readonly name: string;
  /** Its source, with its comment. */
  readonly text: string;
  /** The ancestor that declares it, if it is inherited. */
  readonly from?: string;
}

/** The parts of a class or an interface. */
interface Parts {
  readonly head: string;
  readonly parameters: readonly (readonly [name: string, fallback: string | undefined])[];
  readonly parents: readonly { readonly name: string; readonly given: readonly string[] }[];
  readonly members: readonly Member[];
}

interface Entry {
  readonly comment: string;
  /** An overloaded function has several texts. */
  readonly code: string[];
  parts?: Parts;
}

export interface Declaration {
  readonly name: string;
  readonly comment: string;
  readonly code: readonly string[];
}

function nameOf(node: Statement): string | undefined {
  const id =
    node.type === 'VariableDeclaration' ? node.declarations[0]?.id : 'id' in node ? node.id : undefined;
  return id?.type === 'Identifier' ? id.name : undefined;
}

/** Each exported declaration with its comment, by the name under which it is exported. */
export function declarationsOf(text: string): Declaration[] {
  const declared = new Map<string, Entry>();
  const exported: [name: string, local: string][] = [];
  const sourceOf = ({ start, end }: { start: number; end: number }): string => text.slice(start, end);
  for (const node of parseAst(text, { lang: 'dts' }).body) {
    const isExport = node.type === 'ExportNamedDeclaration';
    if (isExport)
      for (const each of node.specifiers) exported.push([sourceOf(each.exported), sourceOf(each.local)]);
    const declaration = isExport ? node.declaration : node;
    const name = declaration && nameOf(declaration);
    if (!name) continue;
    if (isExport && !declared.has(name)) exported.push([name, name]);
    const comment = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*$/.exec(text.slice(0, node.start))?.[1] ?? '';
    const entry = declared.getOrInsert(name, { comment, code: [] });
    entry.code.push(sourceOf(node));
    if (declaration.type === 'ClassDeclaration' || declaration.type === 'TSInterfaceDeclaration')
      entry.parts = partsOf(declaration, text);
  }
  const listed = new Set(exported.map(([, local]) => local));
  return exported
    .flatMap(([name, local]) => {
      const entry = declared.get(local);
      if (entry === undefined) return [];
      const { comment, code, parts } = entry;
      return [{ name, comment, code: parts === undefined ? code : [withInherited(parts, declared, listed)] }];
    })
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

/** Only public members are included. */
function partsOf(declaration: WithMembers, text: string): Parts {
  const { body, typeParameters } = declaration;
  const sourceOf = ({ start, end }: { start: number; end: number }): string => text.slice(start, end);
  const members = body.body.flatMap((member, i) => {
    const source = text.slice(body.body[i - 1]?.end ?? body.start + 1, member.end).trim();
    if (source.includes('@internal')) return [];
    if (!('key' in member)) return [{ name: member.type, text: source }];
    const { key, computed, accessibility } = member;
    if (accessibility === 'private' || accessibility === 'protected' || key.type === 'PrivateIdentifier')
      return [];
    return [{ name: computed ? `[${sourceOf(key)}]` : sourceOf(key), text: source }];
  });
  const clauses =
    declaration.type === 'TSInterfaceDeclaration'
      ? declaration.extends
      : declaration.superClass
        ? [{ expression: declaration.superClass, typeArguments: declaration.superTypeArguments }]
        : [];
  return {
    head: text.slice(declaration.start, body.start),
    parameters: (typeParameters?.params ?? []).map((each) => [
      each.name.name,
      each.default ? sourceOf(each.default) : undefined,
    ]),
    parents: clauses.map(({ expression, typeArguments }) => ({
      name: sourceOf(expression),
      given: (typeArguments?.params ?? []).map(sourceOf),
    })),
    members,
  };
}

/** A type's own members, then those of each ancestor, with the type arguments filled in. */
function membersOf({ members, parents }: Parts, declared: ReadonlyMap<string, Entry>): Member[] {
  const all = [...members];
  for (const parent of parents) {
    const isOmit = parent.name === 'Omit';
    const name = isOmit ? parent.given[0] : parent.name;
    const entry = declared.get(name)?.parts;
    if (entry === undefined) continue;
    const types = new Map<string | undefined, string | undefined>();
    for (const [i, [parameter, fallback]] of entry.parameters.entries()) {
      types.set(parameter, parent.given[i] ?? types.get(fallback) ?? fallback);
    }
    const hidden = new Set(['constructor', ...all.map((member) => member.name)]);
    for (const member of membersOf(entry, declared)) {
      if (hidden.has(member.name) || (isOmit && parent.given[1].match(/\w+/g)?.includes(member.name)))
        continue;
      const text = member.text.replace(/\/\*\*[\s\S]*?\*\/|\w+/g, (word) => types.get(word) ?? word);
      all.push({ ...member, text, from: member.from ?? name });
    }
  }
  return all;
}

/** An inherited member is only named if the page lists the type that declares it. */
function withInherited(
  entry: Parts,
  declared: ReadonlyMap<string, Entry>,
  listed: ReadonlySet<string | undefined>,
): string {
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
