/**
 * The configuration file of `--config-file`: etcd's keys, which are the names of the flags, and its sections for
 * certificates, sockets and discovery. Beyond etcd it takes the keys of the sections at the top, lists where etcd takes
 * text with commas, and everything below a key `etcd`. It reads YAML with positions, so that a mistake names its line.
 */
import {
  Composer,
  type Document,
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Pair,
  type ParsedNode,
  Parser,
  Scalar,
  visit,
  type YAMLMap,
} from 'yaml';
import type { FlagValue } from '../../base/flags/go-flags.ts';
import { ConfigError } from './config-error.ts';
import { type FileSection, SECTIONS } from './config-file-sections.ts';
import { fileValue, jsonOf } from './config-file-value.ts';
import { KNOWN_FLAGS } from './flags/flag-aliases.ts';
import { AS_KEY, wantedForm } from './wanted-form.ts';

export interface PlacedKey {
  readonly key: string;
  /** `file:line:column`. */
  readonly position: string;
}

export interface ConfigFile {
  /** By flag. */
  readonly values: ReadonlyMap<string, FlagValue>;
  /** Of each value, by flag. */
  readonly positions: ReadonlyMap<string, string>;
  readonly unknown: readonly PlacedKey[];
  /** Every key of every document, at any depth, as `section.key`. */
  readonly keys: readonly PlacedKey[];
  /** The keys that lose against another one for the same setting or section. */
  readonly overruled: readonly PlacedKey[];
  /** The position of settings after the first document, if there are any. */
  readonly secondDocumentAt: string | undefined;
}

/** The keys that have no meaning in a file. */
const NOT_IN_FILE: ReadonlySet<string> = new Set(['config-file', 'version']);

/** etcd's structure holds these fields both as text and parsed, which shows in its error messages. */
const JSON_FIELDS: ReadonlySet<string> = new Set([
  'listen-peer-urls',
  'listen-client-urls',
  'listen-client-http-urls',
  'initial-advertise-peer-urls',
  'advertise-client-urls',
  'listen-metrics-urls',
  'cors',
  'host-whitelist',
]);

/** Without a value these count as empty, which is reported. Their defaults would leave the data unprotected. */
const PROTECTING_FILES: ReadonlySet<string> = new Set([
  'cluster-file',
  'root-password-file',
  'backup-key-file',
  'audit-log',
]);

/**
 * Typographic quotation marks, special spaces and invisible characters. YAML takes them as part of a key or value, so
 * a pasted file could name another data directory, or lose its TLS settings.
 */
const PASTED = /^[‘‚“„«]|[\u00a0\u1680\u2000-\u200b\u202f\u205f\u2060\u3000\ufeff]|(?![\t\n\u0085])\p{Cc}/u;

const ROOT_KEY = 'etcd';

type FilePair = Pair<ParsedNode, ParsedNode | null>;

interface Entry {
  readonly key: string;
  readonly node: ParsedNode | null;
  readonly pair: FilePair;
}

