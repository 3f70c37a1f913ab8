import type { Arguments } from '../../../base/flags/arguments.ts';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import { systemClock } from '../../../host/node/clock.ts';
import {
  type KeyValue,
  type RangeRequest,
  RangeResponse,
  SortOrder,
  SortTarget,
} from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call, type Command, option, refuseSurplus } from '../command.ts';
import { checkOneRange, keyRange } from '../key-range.ts';
import { rangeView } from '../print/kv-views.ts';

const UNSUPPORTED = 4;
/** Node.js keeps all output that a pipe has not taken yet, so a long list is printed in pieces. */
const PRINTED_KEYS = 256;

const ORDERS: Readonly<Record<string, SortOrder>> = {
  '': SortOrder.NONE,
  ASCEND: SortOrder.ASCEND,
  DESCEND: SortOrder.DESCEND,
};

const TARGETS: Readonly<Record<string, SortTarget>> = {
  '': SortTarget.KEY,
  KEY: SortTarget.KEY,
  CREATE: SortTarget.CREATE,
  MODIFY: SortTarget.MOD,
  VALUE: SortTarget.VALUE,
  VERSION: SortTarget.VERSION,
};

export const GET_FLAGS = [
  option('prefix', 'bool', false, 'Get all keys with this prefix'),
  option('from-key', 'bool', false, 'Get all keys greater than or equal to this key'),
  option('limit', 'int', 0, 'Maximum number of keys; 0 means no limit'),
  option('rev', 'int', 0, 'Revision to read; 0 means the latest'),
  option('order', 'string', '', 'Sort order: ASCEND or DESCEND'),
  option('sort-by', 'string', '', 'Sort target: CREATE, KEY, MODIFY, VALUE or VERSION'),
  option('consistency', 'string', 'l', 'Linearizable (l) or serializable (s), which may be stale'),
  option('keys-only', 'bool', false, 'Get only the keys'),
  option('count-only', 'bool', false, 'Get only the number of keys (requires --write-out=fields)'),
  option('print-value-only', 'bool', false, 'Print only the values (requires --write-out=simple)'),
  option('min-mod-rev', 'int', 0, 'Only keys changed at this revision or later'),
  option('max-mod-rev', 'int', 0, 'Only keys changed at this revision or earlier'),
  option('min-create-rev', 'int', 0, 'Only keys created at this revision or later'),
  option('max-create-rev', 'int', 0, 'Only keys created at this revision or earlier'),
];

export const get: Command = {
  operands: '<key> [range_end]',
  example: 'get --prefix config/',
  flags: [
    ...GET_FLAGS,
    option('stream', 'bool', false, 'Stream the result in chunks; requires Quoin or etcd 3.7'),
  ],
  async run(call) {
    const request = rangeRequest(call);
    const client = await call.connect();
    const response = await (call.is('stream')
      ? streamedRange(call, client, request)
      : client.rpc.kv.range(request, { requireLeader: !request.serializable }));
    if (call.is('count-only') && call.format !== 'fields') {
      throw badArguments('--count-only is only for `--write-out=fields`');
    }
    const valueOnly = call.is('print-value-only');
    if (valueOnly && call.format !== 'simple') {
      throw badArguments('print-value-only is only for `--write-out=simple`');
    }
    if (call.format !== 'simple') return call.print(rangeView(response, valueOnly));
    for (let at = 0; at < response.kvs.length; at += PRINTED_KEYS) {
      call.print(rangeView({ ...response, kvs: response.kvs.slice(at, at + PRINTED_KEYS) }, valueOnly));
      await call.output.drained();
    }
  },
};

/**
 * Merges the streamed pieces as protobuf does, which yields the response of `Range`. In the simple format, the keys are printed as they
 * arrive, and are left out of it. The other formats begin with the header, which arrives last.
 */
