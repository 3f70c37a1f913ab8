/** Which keys a watch is for, and what is run for each change: from the arguments, or from the environment. */
import type { Arguments } from '../../base/flags/arguments.ts';
import { badArguments, type Call, refuseSurplus } from './command.ts';
import { variable } from './global-flags.ts';
import { type KeyRange, keyRange } from './key-range.ts';
import { withoutSurplus } from './surplus-words.ts';
import type { Environment } from './terminal.ts';

export interface Watched extends KeyRange {
  /** A program and its arguments; empty for none. */
  readonly program: readonly string[];
}

export interface WatchVariables {
  readonly key: string;
  readonly rangeEnd: string;
}

export function watchVariables(environment: Environment): WatchVariables {
  const [key, rangeEnd] = [variable('WATCH_KEY', environment), variable('WATCH_RANGE_END', environment)];
  if (key === '' && rangeEnd !== '') {
    throw badArguments(
      `ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=${JSON.stringify(rangeEnd)}`,
    );
  }
  return { key, rangeEnd };
}

export function watchedBy(call: Call, given: Arguments, variables: WatchVariables): Watched {
  const { args, separatorAt } = given;
  const typed = args.slice(0, separatorAt);
  // etcdctl takes a second word for the end of a range only if no third follows.
  const words = typed.length > 2 ? withoutSurplus(call, typed, 1) : typed;
  const program = separatorAt === undefined ? [] : args.slice(separatorAt);
  if (separatorAt !== undefined && program.length === 0) {
    throw badArguments('bad number of arguments (found separator --, but no commands)');
  }
  if (variables.key !== '' && words.length > 0) {
    throw badArguments('bad number of arguments (found conflicting environment key)');
  }
  if (variables.key === '' && words.length === 0) throw badArguments('bad number of arguments');
  refuseSurplus({ args: words }, 2, 'Quote a key that contains a space, and put -- before a program.');
  const range =
    variables.key === '' ? words : [variables.key, variables.rangeEnd].filter((word) => word !== '');
  if (range.length > 1 && given.is('prefix')) {
    throw badArguments('`range_end` and `--prefix` are mutually exclusive');
  }
  return { ...keyRange(given, range), program };
}
