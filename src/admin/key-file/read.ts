/** Reads both formats of an export, and the JSON of `etcdctl get` and of the gateway. Where a file is ambiguous, it stops. */
import { decodeBase64, decodeLossless, fileText } from '../../base/stdx/index.ts';
import { type JsonNode, parseJson } from './json.ts';
import { PieceCutter } from './pieces.ts';
import { type FileProblem, KeyFileError, type Position, positionIn, START } from './problems.ts';
import { BINARY, type FileEntry } from './write.ts';

export interface KeyFile {
  readonly entries: readonly FileEntry[];
  /** True for an export of release 0.3, or a part of a result: its keys may have had leases that it does not name. */
  readonly omitsLeases: boolean;
  /** True if the result was cut by `--limit`. */
  readonly isPartial: boolean;
  /** The prefix that was exported, if the file names one that its keys have. */
  readonly prefix?: string;
}

type ObjectNode = Extract<JsonNode, { kind: 'object' }>;

/** A piece is parsed as one string, and V8 has no longer one. */
const PIECE_BYTES_MAX = 2 ** 29 - 24;

const TEXT_FIELDS = ['key', 'keyBase64', 'value', 'valueBase64', 'lease'];
const BASE64_FIELDS = /^(?:key|value|lease|version|(?:create|mod)(?:_r|R)evision)$/;
/** Valid base64 that a person has more likely typed as text: any word, number or path, or else only a common word. */
const WORD_OR_PATH = /^(?:[A-Z]?[a-z0-9/]+$|\/[a-z]{2,}\/)/;
const COMMON_WORD = /^(?:true|True|TRUE|null|none|auto|info|warn|prod|test|disabled)$/;
const RELEASED_START = /^\{"kvs":\[\n\{"key":"/;

/** With `isBase64`, text in "kvs" is decoded even if it looks like plain text. Throws {@link KeyFileError}. */
export function readKeyFile(bytes: Uint8Array, isBase64 = false): KeyFile {
  return new Reader(isBase64).last(bytes);
}

/** Like {@link readKeyFile}, but passes the entries to `take` piece by piece. A later piece can still make the file invalid. */
export async function streamKeyFile(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  isBase64: boolean,
  take: (entries: readonly FileEntry[]) => void,
  cutter = new PieceCutter(),
): Promise<Omit<KeyFile, 'entries'>> {
  const reader = new Reader(isBase64);
  for await (const chunk of chunks) {
    for (const piece of cutter.push(chunk)) take(reader.next(piece, cutter.head!));
    checkSize(cutter.last());
  }
  const { entries, ...facts } = reader.last(cutter.last());
  take(entries);
  return facts;
}

function checkSize(piece: Uint8Array): void {
  if (piece.length > PIECE_BYTES_MAX) throw new KeyFileError('too-large', START);
}

function textOf(piece: Uint8Array): string {
  checkSize(piece);
  const text = fileText(piece);
  if (text === undefined) throw new KeyFileError('encoding', START);
  return text;
}

/** The place of a mistake helps only in a file that is meant as an export, and not in YAML, CSV or a snapshot. */
function unlessOtherForm(error: KeyFileError, text: string): KeyFileError {
  const isObject = /^\s*(\{|$)/.test(text);
  const isMeant = isObject && (/"(keys|kvs|header)"/.test(text) || /^(cut-off|empty)$/.test(error.problem));
  return isMeant || error.problem === 'too-deep' ? error : new KeyFileError('other-form', START);
}

function parsed(text: string): JsonNode {
  try {
    return parseJson(text);
  } catch (error) {
    throw error instanceof KeyFileError ? unlessOtherForm(error, text) : error;
  }
}

class Reader {
  readonly #isBase64: boolean;
  readonly #seen = new Set<string>();
  #text = '';
  /** Where the entries of this piece begin: in its text, and in the file. */
  #origin = { inPiece: START, inFile: START };
  /** What the first piece shows about the whole file. */
  #first: { readonly isResult: boolean; readonly doubted: RegExp; readonly entry: Position } | undefined;
  #hasValue = false;
  #hasLease = false;

  constructor(isBase64: boolean) {
    this.#isBase64 = isBase64;
  }

  /** Reads a piece of {@link PieceCutter} other than the last. */
  next(piece: Uint8Array, head: Uint8Array): FileEntry[] {
    const { entries } = this.#read(piece);
    const headText = textOf(head);
    // The piece's last two characters stand for one comma of the file.
    const inFile = this.#inFile(positionIn(this.#text, this.#text.length - 1));
    this.#origin = { inPiece: positionIn(headText, headText.length), inFile };
    return entries;
  }

  last(piece: Uint8Array): KeyFile {
    const { entries, root } = this.#read(piece);
    const [isText, more] = [root.fields.has('keys'), root.fields.get('more')];
    if (!isText && !this.#hasValue) throw new KeyFileError('keys-only', this.#first!.entry);
    const prefix = root.fields.get('prefix');
    const hasPrefix = prefix?.kind === 'string' && entries.every(({ key }) => key.startsWith(prefix.text));
    return {
      entries,
      ...(hasPrefix && { prefix: prefix.text }),
      omitsLeases: !isText && !this.#first!.isResult && !this.#hasLease,
      isPartial: more?.kind === 'literal' && more.text === 'true',
    };
  }

  #inFile({ line, column }: Position): Position {
    const { inPiece, inFile } = this.#origin;
    const columns = line === inPiece.line ? inFile.column - inPiece.column : 0;
    return { line: line + inFile.line - inPiece.line, column: column + columns };
  }

  #read(piece: Uint8Array): { entries: FileEntry[]; root: ObjectNode } {
    this.#text = textOf(piece);
    try {
      const root = this.#object(parsed(this.#text));
      return { root, entries: this.#entries(root) };
    } catch (error) {
      throw error instanceof KeyFileError ? error.movedTo(this.#inFile(error)) : error;
    }
  }

  #entries(root: ObjectNode): FileEntry[] {
    const [keys, kvs] = ['keys', 'kvs'].map((name) => root.fields.get(name));
    const hasHeader = root.fields.get('header')?.kind === 'object';
    const list = keys ?? kvs;
    if (list === undefined) this.#fail(hasHeader ? 'no-keys' : 'shape', root);
    if (keys !== undefined && kvs !== undefined) this.#fail('unknown-field', kvs, '"kvs"');
    if (list.kind !== 'list') this.#fail('shape', list);
    if (list.items.length === 0) this.#fail('no-keys', list);
    const nodes = list.items.map((item) => this.#object(item));
    if (this.#first === undefined) {
      const isResult = hasHeader || nodes.some(({ fields }) => fields.has('mod_revision'));
      const doubted = isResult || this.#isReleasedExport(nodes) ? COMMON_WORD : WORD_OR_PATH;
      this.#first = { isResult, doubted, entry: positionIn(this.#text, nodes[0]!.at) };
    }
    const { doubted } = this.#first;
    return nodes.map((node) => {
      const entry = keys === undefined ? this.#base64Entry(node, doubted) : this.#textEntry(node);
      if (entry.key === '') this.#fail('empty-key', node);
      if (this.#seen.has(entry.key)) this.#fail('repeated-key', node, `"${entry.key}"`);
      this.#seen.add(entry.key);
      this.#hasValue ||= node.fields.has('value');
      this.#hasLease ||= entry.lease !== undefined;
      return entry;
    });
  }

  #isReleasedExport(nodes: readonly ObjectNode[]): boolean {
    const isEncoded = (key: JsonNode | undefined): boolean =>
      key?.kind === 'string' && !WORD_OR_PATH.test(key.text);
    return RELEASED_START.test(this.#text) && nodes.some(({ fields }) => isEncoded(fields.get('key')));
  }

  #textEntry(node: ObjectNode): FileEntry {
    this.#checkFields(node, (name) => TEXT_FIELDS.includes(name));
    const read = (name: string): string => {
      const encoded = node.fields.get(`${name}Base64`);
      if (encoded !== undefined && node.fields.has(name)) this.#fail('repeated-field', encoded, `"${name}"`);
      if (encoded !== undefined) return this.#decoded(node, `${name}Base64`);
      const text = this.#string(node, name);
      return /\p{Cs}/u.test(text) ? this.#fail('string', node.fields.get(name)!) : text;
    };
    const [key, value] = [read('key'), read('value')];
    if (!node.fields.has('lease')) return { key, value };
    const id = this.#string(node, 'lease');
    if (!/^[0-9a-f]{1,16}$/i.test(id)) this.#fail('lease', node.fields.get('lease')!, `"${id}"`);
    return withLease({ key, value }, BigInt(`0x${id}`));
  }

  #base64Entry(node: ObjectNode, doubted: RegExp): FileEntry {
    this.#checkFields(node, (name) => BASE64_FIELDS.test(name));
    const key = this.#decoded(node, 'key', doubted);
    // Protobuf's JSON leaves out an empty value.
    const value = node.fields.has('value') ? this.#decoded(node, 'value', doubted) : '';
    const lease = node.fields.get('lease');
    if (lease === undefined) return { key, value };
    const id = 'text' in lease ? lease.text : lease.kind;
    if (/^-?\d{1,19}$/.test(id)) return withLease({ key, value }, BigInt(id));
    // A tool such as jq has rounded the ID. The key still had a lease, which will not be found.
    if (/^-?\d(?:\.\d+)?e\+?1\d$/i.test(id)) return withLease({ key, value }, BigInt(Math.round(Number(id))));
    this.#fail('lease', lease, id);
  }

  #decoded(node: ObjectNode, name: string, doubted?: RegExp): string {
    const text = this.#string(node, name);
    const bytes = decodeBase64(text) ?? this.#fail('not-base64', node.fields.get(name)!, `"${text}"`);
    const decoded = decodeLossless(bytes);
    if (!this.#isBase64 && doubted?.test(text) && BINARY.test(decoded))
      this.#fail('maybe-text', node.fields.get(name)!, `"${text}"`);
    return decoded;
  }

  #string(node: ObjectNode, name: string): string {
    const field = node.fields.get(name) ?? this.#fail('missing-field', node, `"${name}"`);
    return field.kind === 'string' ? field.text : this.#fail('not-string', field, `"${name}"`);
  }

  #object(node: JsonNode): ObjectNode {
    return node.kind === 'object' ? node : this.#fail('shape', node);
  }

  /** A misspelled field would otherwise lose a value or a lease. */
  #checkFields(node: ObjectNode, isKnown: (name: string) => boolean): void {
    for (const [name, field] of node.fields)
      if (!isKnown(name)) this.#fail('unknown-field', field, `"${name}"`);
  }

  #fail(problem: FileProblem, { at }: JsonNode, detail = ''): never {
    throw new KeyFileError(problem, positionIn(this.#text, at), detail);
  }
}

function withLease(entry: FileEntry, id: bigint): FileEntry {
  return id === 0n ? entry : { ...entry, lease: BigInt.asUintN(64, id).toString(16) };
}
