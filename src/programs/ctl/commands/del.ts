import type { Arguments } from '../../../base/flags/arguments.js';
import type { DeleteRangeRequest } from '../../../rpc/wire/index.js';
import { badArguments, type Command, option } from '../command.js';
import { checkOneRange, keyRange } from '../key-range.js';
import { deleteView } from '../print/kv-views.js';

export const DEL_FLAGS = [
  option('prefix', 'bool', false, 'Delete all keys with this prefix'),
  option('from-key', 'bool', false, 'Delete all keys greater than or equal to this key'),
  option('prev-kv', 'bool', false, 'Print the deleted keys and values'),
  option('range', 'bool', false, 'Confirm that the second argument is the end of a range'),
];

export const del: Command = {
  operands: '<key> [range_end]',
  example: 'del --prefix sessions/',
  flags: DEL_FLAGS,
  async run(call) {
    const request = deleteRequest(call);
    const client = await call.connect();
    call.print(deleteView(await client.rpc.kv.deleteRange(request)));
  },
};

export function deleteRequest(given: Arguments): DeleteRangeRequest {
  if (given.args.length === 0 || given.args.length > 2) {
    throw badArguments('del command needs one argument as key and an optional argument as range_end');
  }
  checkOneRange(given);
  return { ...keyRange(given), prevKv: given.is('prev-kv') };
}
