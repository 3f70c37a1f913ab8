/** Keeps the passwords of a command line out of errors, and out of the process list, which every user of the machine can read. */
import { withoutPassword } from '../../base/stdx/index.ts';

const HIDDEN = '***';
const SECRET_FLAG = /(^|-)(password|token|user)$/;

function shownValue(flag: string, value: string): string {
  if (!SECRET_FLAG.test(flag)) return withoutPassword(value);
  return flag.endsWith('user') ? nameOnly(value) : HIDDEN;
}

const nameOnly = (login: string): string => login.replace(/:.+/s, `:${HIDDEN}`);

/** The words of a command line without their passwords. `hasLogins` says that an operand may be `NAME:PASSWORD`. */
function shownWords(words: readonly string[], hasLogins: boolean): string[] {
  return words.map((word, i) => {
    const previous = words[i - 1] ?? '';
    const before = /^--?(?!-|no-)([^=]+)$/.exec(previous)?.[1] ?? '';
    if (SECRET_FLAG.test(before)) return shownValue(before, word);
    if (/user[= ][^: ]*:$/.test(`${words[i - 2]} ${previous}`)) return HIDDEN;
    const [, dashes, flag, value] = /^(--?)([^=]+)=(.*)/s.exec(word) ?? [];
    if (flag !== undefined) return `${dashes}${flag}=${shownValue(flag, value!)}`;
    return hasLogins ? nameOnly(word) : withoutPassword(word);
  });
}

/** Overwrites the command line if it has a password. The line is still visible while Node.js starts. */
export function hidePasswords(program: string, words: readonly string[], hasLogins = false): void {
  const shown = shownWords(words, hasLogins);
  if (shown.some((word, i) => word !== words[i])) process.title = [program, ...shown].join(' ');
}

/** A mistyped command line can turn a password into a command or into another flag's value, which an error then repeats. */
export function withoutSecretWords(message: string, words: readonly string[]): string {
  return shownWords(words, false).reduce((text, shown, i) => {
    const word = words[i]!;
    if (word === shown || word === '') return text;
    const quoted = text.replaceAll(JSON.stringify(word), () => JSON.stringify(shown));
    // A bare password may also be an ordinary word of the message.
    return /^-.*=/s.test(word) ? quoted.replaceAll(word, () => shown) : quoted;
  }, message);
}
