/**
 * Checks of option names. Ignoring an option that selects keys, guards a write or chooses a cluster would make a call do more
 * than was asked, so such a name is refused unless the call supports it. Any other unknown name only causes a warning.
 */
import { invalidArgument } from '../errors.ts';
import { checkValue, describe, isBytes, isObject, type ValueRule } from './values.ts';

const namesOf = (text: string): readonly string[] => text.split(/\s+/);

/** Names of options. A pattern is tested on the name in the form `words-with-dashes`. */
type Names = readonly (string | RegExp)[];

/** Matches a name that contains one of these words. */
export const withWord = (words: string): RegExp => new RegExp(`(^|-)(${namesOf(words).join('|')})(-|$)`);

/** Our own names, and those that people bring from etcdctl, other etcd clients and Redis clients. */
export const SELECTS_KEYS = namesOf(`startsWith beginsWith endsWith prefix withPrefix isPrefix key keys from
  fromKey to range rangeEnd inRange start end before after gt gte lt lte offset skip limit max count match
  pattern glob regex filter filters where only except exclude include recursive minModRevision maxModRevision
  minCreateRevision maxCreateRevision`);
export const SELECTS_REVISION = namesOf('revision rev atRevision startRevision fromRevision since');
export const GUARDS = [
  withWord('if unless exists? absent etag'),
  ...namesOf(`if ifRevision fence fencingToken lock condition conditions compare cas when unless
  guard nx xx onlyIf create createOnly overwrite exists prevExist prevValue prevIndex expected expectedRevision
  expectedValue version modRevision createRevision dryRun ignoreValue keepValue`),
];
export const EXPIRES = [
  withWord('ttl expir[a-z]+ max-age lifetime'),
  ...namesOf(`ttl ttlMs ttlSeconds ex px exat pxat expire expires expiry expiresIn expiresAt
  expireAfter lease leaseId session keepLease ignoreLease keepTtl autoKeepAlive keepAlive`),
];
/** For calls that would otherwise delete every key. */
export const NARROWS = [
  withWord(`keys? prefix prefixes suffix range starts? starting ends? ending contains
  containing match matches matching pattern filter older newer before after since until under below value`),
];
/** For a client that would otherwise connect to the default endpoint. */
export const NAMES_CLUSTER = [
  withWord('endpoints? hosts? urls? uris? addrs? address connection-string dsn seeds'),
  ...namesOf('cluster target'),
];
/** These apply to every call. */
const DIRECTS =
  namesOf(`endpoint endpoints host hosts hostname port url urls uri address addresses server servers
  nodes member memberId namespace keyPrefix abortSignal`);

/** Names that are too different from ours to be found by their spelling. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  endpoints: namesOf('host hosts hostname port url urls uri address addresses server servers nodes'),
  endpoint: namesOf('host member memberid'),
  startsWith: namesOf('prefix beginswith match pattern'),
  from: namesOf('start startrevision fromrevision since revision'),
  to: namesOf('end rangeend'),
  ttl: namesOf('ex px expire expires expiry expiresin ttlms ttlseconds'),
  ifRevision: namesOf('nx ifabsent ifnotexists createonly modrevision revision cas'),
  fence: namesOf('lock condition fencingtoken'),
  previous: namesOf('prevkv'),
  timeoutMs: namesOf('deadline'),
  signal: namesOf('abortsignal'),
  user: namesOf('auth username password'),
  tls: namesOf('credentials ssl ca cert cafile'),
};

const normalized = (name: string): string => name.toLowerCase().replace(/[-_]/g, '');
const dashed = (name: string): string => name.replace(/(?<=[a-z])(?=[A-Z])|_/g, '-').toLowerCase();

/** Reports a problem that does not stop the call. */
export type Warn = (message: string) => void;

export class OptionRules {
  readonly #rules: ReadonlyMap<string, ValueRule>;
  readonly #critical: Names;

