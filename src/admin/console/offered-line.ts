/** The `quoinctl` lines that the page offers. */
import { shellWord } from '../../base/stdx/index.ts';

const OWN_ENDPOINTS = / --endpoints=((?:'[^']*'|\S)+)/;

/**
 * Names the cluster in `QUOINCTL_` environment variables, because the line may be pasted into any shell. They override
 * those that the shell exports, whereas setting both a flag and its environment variable is an error. `settings` has
 * the values by flag.
 */
export function offeredLine(settings: Readonly<Record<string, string | undefined>>, command: string): string {
  const own = OWN_ENDPOINTS.exec(command)?.[1];
  const variables = Object.entries(settings).flatMap(([flag, value]) => {
    if (value === undefined) return [];
    const word = (flag === 'endpoints' && own) || shellWord(value);
    return `QUOINCTL_${flag.toUpperCase().replaceAll('-', '_')}=${word}`;
  });
  return [...variables, 'quoinctl', command.replace(OWN_ENDPOINTS, '')].join(' ');
}
