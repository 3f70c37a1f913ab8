/**
 * The grammar of Go's `pflag`, which etcd's tools follow: `--f=v`, `--f v`, `-w=v`, `-w v`, `-wv`; flags and arguments in
 * any order until `--`; a boolean takes a value only after `=`; short booleans combine (`-iw json`); a list is a line of CSV.
 */
import { INTEGER_MAX, parseDuration, parseInteger } from './go-flags.ts';
import { flagSuggestion } from './suggestions.ts';

/**
 * A parsed value. A duration is in milliseconds. `strings` and `stringArray` may be given repeatedly, and only `strings`
 * are split at commas.
 */
export type ToolFlagValue = string | boolean | number | readonly string[];

export interface ToolFlag {
  readonly name: string;
  readonly kind: 'string' | 'bool' | 'uint' | 'int' | 'duration' | 'strings' | 'stringArray';
  /** One letter, or '' for none. */
  readonly short: string;
  readonly default: ToolFlagValue;
  readonly usage: string;
}

export interface ParsedCommand {
  readonly values: ReadonlyMap<string, ToolFlagValue>;
  readonly args: readonly string[];
  /** The flags that the command line has, as opposed to those at their defaults. */
  readonly given: ReadonlySet<string>;
  /** The number of arguments before `--`, if there is one. */
  readonly separatorAt: number | undefined;
  readonly help: boolean;
}

/** The message is Go's error text. */
export class ToolFlagError extends Error {
  override readonly name = 'ToolFlagError';
}

const HELP: ToolFlag = { name: 'help', kind: 'bool', short: 'h', default: false, usage: '' };

const TRUE = new Set(['1', 't', 'T', 'true', 'TRUE', 'True']);
const FALSE = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False']);

/** Throws {@link ToolFlagError}. */
export function parseToolValue(flag: ToolFlag, text: string): ToolFlagValue {
  const shown = flag.short === '' ? `--${flag.name}` : `-${flag.short}, --${flag.name}`;
  const withoutLogin = text.replace(/^.*:.*@/s, 'xxxxx@');
  const refuse = (reason: string): ToolFlagError =>
    new ToolFlagError(`invalid argument ${JSON.stringify(withoutLogin)} for "${shown}" flag: ${reason}`);
  const invalid = (parser: string, reason: string): ToolFlagError =>
    refuse(`strconv.${parser}: parsing ${JSON.stringify(text)}: ${reason}`);
  switch (flag.kind) {
    case 'string':
      return text;
    case 'stringArray':
      return [text];
    case 'bool':
      if (TRUE.has(text)) return true;
      if (FALSE.has(text)) return false;
      throw invalid('ParseBool', 'invalid syntax');
    case 'uint': {
      const value = parseInteger(text, false);
      if (value === undefined) throw invalid('ParseUint', 'invalid syntax');
      if (!Number.isSafeInteger(value)) throw invalid('ParseUint', 'value out of range');
      return value;
    }
    case 'int': {
      const value = parseInteger(text);
      if (value === undefined) throw invalid('ParseInt', 'invalid syntax');
      if (Math.abs(value) > INTEGER_MAX) throw invalid('ParseInt', 'value out of range');
      return value;
    }
    case 'duration': {
      const ms = parseDuration(text);
      if (ms !== undefined) return ms;
      const isNumber = /^[+-]?\d+$/.test(text);
      throw refuse(`time: ${isNumber ? 'missing unit in' : 'invalid'} duration ${JSON.stringify(text)}`);
    }
    case 'strings': {
      const items = text === '' ? [] : csvFields(text);
      if (items === undefined) throw refuse('extraneous or missing " in quoted-field');
      return items;
    }
  }
}

/** The fields of the first line that is not empty; undefined if the quotes are wrong. */
function csvFields(text: string): string[] | undefined {
  const field = /(?:"((?:[^"]|"")*)"|([^",\n]*?))(,|\r?\n|\r?$)/y;
  const line = text.replace(/^(\r?\n)+/, '');
  const fields: string[] = [];
  for (let match = field.exec(line); match !== null; match = field.exec(line)) {
    fields.push(match[2] ?? match[1]!.replaceAll('""', '"'));
    if (match[3] !== ',') return fields;
  }
  return undefined;
}

/** Parses what follows the command. Throws {@link ToolFlagError}. */
export function parseToolFlags(flags: readonly ToolFlag[], argv: readonly string[]): ParsedCommand {
  const values = new Map<string, ToolFlagValue>(flags.map((flag) => [flag.name, flag.default]));
  const given = new Set<string>();
  const args: string[] = [];
  let separatorAt: number | undefined;
  let help = false;
  const set = (flag: ToolFlag, text: string): void => {
    const value = parseToolValue(flag, text);
    const isMore = Array.isArray(value) && given.has(flag.name);
    const before = isMore ? (values.get(flag.name) as readonly string[]) : [];
    values.set(flag.name, Array.isArray(value) ? [...before, ...value] : value);
    given.add(flag.name);
  };
  for (let at = 0; at < argv.length; at++) {
    const word = argv[at]!;
    if (word === '--') {
      separatorAt = args.length;
      args.push(...argv.slice(at + 1));
      break;
    }
    if (!word.startsWith('-') || word === '-') {
      args.push(word);
      continue;
    }
    for (const { flag, text, shown } of matchFlags([...flags, HELP], word)) {
      if (flag === HELP) help = parseToolValue(HELP, text ?? 'true') as boolean;
      else if (text !== undefined) set(flag, text);
      else if (flag.kind === 'bool') set(flag, 'true');
      else if (++at < argv.length) set(flag, argv[at]!);
      else throw new ToolFlagError(`flag needs an argument: ${shown}`);
    }
  }
  return { values, args, given, separatorAt, help };
}

interface FlagMatch {
  readonly flag: ToolFlag;
  /** The value, if the word has it. */
  readonly text: string | undefined;
  /** How an error names it. */
  readonly shown: string;
}

function matchFlags(flags: readonly ToolFlag[], word: string): FlagMatch[] {
  const equals = word.indexOf('=');
  const name = word.slice(word.startsWith('--') ? 2 : 1, equals < 0 ? undefined : equals);
  const suggestion = (): string =>
    flagSuggestion(
      name,
      flags.map((flag) => flag.name),
    );
  if (word.startsWith('--')) {
    if (name === '' || name.startsWith('-'))
      throw new ToolFlagError(`bad flag syntax: ${word.replace(/=.*/s, '=')}`);
    const flag = flags.find((known) => known.name === name);
    if (flag === undefined) throw new ToolFlagError(`unknown flag: --${name}${suggestion()}`);
    return [{ flag, text: equals < 0 ? undefined : word.slice(equals + 1), shown: `--${name}` }];
  }
  const matches: FlagMatch[] = [];
  for (let at = 1; at < word.length; at++) {
    const shown = `'${word[at]}' in -${word.slice(at)}`;
    const flag = flags.find(({ short }) => short === word[at]);
    if (flag === undefined) {
      // The rest of the word may be a password, as in `-uroot:secret`.
      const known = flags.some((each) => each.name === name) ? name.slice(at - 1) : word[at];
      throw new ToolFlagError(`unknown shorthand flag: '${word[at]}' in -${known}${suggestion()}`);
    }
    const rest = word.slice(at + 1);
    const hasValue = rest.startsWith('=') || (rest !== '' && flag.kind !== 'bool');
    matches.push({ flag, text: hasValue ? rest.replace(/^=/, '') : undefined, shown });
    if (hasValue) break;
  }
  return matches;
}
