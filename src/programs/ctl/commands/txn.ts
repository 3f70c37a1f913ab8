import { Arguments } from '../../../base/flags/arguments.ts';
import { parseToolFlags, type ToolFlag, ToolFlagError } from '../../../base/flags/pflag.ts';
import type { Draft } from '../../../clients/client/index.ts';
import type { RequestOp } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { parseCompare } from '../compare-line.ts';
import { txnView } from '../print/kv-views.ts';
import { withOperandsOnly } from '../surplus-words.ts';
import { splitWords, trimSpace } from '../words.ts';
import { DEL_FLAGS, deleteRequest } from './del.ts';
import { GET_FLAGS, rangeRequest } from './get.ts';
import { PUT_FLAGS, putRequest } from './put.ts';

const INVALID_INPUT = 3;
/** A caller may keep standard input open until it has the result, so surplus input is awaited only briefly. */
const SURPLUS_WAIT_MS = 250;
const FORMAT =
  'The input has three sections: the conditions, the requests for success and the requests for failure. End each with exactly one empty line.';

export const txn: Command = {
  operands: '',
  // A shell finds the end of the text only at the start of a line.
  example: `txn <<'END'
  mod("key") > "0"

  put key "changed"

  put key "created"

END`,
  flags: [option('interactive', 'bool', false, 'Prompt for each part of the transaction', 'i')],
  async run(call) {
    if (call.args.length > 0) throw badArguments('txn command does not accept argument');
    const client = await call.connect();
    const request = (line: string) => parseRequest(call, line);
    const compare = await section(call, 'compares:', parseCompare);
    const success = await section(call, 'success requests (get, put, del):', request);
    const failure = await section(call, 'failure requests (get, put, del):', request, true);
    if (await call.terminal.lines.hasMoreText(SURPLUS_WAIT_MS))
      throw invalid(`the input goes on after the third section, so nothing was done. ${FORMAT}`);
    // As in etcd, a transaction of serializable reads is answered by the member alone.
    const requireLeader = [...success, ...failure].some(
      ({ requestRange }) => requestRange?.serializable !== true,
    );
    call.print(txnView(await client.rpc.kv.txn({ compare, success, failure }, { requireLeader })));
  },
};

/** Reads lines up to an empty one. Input that ends sooner may have been cut off, so only the last section may end with it. */
async function section<T>(
  call: Call,
  prompt: string,
  parse: (line: string) => T | Promise<T>,
  isLast = false,
): Promise<T[]> {
  if (call.is('interactive')) call.say(prompt);
  const parsed: T[] = [];
  for (;;) {
    const { text, isComplete } = await call.terminal.lines.next();
    // Some editors begin a file with a byte order mark.
    const line = trimSpace(text.replace(/^\ufeff/, ''));
    if (!isComplete && !(isLast && line === '' && parsed.length > 0))
      throw invalid(`EOF before the last empty line, so nothing was done. ${FORMAT}`);
    if (line === '') return parsed;
    parsed.push(await parse(line));
  }
}

async function parseRequest(call: Call, line: string): Promise<Draft<RequestOp>> {
  const [name, ...words] = splitWords(line);
  if (words.length === 0) throw invalid(`invalid txn compare request: ${line}`);
  const given = (flags: readonly ToolFlag[]): Arguments => new Arguments(parseWords(flags, words, line));
  // Like every command, these may be abbreviated.
  switch (['get', 'put', 'del'].find((whole) => name !== '' && whole.startsWith(name!))) {
    case 'get': {
      const parsed = withOperandsOnly(call, 'get', parseWords(GET_FLAGS, words, line));
      return { requestRange: rangeRequest(new Arguments(parsed)) };
    }
    case 'put':
      return { requestPut: await putRequest(given(PUT_FLAGS), async () => new Uint8Array()) };
    case 'del':
      return { requestDeleteRange: deleteRequest(given(DEL_FLAGS), call) };
    default:
      throw invalid(`invalid txn request: ${line}`);
  }
}

function parseWords(flags: readonly ToolFlag[], words: readonly string[], line: string) {
  try {
    return parseToolFlags(flags, words);
  } catch (error) {
    if (!(error instanceof ToolFlagError)) throw error;
    throw invalid(`invalid txn request: ${line} (${error.message})`);
  }
}

function invalid(message: string): CommandError {
  return new CommandError(message, INVALID_INPUT);
}
