/** Finds the command that a command line of `quoinutl` names. */
import { type FoundCommand, findCommand as find } from '../../base/flags/command-tree.js';
import { flag, type Listed } from './command.js';
import { GLOBAL_FLAGS } from './global-flags.js';

export function findCommand(catalog: readonly Listed[], argv: readonly string[]): FoundCommand<Listed> {
  // A command's own boolean flag may precede it, so only global flags consume the next word.
  const others = argv
    .filter((word) => word.startsWith('--'))
    .map((word) => flag(word.slice(2), 'bool', false, ''));
  return find(catalog, [...GLOBAL_FLAGS, ...others], argv);
}
