/** A line of words as a shell takes them: quotes keep a word together, double ones with escapes, single ones as it is. */
import { CommandError } from '../tool/command-error.ts';
import { goUnquoted } from '../tool/go-text.ts';
import { rawText } from '../tool/raw-text.ts';

const INVALID_INPUT = 3;
/** Only ASCII white space separates words, as in Go's regular expressions. A key may contain U+3000 or U+00A0. */
const WORD = /"(?:[^"\\]|\\[^\n])*"|'[^']*'|[^'"\t\n\f\r ][^\t\n\f\r ]*/g;

/** The characters of Go's `unicode.IsSpace`, for a regular expression. Unlike `\s`, they include U+0085 and not U+FEFF. */
export const GO_SPACES = '\\t-\\r \\x85\\xa0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000';
const GO_SPACE = new RegExp(`[${GO_SPACES}]`);

/** Go's `strings.TrimSpace`. */
export function trimSpace(text: string): string {
  let [from, to] = [0, text.length];
  while (from < to && GO_SPACE.test(text[from]!)) from++;
  while (from < to && GO_SPACE.test(text[to - 1]!)) to--;
  return text.slice(from, to);
}

export function splitWords(line: string): string[] {
  if (/['"]/.test(line.replace(WORD, '')))
    throw new CommandError(`a quote is not closed: ${line}`, INVALID_INPUT);
  return (line.match(WORD) ?? []).map((word) => {
    if (word.startsWith("'") && word.length > 1) return word.slice(1, -1);
    if (!word.startsWith('"') || word.length < 2) return word;
    const meant = goUnquoted(word);
    if (meant === undefined) throw new CommandError('invalid syntax', INVALID_INPUT);
    return rawText(meant);
  });
}
