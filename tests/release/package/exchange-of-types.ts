/** Writes a program that compiles only if `quoin` and `quoin-client` accept each other's types. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const MODULES = { index: ['quoin/client', 'quoin-client'] };

const SERVICE = `
import 'quoin';
import { MultiRangeBuilder } from 'quoin/etcd3';
import { simulate } from 'quoin/testing';
export const simulated = simulate(1).then((cluster): index1.Client => cluster.client());
export class OwnBuilder extends MultiRangeBuilder { protected override createPromise() { return super.createPromise(); } }
export const isMap = (follow: index1.Follow<string>): ReadonlyMap<string, string> => follow;
`;

/** Assigns every exported type in both directions. `modules` is the folder in which both packages are installed. */
export function exchangeOfTypes(modules: string): string {
  const folder = join(modules, 'quoin-client');
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.d.ts'),
  );
  const declarations = files.map(read).join('\n');
  const lines = Object.entries(MODULES).flatMap(([face, sources]) => {
    const text = read(`${face}.d.ts`);
    const listed = [...text.matchAll(/^export (?:type )?\{(.*)\}/gm)].flatMap(
      ([, list]) => list!.match(/\w+(?=,| *$)/g) ?? [],
    );
    const declared =
      text.match(/(?<=^export (?:declare )?(?:abstract )?(?:class|interface|type) )\w+/gm) ?? [];
    const types = [...listed, ...declared].flatMap((name) => instanceOf(name, declarations) ?? []);
    assert.ok(types.length > 50, `${face} has ${types.length} types`);
    const exchanges = types.map((type, i) => {
      const [a, b] = [`${face}0.${type}`, `${face}1.${type}`];
      return `export const ${face}Exchange${i} = (a: ${a}, b: ${b}): [${b}, ${a}] => [a, b];`;
    });
    return [
      ...sources.map((source, side) => `import type * as ${face}${side} from '${source}';`),
      ...exchanges,
    ];
  });
  return lines.join('\n') + SERVICE;
}

/** The type with an argument for each of its parameters; undefined if the name is only that of a value. */
function instanceOf(name: string, declarations: string): string | undefined {
  const find = (kinds: string) =>
    new RegExp(
      `^(?:export |declare |abstract )*(?:${kinds}) ${name}(?:\\$\\d+)?(?:<(.*?)>)? (?:[{=]|extends|implements)`,
      'm',
    ).exec(declarations);
  const found = find('class') ?? find('interface|type');
  if (found === null) return undefined;
  const parameters = found[1]?.replace(/<[^<>]*>/g, '').split(', ');
  if (parameters === undefined) return name;
  return `${name}<${parameters.map((parameter) => (parameter.includes(' extends ') ? 'any' : 'string')).join(', ')}>`;
}
