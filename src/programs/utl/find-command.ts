/** Finds the command that a command line of `quoinutl` names. */
import { type FoundCommand, findCommand as find } from '../../base/flags/command-tree.ts';
import { flag, type Listed } from './command.ts';
import { GLOBAL_FLAGS } from './global-flags.ts';

/** A command's flags may precede it, and it is not loaded yet. These take no value, and all others do. */
const SWITCHES = [
  ...['autopilot', 'database-only', 'disable-auth', 'dry-run', 'end-only', 'force', 'in-place'],
  ...['mark-compacted', 'newest-log', 'no-log', 'skip-hash-check', 'yes'],
].map((name) => flag(name, 'bool', false, ''));

export function findCommand(catalog: readonly Listed[], argv: readonly string[]): FoundCommand<Listed> {
  return find(catalog, [...GLOBAL_FLAGS, ...SWITCHES], argv);
}
