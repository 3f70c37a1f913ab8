/** The flags that limit requests per second. */

import { encodeUtf8 } from '../../base/stdx/index.ts';
import type { RateLimits } from '../../member/api/index.ts';
import { ConfigError } from './config-error.ts';
import type { ResolvedFlags } from './resolved-flags.ts';

function readList(flags: ResolvedFlags, flag: string, what: string): Map<string, number> {
  const limits = new Map<string, number>();
  for (const item of flags.value(flag) as readonly string[]) {
    if (item === '') continue;
    const [, name, rate] = /^(.+)=(\d+(?:\.\d+)?)$/s.exec(item) ?? [];
    if (name === undefined) throw new ConfigError(`--${flag}: "${item}" is not of the form ${what}=RATE`, 1);
    if (limits.has(name)) throw new ConfigError(`--${flag}: "${name}" is given twice`, 1);
    limits.set(name, Number(rate));
  }
  return limits;
}

/** A rate of 0 means no limit. Throws {@link ConfigError}. */
export function readRateLimits(flags: ResolvedFlags): RateLimits {
  const prefixes = [...readList(flags, 'prefix-rate-limits', 'PREFIX')].filter(([, rate]) => rate > 0);
  return {
    users: readList(flags, 'user-rate-limits', 'USER'),
    prefixes: prefixes.map(([prefix, rate]) => [encodeUtf8(prefix), rate]),
  };
}
