/** A line of words as a shell takes them: quotes keep a word together, double ones with escapes, single ones as it is. */
import { CommandError } from '../tool/command-error.js';
import { goUnquoted } from '../tool/go-text.js';
import { rawText } from '../tool/raw-text.js';

const INVALID_INPUT = 3;
const WORD = /"(?:[^"\\]|\\.)*"|'[^']*'|[^'"\s]\S*/g;

export function splitWords(line: string): string[] {
  return (line.match(WORD) ?? []).map((word) => {
    if (word.startsWith("'") && word.length > 1) return word.slice(1, -1);
    if (!word.startsWith('"') || word.length < 2) return word;
    const meant = goUnquoted(word);
    if (meant === undefined) throw new CommandError('invalid syntax', INVALID_INPUT);
    return rawText(meant);
  });
}
