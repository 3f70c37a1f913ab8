/** What the arguments of `undo` ask for. */

import type { KeyRange, UndoOptions } from '../../../admin/undo/index.ts';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { rangeOfPrefix } from '../../../clients/client/index.ts';
import { targetOf } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call } from '../command.ts';
import { ALL_KEYS_ADVICE, checkOneRange, isAllKeys, keyRange } from '../key-range.ts';
import type { PastTarget } from './pasts.ts';

/** The revisions of a mistake, with both ends. */
export interface RevisionSpan {
  readonly kind: 'span';
  readonly first: number;
  readonly last: number;
}

export interface UndoRequest extends UndoOptions {
  readonly range: KeyRange;
  readonly goal: PastTarget | RevisionSpan;
  readonly skipChanged: boolean;
}

/** Throws CommandError. */
export function requestOf(call: Call): UndoRequest {
  // A span limits the undo by itself, whereas a rewind of all keys must be asked for in so many words.
  const isWholeSpan =
    call.args.length === 0 && call.isGiven('revision') && !call.is('prefix') && !call.is('from-key');
  if ((call.args.length === 0 && !isWholeSpan) || call.args.length > 2)
    throw badArguments('undo needs a key, and optionally a range_end');
  if (call.format !== 'simple') throw new CommandError(`${call.format} not supported as output format`, 4);
  checkOneRange(call);
  const range = isWholeSpan ? rangeOfPrefix(EMPTY_BYTES) : keyRange(call);
  if (!isWholeSpan && isAllKeys(range) && !call.is('all') && !call.is('dry-run'))
    throw badArguments(`this would undo the changes of all keys. ${ALL_KEYS_ADVICE}`);
  const goal = goalOf(call);
  const goneLeases = call.text('gone-leases');
  if (goneLeases !== 'skip' && goneLeases !== 'detach')
    throw badArguments('--gone-leases must be skip or detach');
  const operationsMax = call.number('max-txn-ops');
  if (operationsMax === 0) throw badArguments('--max-txn-ops must be at least 1');
  const onlyDeleted = call.is('only-deleted');
  // A key that exists again is no longer deleted, whether it came back before the preview or after it.
  const skipChanged = call.is('skip-changed') || onlyDeleted;
  return { range, goal, goneLeases, operationsMax, onlyDeleted, skipChanged };
}

function goalOf(call: Call): PastTarget | RevisionSpan {
  if (!call.isGiven('revision')) {
    const target = targetOf(call);
    if (target.kind === 'latest') throw badArguments('undo needs --to-time or --to-revision, or --revision');
    return target;
  }
  const rewind = ['to-time', 'to-revision'].find((flag) => call.isGiven(flag));
  if (rewind !== undefined) {
    throw badArguments(
      `--revision and --${rewind} cannot be set at the same time: --revision undoes only those revisions, whereas --${rewind} undoes everything after that point`,
    );
  }
  // The flag is a list only so that a second one is refused, instead of replacing the first.
  const match = /^(\d+)(?:-(\d+))?$/.exec(call.list('revision').join());
  const [first, last] = [Number(match?.[1]), Number(match?.[2] ?? match?.[1])];
  if (!(first >= 1 && first <= last && Number.isSafeInteger(last))) {
    throw badArguments(
      '--revision must be one revision such as 42, or one span from first to last such as 42-45',
    );
  }
  return { kind: 'span', first, last };
}
