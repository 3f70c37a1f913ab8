/** Flags whose values are secret: they are kept out of the log and of `/debug/vars`. */
import { listHasCredentials, withoutPassword, withoutPasswords } from '../../base/stdx/index.ts';
import { ConfigError } from './config-error.ts';

const SECRET_FLAGS: ReadonlySet<string> = new Set(['discovery-password', 'discovery-user']);

const HIDDEN = '***';

/** The flag's value as it may be shown. */
export function shownValue(flag: string, text: string): string {
  if (SECRET_FLAGS.has(flag)) return HIDDEN;
  return flag.endsWith('tracing-address') ? withoutPassword(text) : withoutPasswords(text);
}

const URL_LISTS = /-urls$|^(initial-cluster|discovery-endpoints)$/;

/** No such URL can work, and the errors about its form would show parts of the password. Throws {@link ConfigError}. */
export function refuseUrlCredentials(values: ReadonlyMap<string, unknown>): void {
  for (const [flag, value] of values) {
    if (URL_LISTS.test(flag) && listHasCredentials(String(value)))
      throw new ConfigError(
        `a URL in ${flag} must not contain a user name or a password: remove the part up to "@"`,
        1,
      );
  }
}

/** Hides the secrets in a command line, where a value follows `=` or is the next argument. */
export function shownCommandLine(words: readonly string[]): string[] {
  return words.map((word, i) => {
    const [, dashed, flag] = /^(--?([^=]+)=)/.exec(word) ?? [];
    if (flag !== undefined) return dashed + shownValue(flag, word.slice(dashed!.length));
    const before = /^--?([^=]+)$/.exec(words[i - 1] ?? '')?.[1];
    return before === undefined ? word : shownValue(before, word);
  });
}
