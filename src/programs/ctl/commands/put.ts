import type { Arguments } from '../../../base/flags/arguments.ts';
import type { PutRequest } from '../../../rpc/wire/index.ts';
import { rawBytes } from '../../tool/raw-text.ts';
import { badArguments, type Command, option, refuseSurplus } from '../command.ts';
import { parseLeaseId } from '../numbers.ts';
import { putView } from '../print/kv-views.ts';

const NEEDS_VALUE = 'put command needs 1 argument and input from stdin or 2 arguments';

export const PUT_FLAGS = [
  option('lease', 'string', '0', 'ID of the lease to attach to the key, in hexadecimal'),
  option('prev-kv', 'bool', false, 'Print the previous key and value'),
  option('ignore-value', 'bool', false, 'Keep the current value'),
  option('ignore-lease', 'bool', false, 'Keep the current lease'),
];

export const put: Command = {
  operands: '<key> [value]  (the value is read from standard input if omitted)',
  example: 'put greeting hello',
  flags: PUT_FLAGS,
  async run(call) {
    const request = await putRequest(call, () => call.terminal.readAll());
    const client = await call.connect();
    call.print(putView(await client.rpc.kv.put(request)));
  },
};

/** `readInput` gives the value if the arguments do not. */
export async function putRequest(
  given: Arguments,
  readInput: () => Promise<Uint8Array>,
): Promise<PutRequest> {
  const [key, text] = given.args;
  if (key === undefined) throw badArguments(NEEDS_VALUE);
  const ignoreValue = given.is('ignore-value');
  if (ignoreValue && given.args.length > 1) {
    throw badArguments("put command needs only 1 argument when 'ignore-value' is set");
  }
  refuseSurplus(given, 2, 'Quote a key or a value that contains a space.');
  let value: Uint8Array = rawBytes(text ?? '');
  if (text === undefined && !ignoreValue) {
    value = await readInput();
    if (value.length === 0) throw badArguments(NEEDS_VALUE);
  }
  return {
    key: rawBytes(key),
    value,
    lease: parseLeaseId(given.text('lease'), 'lease ID'),
    prevKv: given.is('prev-kv'),
    ignoreValue,
    ignoreLease: given.is('ignore-lease'),
  };
}
