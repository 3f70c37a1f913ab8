/** Parses JSON into nodes that know their position. `JSON.parse` gives none, rounds lease IDs and hides repeated fields. */
import { printParseErrorCode, visit } from 'jsonc-parser';
import { type FileProblem, KeyFileError, positionIn } from './problems.ts';

export type JsonNode = { readonly at: number } & (
  | { readonly kind: 'object'; readonly fields: Map<string, JsonNode> }
  | { readonly kind: 'list'; readonly items: JsonNode[] }
  /** A literal is a number, `true`, `false` or `null`, as it is written. */
  | { readonly kind: 'string' | 'literal'; readonly text: string }
);

const DEPTH_MAX = 64;
const LITERALS = ['true', 'false', 'null'];
const STRING_ERROR = /^(?:UnexpectedEndOfString|Invalid(?:Unicode|EscapeCharacter|Character))$/;

/** Throws {@link KeyFileError}. */
export function parseJson(text: string): JsonNode {
  const documents: JsonNode[] = [];
  const open: JsonNode[] = [];
  let name = '';
  const add = (node: JsonNode): void => {
    const parent = open.at(-1);
    if (open.length > DEPTH_MAX) throw new KeyFileError('too-deep', positionIn(text, node.at));
    if (parent?.kind === 'object') parent.fields.set(name, node);
    else (parent?.kind === 'list' ? parent.items : documents).push(node);
    if (!('text' in node)) open.push(node);
  };
  visit(
    text,
    {
      onObjectBegin: (at) => add({ at, kind: 'object', fields: new Map() }),
      onArrayBegin: (at) => add({ at, kind: 'list', items: [] }),
      onObjectEnd: () => open.pop(),
      onArrayEnd: () => open.pop(),
      onLiteralValue: (value, at, length) => {
        const token = text.slice(at, at + length);
        // The library's string keeps a piece for each escape, which takes several times the memory.
        if (typeof value === 'string') add({ at, kind: 'string', text: JSON.parse(token) });
        else add({ at, kind: 'literal', text: token });
      },
      onObjectProperty: (property, at) => {
        const parent = open.at(-1);
        name = property;
        if (parent?.kind === 'object' && parent.fields.has(name))
          throw new KeyFileError('repeated-field', positionIn(text, at), `"${name}"`);
      },
      onError: (code, at, length) => {
        throw errorAt(text, at, at + length, printParseErrorCode(code));
      },
    },
    { disallowComments: true },
  );
  return documents[0]!;
}

/** Explains why the token from `at` to `end` was refused. */
function errorAt(text: string, at: number, end: number, code: string): KeyFileError {
  const error = (problem: FileProblem, detail = '', offset = at) =>
    new KeyFileError(problem, positionIn(text, offset), detail);
  const [before, token] = [text.slice(0, at).trimEnd(), text.slice(at, end)];
  const isAfterEnd = code === 'EndOfFileExpected';
  if (before === '' && token === '') return error('empty');
  if (isAfterEnd && /^[{[]$/.test(token)) return error('two-results');
  if (/^[}\]]$/.test(token) && before.endsWith(',')) return error('trailing-comma', token, before.length - 1);
  const isLast = text.slice(end).trim() === '';
  if (STRING_ERROR.test(code)) return error(isLast ? 'cut-off' : 'string');
  const mayBeValue = /^[-\d.eE+]*$/.test(token) || LITERALS.some((word) => word.startsWith(token));
  if (isLast && mayBeValue && !isAfterEnd) return error('cut-off');
  const found = text.codePointAt(at)!;
  const number = found > 0x7e ? ` (U+${found.toString(16).toUpperCase().padStart(4, '0')})` : '';
  return error('syntax', `'${String.fromCodePoint(found)}'${number}`);
}
