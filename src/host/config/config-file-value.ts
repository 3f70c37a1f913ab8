/**
 * One value of the configuration file. The types are those of etcd's structure, and so is the text for a wrong one, to
 * which its place is added: durations are whole nanoseconds, a retention is text. Lists may be written as YAML's or, as
 * on the command line, with commas.
 */
import { isMap, isScalar, isSeq, type ParsedNode, Scalar } from 'yaml';
import {
  type FlagKind,
  type FlagSpec,
  type FlagValue,
  INTEGER_MAX,
  parseDuration,
} from '../../base/flags/go-flags.ts';
import { NANOSECONDS_PER_MS, takesUnitInFile } from './wanted-form.ts';
import { plainScalar } from './yaml-scalar.ts';

const GO_TYPES: Readonly<Record<FlagKind, string>> = {
  string: 'string',
  bool: 'bool',
  int: 'int',
  uint: 'uint',
  duration: 'time.Duration',
  list: 'string',
};

/** Wider than `int` and `uint` in etcd's structure. */
const WIDE_TYPES: ReadonlyMap<string, string> = new Map([
  ['quota-backend-bytes', 'int64'],
  ['snapshot-count', 'uint64'],
  ['snapshot-catchup-entries', 'uint64'],
  ['max-concurrent-streams', 'uint32'],
]);

/** A value in JSON's types, because etcd first converts the file to JSON. */
export type JsonValue =
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'bool'; readonly value: boolean }
  | { readonly kind: 'array'; readonly items: readonly ParsedNode[] }
  | { readonly kind: 'object' }
  | { readonly kind: 'null' };

const TEXT_TAG = 'tag:yaml.org,2002:str';

/** Converts a node whose scalars are still text. */
export function jsonOf(node: ParsedNode | null | undefined): JsonValue {
  if (isMap(node)) return { kind: 'object' };
  if (isSeq(node)) return { kind: 'array', items: node.items as ParsedNode[] };
  if (!isScalar(node)) return { kind: 'null' };
  const content: unknown = node.value;
  // The value of `!!binary`.
  if (content instanceof Uint8Array) return { kind: 'string', value: Buffer.from(content).toString('utf8') };
  const text = String(content);
  const value = node.type === Scalar.PLAIN && node.tag !== TEXT_TAG ? plainScalar(text) : text;
  if (value === null) return { kind: 'null' };
  if (typeof value === 'string') return { kind: 'string', value };
  return typeof value === 'number' ? { kind: 'number', value } : { kind: 'bool', value };
}

/** Says what is wrong with the value at a node; never returns. */
export type Mistyped = (node: ParsedNode, found: string, wanted: string) => never;

/** The flag's value; undefined for null, which leaves the default. */
export function fileValue(
  spec: FlagSpec,
  node: ParsedNode | null,
  mistyped: Mistyped,
): FlagValue | undefined {
  const json = jsonOf(node);
  if (json.kind === 'null') return undefined;
  const wanted = WIDE_TYPES.get(spec.name) ?? GO_TYPES[spec.kind];
  const at = node!;
  switch (spec.kind) {
    case 'string':
      // `proxy: off` was written without quotes, too.
      if (spec.status === 'retired' && json.kind === 'bool') return json.value ? 'on' : 'off';
      if (['leader-priority', 'memory-limit'].includes(spec.name) && json.kind === 'number')
        return `${json.value}`;
      return json.kind === 'string' ? json.value : mistyped(at, json.kind, wanted);
    case 'bool':
      return json.kind === 'bool' ? json.value : mistyped(at, json.kind, wanted);
    case 'list':
      if (json.kind === 'array') return json.items.map((item) => textOf(item, mistyped));
      if (json.kind !== 'string') return mistyped(at, json.kind, wanted);
      return json.value === '' ? [] : json.value.split(',').map((item) => item.trim());
    default: {
      if (json.kind === 'string' && spec.kind === 'duration' && takesUnitInFile(spec.name))
        return parseDuration(json.value) ?? mistyped(at, json.kind, wanted);
      if (json.kind !== 'number') return mistyped(at, json.kind, wanted);
      const isWhole = Number.isInteger(json.value) && Math.abs(json.value) <= INTEGER_MAX;
      if (!isWhole || (spec.kind === 'uint' && json.value < 0)) {
        return mistyped(at, `number ${json.value}`, wanted);
      }
      return spec.kind === 'duration' ? json.value / NANOSECONDS_PER_MS : json.value;
    }
  }
}

function textOf(item: ParsedNode, mistyped: Mistyped): string {
  const json = jsonOf(item);
  return json.kind === 'string' ? json.value.trim() : mistyped(item, json.kind, 'string');
}
