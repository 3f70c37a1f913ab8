import type { Arguments } from '../../../base/flags/arguments.ts';
import type { DeleteRangeRequest } from '../../../rpc/wire/index.ts';
import { badArguments, type Call, type Command, option, refuseOrWarn } from '../command.ts';
import { ALL_KEYS_ADVICE, allKeysFlag, checkOneRange, isAllKeys, keyRange } from '../key-range.ts';
import { deleteView } from '../print/kv-views.ts';
import { shownBytes } from '../print/shown-bytes.ts';

export const DEL_FLAGS = [
  option('prefix', 'bool', false, 'Delete all keys with this prefix'),
  option('from-key', 'bool', false, 'Delete all keys greater than or equal to this key'),
  option('prev-kv', 'bool', false, 'Print the deleted keys and values'),
  option('range', 'bool', false, 'Confirm that the second argument is the end of a range; required with one'),
  allKeysFlag('delete'),
];

export const del: Command = {
  operands: '<key> [range_end]',
  example: 'del --prefix sessions/',
  flags: DEL_FLAGS,
  async run(call) {
    const request = deleteRequest(call, call);
    const client = await call.connect();
    call.print(deleteView(await client.rpc.kv.deleteRange(request)));
  },
};

export function deleteRequest(given: Arguments, call: Call): DeleteRangeRequest {
  if (given.args.length === 0 && given.is('all'))
    throw badArguments("--all only confirms an empty prefix. To delete all keys, use --prefix '' --all.");
  if (given.args.length === 0 || given.args.length > 2) {
    throw badArguments('del command needs one argument as key and an optional argument as range_end');
  }
  checkOneRange(given);
  const range = keyRange(given);
  const doubt = (keys: string, advice: string): void =>
    refuseOrWarn(
      call,
      `this would delete ${keys}. ${advice}`,
      `this deletes ${keys}. ${advice} "quoinctl undo" brings deleted keys back.`,
    );
  if (isAllKeys(range)) {
    if (!given.is('all')) doubt('all keys', ALL_KEYS_ADVICE);
  } else if (range.rangeEnd.length > 0 && given.args.length === 2 && !given.is('range')) {
    doubt(
      `the whole range from ${shownBytes(range.key)} up to ${shownBytes(range.rangeEnd)}`,
      'Add --range to confirm that, or quote a key that contains a space.',
    );
  }
  return { ...range, prevKv: given.is('prev-kv') };
}
