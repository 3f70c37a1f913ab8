/** Parses JSON into nodes that know their position. `JSON.parse` gives none, rounds lease IDs and hides repeated fields. */
import { type FileProblem, KeyFileError } from './problems.js';

export type JsonNode = { readonly at: number } & (
  | { readonly kind: 'object'; readonly fields: ReadonlyMap<string, JsonNode> }
  | { readonly kind: 'list'; readonly items: readonly JsonNode[] }
  /** A literal is a number, `true`, `false` or `null`, as it is written. */
  | { readonly kind: 'string' | 'literal'; readonly text: string }
);

const DEPTH_MAX = 64;
const LITERAL = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
const UNFINISHED = /^(?:-|t|tr|tru|f|fa|fal|fals|n|nu|nul)$/;
const SPACE = /[ \t\r\n]*/y;
const PLAIN = /[ !#-[\]-\uffff]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;

/** Throws {@link KeyFileError}. */
export function parseJson(text: string): JsonNode {
  return new Parser(text).document();
}

class Parser {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  document(): JsonNode {
    if (this.#peek() === undefined) this.#fail('empty');
    const node = this.#value(0);
    const next = this.#peek();
    if (next === '{' || next === '[') this.#fail('two-results');
    return next === undefined ? node : this.#unexpected();
  }

  #value(depth: number): JsonNode {
    const first = this.#peek();
    const at = this.#at;
    if (depth > DEPTH_MAX) this.#fail('too-deep');
    if (first === '"') return { at, kind: 'string', text: this.#string() };
    if (first === '[') {
      const items: JsonNode[] = [];
      this.#sequence(']', () => items.push(this.#value(depth + 1)));
      return { at, kind: 'list', items };
    }
    if (first === '{') {
      const fields = new Map<string, JsonNode>();
      this.#sequence('}', () => this.#field(fields, depth));
      return { at, kind: 'object', fields };
    }
    if (!this.#skip(LITERAL)) this.#unexpected();
    return { at, kind: 'literal', text: this.#text.slice(at, this.#at) };
  }

  #field(fields: Map<string, JsonNode>, depth: number): void {
    if (this.#peek() !== '"') this.#unexpected();
    const at = this.#at;
    const name = this.#string();
    if (fields.has(name)) this.#fail('repeated-field', `"${name}"`, at);
    this.#expect(':');
    fields.set(name, this.#value(depth + 1));
  }

  #sequence(close: string, readItem: () => void): void {
    this.#at++;
    while (this.#peek() !== close) {
      readItem();
      if (this.#peek() === close) break;
      const comma = this.#at;
      this.#expect(',');
      if (this.#peek() === close) this.#fail('trailing-comma', close, comma);
    }
    this.#at++;
  }

  #string(): string {
    const start = this.#at++;
    let hasEscapes = false;
    for (this.#skip(PLAIN); this.#text[this.#at] !== '"'; this.#skip(PLAIN)) {
      hasEscapes = true;
      if (this.#skip(ESCAPE)) continue;
      this.#fail(/^(?:\\(?:u\w{0,3})?)?\s*$/.test(this.#text.slice(this.#at)) ? 'cut-off' : 'string');
    }
    const quoted = this.#text.slice(start, ++this.#at);
    return hasEscapes ? JSON.parse(quoted) : quoted.slice(1, -1);
  }

  #skip(pattern: RegExp): boolean {
    pattern.lastIndex = this.#at;
    if (!pattern.test(this.#text)) return false;
    this.#at = pattern.lastIndex;
    return true;
  }

  #peek(): string | undefined {
    if (this.#text.charCodeAt(this.#at) <= 0x20) this.#skip(SPACE);
    return this.#text[this.#at];
  }

  #expect(character: string): void {
    if (this.#peek() !== character) this.#unexpected();
    this.#at++;
  }

  #unexpected(): never {
    const found = this.#text.codePointAt(this.#at);
    if (found === undefined || UNFINISHED.test(this.#text.slice(this.#at))) this.#fail('cut-off');
    const code = found > 0x7e ? ` (U+${found.toString(16).toUpperCase().padStart(4, '0')})` : '';
    this.#fail('syntax', `'${String.fromCodePoint(found)}'${code}`);
  }

  #fail(problem: FileProblem, detail = '', at = this.#at): never {
    throw new KeyFileError(problem, this.#text, at, detail);
  }
}
