/** What can be wrong with a file. `{detail}` stands for the name or the text that was found. */
import { printable } from '../../base/stdx/index.ts';

export const FILE_PROBLEMS = {
  empty: 'The file is empty.',
  encoding:
    'The file is not text in UTF-8, or in UTF-16 with a byte order mark. If it is a complete export, save it as UTF-8.',
  'too-large': 'The file is too large to be read at once. Save it as UTF-8, and use "quoinctl import".',
  'cut-off': 'The file ends before its JSON is complete. It was probably cut off.',
  'trailing-comma': 'JSON allows no comma before the closing {detail}.',
  syntax: 'This is not valid JSON: {detail} was not expected here.',
  string:
    'This string has a line break, a control character or an invalid escape. Write a backslash as \\\\.',
  'too-deep': 'The JSON is nested too deeply.',
  'two-results': 'A second JSON document begins here. Import each from a file of its own.',
  'repeated-field': 'The field {detail} appears twice.',
  'no-keys': 'The file is a result without any keys.',
  'other-form':
    'This is not an export. An import takes only JSON, as "quoinctl export" writes it: {"keys": [{"key": "/a", "value": "text"}]}.',
  shape: 'This is not an export. Write plain keys as {"keys": [{"key": "/a", "value": "text"}]}.',
  'unknown-field': 'The field {detail} is not known here.',
  'missing-field': 'This entry has no {detail}.',
  'not-string': 'The field {detail} must be a string in double quotes.',
  'empty-key': 'A key must not be empty.',
  'repeated-key': 'The key {detail} appears twice.',
  lease: '{detail} is not a lease ID.',
  'not-base64': '{detail} is not base64. For plain text, use the fields "key" and "value" in a list "keys".',
  'maybe-text':
    '{detail} looks like plain text, but the list "kvs" holds base64, which would make it binary data. For plain text, name the list "keys".',
  'keys-only':
    'No key has a value, as in the output of --keys-only, so an import would empty every value. If they really are empty, use "quoinctl export".',
} as const;

export type FileProblem = keyof typeof FILE_PROBLEMS;

/** False for a problem of the whole file. */
export const hasPosition = (problem: FileProblem): boolean =>
  problem !== 'encoding' && problem !== 'too-large';

const DETAIL_CHARACTERS_MAX = 60;

/** Both count from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export const START: Position = { line: 1, column: 1 };

export function positionIn(text: string, offset: number): Position {
  let [line, lineStart] = [1, 0];
  for (let at = text.indexOf('\n'); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) {
    line++;
    lineStart = at + 1;
  }
  return { line, column: offset - lineStart + 1 };
}

export class KeyFileError extends Error {
  override readonly name = 'KeyFileError';
  readonly problem: FileProblem;
  readonly line: number;
  readonly column: number;
  readonly detail: string;
  readonly #found: string;

  constructor(problem: FileProblem, { line, column }: Position, found = '') {
    const isLong = found.length > DETAIL_CHARACTERS_MAX;
    const detail = printable(isLong ? `${found.slice(0, DETAIL_CHARACTERS_MAX)}…` : found);
    const position = hasPosition(problem) ? `line ${line}, column ${column}: ` : '';
    super(`${position}${FILE_PROBLEMS[problem].replace('{detail}', () => detail)}`);
    this.problem = problem;
    this.line = line;
    this.column = column;
    this.detail = detail;
    this.#found = found;
  }

  movedTo(position: Position): KeyFileError {
    return new KeyFileError(this.problem, position, this.#found);
  }
}