  /** `critical`: names that must not be ignored by this call. Misspellings of them are refused as well. */
  constructor(rules: Readonly<Record<string, ValueRule>>, ...critical: Names[]) {
    this.#rules = new Map(Object.entries(rules));
    this.#critical = [DIRECTS, ...critical].flat();
  }

  /** Throws if `options` would not be honoured. `call` names the function in messages. */
  check(call: string, options: unknown, warn: Warn | undefined): void {
    if (options === undefined || options === null) return;
    if (!isObject(options) || Array.isArray(options) || isBytes(options) || isMisplaced(options)) {
      throw invalidArgument(`${call}: the options must be an object, not ${describeMisplaced(options)}`);
    }
    for (const name in options) {
      const value = options[name];
      if (value === undefined) continue;
      const rule = this.#rules.get(name);
      if (rule === undefined) this.#onUnknown(call, name, warn);
      else if (!rule.accepts(value)) checkValue(`${call}: ${name}`, value, rule);
    }
  }

  /** Like {@link check}, and also refuses an unsupported name that selects keys if its value happens to be undefined. */
  checkStrictly(call: string, options: object | undefined, warn: Warn | undefined): void {
    this.check(call, options, warn);
    for (const name in options) {
      if (!this.#rules.has(name) && SELECTS_KEYS.includes(name)) this.#onUnknown(call, name, undefined);
    }
  }

  #onUnknown(call: string, name: string, warn: Warn | undefined): void {
    const meant = this.#suggestionFor(normalized(name));
    const hint =
      meant === undefined
        ? `The options are: ${[...this.#rules.keys()].join(', ') || 'none'}.`
        : `Did you mean "${meant}"?`;
    if (this.#isCritical(name) || (meant !== undefined && this.#isCritical(meant))) {
      throw invalidArgument(`${call} does not support the option "${name}". ${hint}`);
    }
    warn?.(`${call} ignores the unknown option "${name}". ${hint}`);
  }

  #isCritical(name: string): boolean {
    const given = normalized(name);
    return this.#critical.some((each) => {
      if (typeof each !== 'string') return each.test(dashed(name));
      return each.length > 5 ? isSpeltLike(given, normalized(each)) : given === normalized(each);
    });
  }

  #suggestionFor(given: string): string | undefined {
    const names = [...this.#rules.keys()];
    return (
      names.find((name) => SYNONYMS[name]?.includes(given)) ??
      names.find((name) => isSpeltLike(given, normalized(name)))
    );
  }
}

const BUILT_IN = /^\[object (RegExp|Set|Map|Date)\]$/;

/** A value in the place of the options that should contain it, such as a lease, a promise, a pattern or a set of keys. */
function isMisplaced(options: Record<string, unknown>): boolean {
  if (options.constructor === Object) return false;
  if (BUILT_IN.test(Object.prototype.toString.call(options))) return true;
  return 'aborted' in options || 'isAlive' in options || 'isHeld' in options || 'catch' in options;
}

function describeMisplaced(value: unknown): string {
  if (!isObject(value)) return describe(value);
  const builtIn = BUILT_IN.exec(Object.prototype.toString.call(value));
  if (builtIn !== null) return `a ${builtIn[1]}`;
  if ('aborted' in value) return 'a signal: write { signal }';
  if ('isAlive' in value) return 'a lease: write { lease }';
  return 'isHeld' in value ? 'a lock: write { fence: lock }' : describe(value);
}

function isSpeltLike(given: string, name: string): boolean {
  return (
    `${given}ms` === name || editDistance(given, name) <= (name.length > 6 ? 2 : name.length > 2 ? 1 : 0)
  );
}

/** Insertions, deletions, substitutions and swaps of neighbours that turn one word into the other. */
function editDistance(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const change = rows[i - 1]![j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row.push(
        Math.min(change, row[j - 1]! + 1, rows[i - 1]![j]! + 1, isSwap ? rows[i - 2]![j - 2]! + 1 : change),
      );
    }
    rows.push(row);
  }
  return rows[a.length]![b.length]!;
}
