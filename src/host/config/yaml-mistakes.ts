/**
 * Detects the damage that editors, chats and web pages do to configuration files. A parser would report only its
 * symptoms.
 */

export interface TextMistake {
  readonly offset: number;
  readonly cause: string;
}

/** Quoted text and comments, which may contain anything. */
const FREE_TEXT = /"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|(?<=^|\s)#.*$/g;

/** Spaces that YAML does not treat as such, and invisible characters. */
const FALSE_SPACE = /[\u00a0\u1680\u2000-\u200b\u202f\u205f\u2060\u3000\ufeff]/;

const CONTROL = /(?![\t\u0085])\p{Cc}/u;

function codeOf(character: string): string {
  return `U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`;
}

const NAMES: Readonly<Record<string, string>> = {
  '\u00a0': 'a no-break space',
  '\ufeff': 'a byte order mark',
};

const ALWAYS: readonly [RegExp, (found: string) => string][] = [
  [/^\s*(```|~~~)/, () => 'this is a Markdown code fence, not YAML: remove the line'],
  [
    FALSE_SPACE,
    (found) =>
      `${NAMES[found] ?? 'an invisible character'} (${codeOf(found)}) is not allowed here: replace it with a space`,
  ],
  [CONTROL, (found) => `control characters are not allowed (${codeOf(found)})`],
  [
    /(?<=:\s+|-\s+)[\u2018\u201a\u201c\u201e\u00ab]/,
    (found) => `${found} is not a YAML quotation mark: use " or '`,
  ],
];

/** These are right in some files, so they are looked for only where a file cannot be read. */
const IF_BROKEN: readonly [RegExp, (found: string) => string][] = [
  [/(?<=^\s*)\t/, () => 'the key is indented with a tab: YAML requires spaces'],
  [/^\s*\/[/*]/, (found) => `${found.trim()} does not start a comment in YAML: use #`],
  [/^\s*[\w-]+:(?=[^\s/])/, (found) => `a space is missing after "${found.trim()}"`],
];

/** The first mistake in the text, whose lines end by line feeds. */
export function mistakeIn(text: string, isBroken: boolean): TextMistake | undefined {
  const kinds = isBroken ? [...ALWAYS, ...IF_BROKEN] : ALWAYS;
  let offset = 0;
  for (const line of text.split('\n')) {
    const bare = line.replace(FREE_TEXT, (free) => '"'.repeat(free.length));
    for (const [pattern, causeOf] of kinds) {
      const match = pattern.exec(bare);
      if (match !== null) return { offset: offset + match.index, cause: causeOf(match[0]) };
    }
    offset += line.length + 1;
  }
  return undefined;
}
