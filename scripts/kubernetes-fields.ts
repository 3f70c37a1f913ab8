// Writes the table of field names with which the console decodes Kubernetes objects:
//
//   node scripts/kubernetes-fields.ts API_FOLDER APIMACHINERY_FOLDER
//
// The folders are the Go modules k8s.io/api and k8s.io/apimachinery, whose struct tags define the wire format. A line of
// the table is `package.Type number:name:type ...`. An inlined field has no name, `[]` marks a list, and `{}` a map.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './prepare.ts';

/** A Go package, with the packages that it imports by their local names. */
interface Scope {
  readonly name: string;
  readonly imports: ReadonlyMap<string, string>;
}

const SCALARS: Record<string, string> = {
  string: 's',
  bool: 'b',
  int32: 'i',
  int64: 'i',
  '[]byte': 'y',
  'types.UID': 's',
};
/** Types whose JSON form is a single value. The console has code for each. */
const SPECIAL = /\b(Time|MicroTime|Duration|Quantity|IntOrString|RawExtension|FieldsV1)$/;
const FIELD = /^\t(?:\w+ +)?(\S+) +`.*?json:"([\w$-]*).*?protobuf:"\w+,(\d+)/gm;

const [api, machinery] = process.argv.slice(2);
if (machinery === undefined) {
  console.error('Usage: node scripts/kubernetes-fields.ts API_FOLDER APIMACHINERY_FOLDER');
  process.exit(2);
}

const folders = new Map([['meta/v1', join(machinery, 'pkg/apis/meta/v1')]]);
for (const path of readdirSync(api, { recursive: true, encoding: 'utf8' })) {
  if (/^\w+\/v\d$/.test(path)) folders.set(path, join(api, path));
}

const structs = new Map<string, { body: string; scope: Scope }>();
const aliases = new Map<string, { target: string; scope: Scope }>();
const kinds = [];
for (const [name, folder] of folders) {
  const text = readdirSync(folder)
    .filter((file) => /^types.*\.go$/.test(file) && !/_test|swagger/.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8'))
    .join('\n');
  const imports = new Map(
    [...text.matchAll(/^\t(\w+ )?"k8s\.io\/.*?(\w+\/(v\d))"/gm)].map((m) => [m[1]?.trim() ?? m[3], m[2]]),
  );
  const scope = { name, imports };
  for (const [, type, target] of text.matchAll(/^type (\w+) (?:= )?([^\s{]+)$/gm))
    aliases.set(`${name}.${type}`, { target, scope });
  for (const [, type, body] of text.matchAll(/^type (\w+) struct \{(\}|$[\s\S]*?^\})/gm)) {
    structs.set(`${name}.${type}`, { body, scope });
    if (/metav1\.ObjectMeta/.test(body) && !/Review$/.test(type)) kinds.push(`${name}.${type}`);
  }
}

const wanted = new Set(['meta/v1.ObjectMeta', ...kinds]);

function resolve(goType: string, scope: Scope): string {
  const type = goType.replace(/^\*/, '');
  if (type in SCALARS) return SCALARS[type];
  if (type.startsWith('[]')) return `[]${resolve(type.slice(2), scope)}`;
  if (type.startsWith('map[')) return `{}${resolve(type.slice(type.indexOf(']') + 1), scope)}`;
  if (SPECIAL.test(type)) return SPECIAL.exec(type)![1];
  const [first, second] = type.split('.');
  const full = second === undefined ? `${scope.name}.${first}` : `${scope.imports.get(first)}.${second}`;
  const alias = aliases.get(full);
  if (alias !== undefined) return resolve(alias.target, alias.scope);
  if (!structs.has(full)) return '?';
  wanted.add(full);
  return full;
}

const lines = [];
// The set grows while it is traversed.
for (const name of wanted) {
  const { body, scope } = structs.get(name)!;
  const fields = [...body.matchAll(FIELD)].map(
    ([, type, json, number]) => `${number}:${json}:${resolve(type, scope)}`,
  );
  lines.push([name, ...fields].join(' '));
}
writeFileSync(join(root, 'web/console/values/kubernetes-fields.txt'), `${lines.sort().join('\n')}\n`);
