/** The lines of `--help` for the flags of a command-line tool. */
import type { ToolFlag, ToolFlagValue } from './pflag.ts';

/** `textOf` writes a default that is neither empty nor a duration. */
export function flagLines(
  flags: readonly ToolFlag[],
  textOf: (value: ToolFlagValue) => string = String,
): string {
  const heads = flags.map(({ name, short, kind }) => {
    const value = kind === 'bool' ? '' : ` ${kind}`;
    return `${short === '' ? '   ' : `-${short},`} --${name}${value}`;
  });
  const width = Math.max(...heads.map((head) => head.length));
  return flags
    .map((flag, i) => `  ${heads[i]!.padEnd(width)}   ${flag.usage}${defaultOf(flag, textOf)}`)
    .join('\n');
}

function defaultOf({ kind, default: value }: ToolFlag, textOf: (value: ToolFlagValue) => string): string {
  if (value === '' || value === false || value === 0 || (Array.isArray(value) && value.length === 0)) {
    return '';
  }
  return ` (default ${kind === 'duration' ? `${(value as number) / 1000}s` : textOf(value)})`;
}
