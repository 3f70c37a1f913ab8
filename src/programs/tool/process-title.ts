/** Keeps passwords out of the process list, which every user of the machine can read. */
import { withoutPassword } from '../../base/stdx/index.js';

const HIDDEN = '***';
const SECRET_FLAG = /(^|-)(password|token|user)$/;

function shownValue(flag: string, value: string): string {
  if (!SECRET_FLAG.test(flag)) return withoutPassword(value);
  return flag.endsWith('user') ? nameOnly(value) : HIDDEN;
}

const nameOnly = (login: string): string => login.replace(/:.+/s, `:${HIDDEN}`);

/**
 * Overwrites the command line if it has a password. `hasLogins` says that an operand may be `NAME:PASSWORD`. The line is
 * still visible while Node.js starts.
 */
export function hidePasswords(program: string, words: readonly string[], hasLogins = false): void {
  const shown = words.map((word, i) => {
    const before = /^--(?!no-)([^=]+)$/.exec(words[i - 1] ?? '')?.[1] ?? '';
    if (SECRET_FLAG.test(before)) return shownValue(before, word);
    const [, flag, value] = /^--([^=]+)=(.*)/s.exec(word) ?? [];
    if (flag !== undefined) return `--${flag}=${shownValue(flag, value!)}`;
    return hasLogins ? nameOnly(word) : withoutPassword(word);
  });
  if (shown.some((word, i) => word !== words[i])) process.title = [program, ...shown].join(' ');
}
