import type { Arguments } from '../../../base/flags/arguments.js';
import type { DeleteRangeRequest } from '../../../rpc/wire/index.js';
import { badArguments, type Call, type Command, option } from '../command.js';
import { checkOneRange, keyRange } from '../key-range.js';
import { deleteView } from '../print/kv-views.js';
import { shownBytes } from '../print/shown-bytes.js';

export const DEL_FLAGS = [
  option('prefix', 'bool', false, 'Delete all keys with this prefix'),
  option('from-key', 'bool', false, 'Delete all keys greater than or equal to this key'),
  option('prev-kv', 'bool', false, 'Print the deleted keys and values'),
  option('range', 'bool', false, 'Confirm that the second argument is the end of a range; required with one'),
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

export function deleteRequest(given: Arguments, { program, terminal }: Call): DeleteRangeRequest {
  if (given.args.length === 0 || given.args.length > 2) {
    throw badArguments('del command needs one argument as key and an optional argument as range_end');
  }
  checkOneRange(given);
  const range = keyRange(given);
  if (range.rangeEnd.length > 0 && given.args.length === 2 && !given.is('range')) {
    const [from, to] = [range.key, range.rangeEnd].map((key) => shownBytes(key));
    // Two words are etcdctl's documented syntax for a range.
    if (program !== 'etcdctl') {
      throw badArguments(
        `this would delete the whole range from ${from} up to ${to}. Add --range to confirm that, or quote a key that contains a space.`,
      );
    }
    terminal.note(
      `Warning: this deletes the whole range from ${from} up to ${to}. Add --range to confirm that, or quote a key that contains a space. "quoinctl undo" brings deleted keys back.`,
    );
  }
  return { ...range, prevKv: given.is('prev-kv') };
}
