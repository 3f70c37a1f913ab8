/**
 * Parses command lines in the same way as etcd's Go programs, so that existing scripts and unit files keep working.
 *
 * There are two grammars: `go-flags.ts` for the server, and `pflag.ts` for the tools. `command-tree.ts` finds the
 * subcommand, `flag-lines.ts` and `help-groups.ts` format `--help`, and `retired-flags.ts` lists etcd's flags that have
 * no replacement. Each program defines its own flags. Start with `go-flags.ts`.
 */
export { findCommand } from './command-tree.ts';
export { flagLines } from './flag-lines.ts';
export { parseDuration } from './go-flags.ts';
export { parseToolFlags, type ToolFlag, ToolFlagError, type ToolFlagValue } from './pflag.ts';