/** As in etcd, only the first document counts. Values stay text until {@link jsonOf} interprets them. */
function documentsOf(text: string, lines: LineCounter): Document.Parsed[] {
  const composer = new Composer({ schema: 'failsafe', uniqueKeys: false });
  const tokens = new Parser(lines.addNewLine).parse(text);
  return [...composer.compose(tokens, true, text.length)] as Document.Parsed[];
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Reads a file's text; `path` is for messages. Throws {@link ConfigError}. */
export function parseConfigFile(text: string, path: string): ConfigFile {
  return new ConfigFileReader(text, path).read();
}

class ConfigFileReader {
  readonly #path: string;
  readonly #lines = new LineCounter();
  readonly #document: Document.Parsed | undefined;
  readonly #secondDocument: Document.Parsed | undefined;
  readonly #keys: PlacedKey[] = [];
  readonly #overruled: PlacedKey[] = [];
  /** The pair that has set each flag. */
  readonly #setBy = new Map<string, FilePair>();
  readonly #values = new Map<string, FlagValue>();
  readonly #unknown: { readonly key: string; readonly offset: number }[] = [];

  constructor(text: string, path: string) {
    this.#path = path;
    const [first, ...others] = documentsOf(text, this.#lines);
    this.#document = first;
    this.#secondDocument = others.find(({ contents }) => isMap(contents));
    for (const document of [first, ...others]) this.#listKeys(document?.contents ?? null);
  }

  read(): ConfigFile {
    const root = this.#document?.contents ?? null;
    visit(root, { Scalar: (_, node) => this.#refusePasted(node as Scalar.Parsed) });
    const mistake = this.#document?.errors[0];
    if (mistake !== undefined) throw this.#notYaml(mistake.pos[0], mistake.message);
    const { kind } = jsonOf(root);
    if (isMap(root)) this.#readTop(root as YAMLMap.Parsed);
    else if (kind !== 'null') {
      this.#fail(root!, `cannot unmarshal ${kind} into Go value of type embed.configYAML`);
    }
    const unknown = this.#unknown
      .sort((a, b) => a.offset - b.offset)
      .map(({ key, offset }) => ({ key, position: this.#position(offset) }));
    const second = this.#secondDocument?.contents;
    const secondDocumentAt = second ? this.#position(second.range[0]) : undefined;
    const positions = new Map(
      [...this.#setBy].map(([flag, { key, value }]) => [flag, this.#position((value ?? key).range[0])]),
    );
    return {
      values: this.#values,
      positions,
      unknown,
      keys: this.#keys,
      overruled: this.#overruled,
      secondDocumentAt,
    };
  }

  #listKeys(root: ParsedNode | null): void {
    visit(root, {
      Pair: (_, pair, ancestors) => {
        const key = [...ancestors.filter(isPair), pair].map((each) => String(each.key)).join('.');
        if (isScalar(pair.key)) this.#keys.push({ key, position: this.#position(pair.key.range![0]) });
      },
    });
  }

  #readTop(map: YAMLMap.Parsed): void {
    for (const { key, node, pair } of this.#entries(map)) {
      const section = SECTIONS.get(key);
      if (key === ROOT_KEY && isMap(node)) this.#readTop(node as YAMLMap.Parsed);
      else if (key === ROOT_KEY && jsonOf(node).kind === 'null') continue;
      else if (section !== undefined) this.#readSection(key, section, node);
      else if (NOT_IN_FILE.has(key) || !KNOWN_FLAGS.has(key)) this.#note(key, pair);
      else this.#set(key, node, pair, `configYAML.${JSON_FIELDS.has(key) ? 'configJSON' : 'Config'}.${key}`);
    }
  }

  /** A map of keys with their own names for flags, and maybe further maps. */
  #readSection(path: string, section: FileSection, node: ParsedNode | null): void {
    if (!isMap(node)) {
      const { kind } = jsonOf(node);
      if (kind === 'null') return;
      return this.#fail(
        node!,
        `cannot unmarshal ${kind} into Go struct field configYAML.${section.field} of type ${section.goType}`,
      );
    }
    for (const { key, node: child, pair } of this.#entries(node as YAMLMap.Parsed)) {
      const target = section.keys.get(key);
      if (target === undefined) this.#note(`${path}.${key}`, pair);
      else if (typeof target !== 'string') this.#readSection(`${path}.${key}`, target, child);
      else this.#set(target, child, pair, `${section.goType.replace(/^.*\./, '')}.${section.field}.${key}`);
    }
  }

  #set(flag: string, node: ParsedNode | null, pair: FilePair, field: string): void {
    const spec = KNOWN_FLAGS.get(flag)!;
    const value = fileValue(spec, node, (at, found, wanted) =>
      this.#fail(
        at,
        `cannot unmarshal ${found} into Go struct field ${field} of type ${wanted}`,
        `; ${wantedForm(spec, isScalar(at) ? String(at.value) : '', (_, example) => AS_KEY(String(pair.key), example), true)}`,
      ),
    );
    if (value === undefined && !PROTECTING_FILES.has(flag)) return;
    const before = this.#setBy.get(flag);
    if (before !== undefined && String(this.#values.get(flag)) !== String(value)) this.#overrule(before);
    this.#setBy.set(flag, pair);
    this.#values.set(flag, value ?? '');
  }

  #overrule({ key }: FilePair): void {
    this.#overruled.push({ key: String(key), position: this.#position(key.range[0]) });
  }

  /**
   * Returns the keys in lower case with their values. etcd first converts the file to JSON, which sorts the keys, and
   * ignores case. Of two keys that differ only in case, the last in that order wins.
   */
  #entries(map: YAMLMap.Parsed): Entry[] {
    const entries = new Map<string, Entry>();
    this.#collect(map, entries, []);
    return [...entries]
      .sort(([a], [b]) => compare(a, b))
      .map(([key, entry]) => ({ ...entry, key: key.toLowerCase() }));
  }

  /** Collects entries in file order, in which a merge key (`<<`) also overrides earlier keys. */
  #collect(map: YAMLMap.Parsed, entries: Map<string, Entry>, within: readonly YAMLMap.Parsed[]): void {
    if (within.includes(map)) this.#failAt(map, 'anchor value contains itself');
    for (const pair of map.items) {
      const key = isScalar(pair.key) ? String(pair.key.value) : String(pair.key);
      const node = this.#resolved(pair.value);
      if (key !== '<<') {
        // To override what a merge key has brought in is the purpose of one.
        const before = entries.get(key)?.pair;
        if (before !== undefined && map.items.includes(before)) this.#overrule(before);
        entries.set(key, { key, node, pair });
        continue;
      }
      const merged = isSeq(node)
        ? [...node.items].reverse().map((item) => this.#resolved(item as ParsedNode))
        : [node];
      for (const part of merged) {
        if (isMap(part)) this.#collect(part as YAMLMap.Parsed, entries, [...within, map]);
        else this.#failAt(pair.key, 'map merge requires map or sequence of maps as the value');
      }
    }
  }

  /** The node behind an alias. */
  #resolved(node: ParsedNode | null): ParsedNode | null {
    if (!isAlias(node)) return node;
    const target = node.resolve(this.#document!) as ParsedNode | undefined;
    return target ?? this.#failAt(node, `unknown anchor '${node.source}' referenced`);
  }

  #note(key: string, pair: FilePair): void {
    const offset = pair.key.range[0];
    // The name of ETCD_ROOT_PASSWORD suggests this key, and ignoring it would leave the store open.
    if (key === 'root-password') {
      throw new ConfigError(
        `root-password is not a setting; use root-password-file or ETCD_ROOT_PASSWORD (${this.#position(offset)})`,
        1,
      );
    }
    this.#unknown.push({ key, offset });
  }

  #position(offset: number): string {
    const { line, col } = this.#lines.linePos(offset);
    return `${this.#path}:${line}:${col}`;
  }

  #notYaml(offset: number, problem: string): ConfigError {
    const { line } = this.#lines.linePos(offset);
    return new ConfigError(
      `error converting YAML to JSON: yaml: line ${line}: ${problem} (${this.#position(offset)})`,
      1,
    );
  }

  #failAt(node: ParsedNode, problem: string): never {
    throw this.#notYaml(node.range[0], problem);
  }

  #refusePasted(node: Scalar.Parsed): void {
    const found = node.type === Scalar.PLAIN ? PASTED.exec(node.source)?.[0] : undefined;
    if (found === undefined) return;
    const code = found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
    this.#failAt(
      node,
      `U+${code} is not a space or quotation mark of YAML: replace it, or put the text in "quotes"`,
    );
  }

  #fail(node: ParsedNode, problem: string, advice = ''): never {
    throw new ConfigError(
      `error unmarshaling JSON: while decoding JSON: json: ${problem} (${this.#position(node.range[0])})${advice}`,
      1,
    );
  }
}