async function streamedRange(call: Call, { rpc }: RpcClient, request: RangeRequest): Promise<RangeResponse> {
  // A paused terminal could hold up the stream until its revision is compacted.
  const printsPieces = call.format === 'simple' && !(call.terminal.output as { isTTY?: boolean }).isTTY;
  let { header, more, count } = RangeResponse.create({});
  const kvs: KeyValue[] = [];
  let printed = 0;
  try {
    for await (const piece of piecesOf(rpc, request, call.number('command-timeout'))) {
      if (printsPieces) {
        call.print(rangeView(piece, call.is('print-value-only')));
        printed += piece.kvs.length;
      } else {
        for (const kv of piece.kvs) kvs.push(kv);
      }
      header = piece.header ?? header;
      more ||= piece.more;
      count = piece.count || count;
    }
  } catch (error) {
    if (printed > 0) call.terminal.note(`The output is incomplete: it ends after ${printed} keys.`);
    throw error;
  }
  return { header, kvs, more, count };
}

/** Only the waits for the member count towards the time limit, because printing a piece may wait for a stalled disk. */
async function* piecesOf(
  rpc: RpcClient['rpc'],
  request: RangeRequest,
  limitMs: number,
): AsyncGenerator<RangeResponse> {
  const { key, serializable } = request;
  let dueAt = systemClock.now() + limitMs;
  // Only a call under the client's own time limit reports why the member cannot serve, such as that it has no leader.
  await rpc.kv.range({ key, serializable, countOnly: true }, { requireLeader: !serializable });
  const late = new AbortController();
  const options = { timeoutMs: 0, signal: late.signal, requireLeader: !serializable };
  const arm = () =>
    limitMs > 0
      ? systemClock.setTimer(Math.max(0, dueAt - systemClock.now()), () => late.abort())
      : undefined;
  let timer = arm();
  try {
    for await (const piece of rpc.rangeStream(request, options)) {
      timer?.cancel();
      const pausedAt = systemClock.now();
      yield piece;
      dueAt += systemClock.now() - pausedAt;
      timer = arm();
    }
  } catch (error) {
    throw late.signal.aborted ? new CommandError('context deadline exceeded') : error;
  } finally {
    timer?.cancel();
  }
}

export function rangeRequest(given: Arguments): RangeRequest {
  if (given.args.length === 0) {
    throw badArguments('get command needs one argument as key and an optional argument as range_end');
  }
  refuseSurplus(given, 2);
  checkOneRange(given);
  if (given.is('keys-only') && given.is('count-only')) {
    throw badArguments('`--keys-only` and `--count-only` cannot be set at the same time, choose one');
  }
  const consistency = given.text('consistency');
  if (consistency !== 'l' && consistency !== 's') {
    throw new CommandError(`unknown consistency flag ${JSON.stringify(consistency)}`, UNSUPPORTED);
  }
  for (const kind of ['create', 'mod']) {
    const [min, max] = [given.number(`min-${kind}-rev`), given.number(`max-${kind}-rev`)];
    if (max > 0 && min > max) {
      throw new CommandError(`--min-${kind}-rev=${min} is above --max-${kind}-rev=${max}`, UNSUPPORTED);
    }
  }
  return {
    ...keyRange(given),
    limit: given.number('limit'),
    revision: given.number('rev'),
    sortOrder: oneOf(ORDERS, given.text('order'), 'bad sort order'),
    sortTarget: oneOf(TARGETS, given.text('sort-by'), 'bad sort target'),
    serializable: consistency === 's',
    keysOnly: given.is('keys-only'),
    countOnly: given.is('count-only'),
    minModRevision: given.number('min-mod-rev'),
    maxModRevision: given.number('max-mod-rev'),
    minCreateRevision: given.number('min-create-rev'),
    maxCreateRevision: given.number('max-create-rev'),
  };
}

function oneOf(known: Readonly<Record<string, number>>, word: string, problem: string): number {
  const found = known[word.toUpperCase()];
  if (found === undefined) throw new CommandError(`${problem} ${word}`, UNSUPPORTED);
  return found;
}
