import { Arguments } from '../../../base/flags/arguments.ts';
import { parseToolFlags, ToolFlagError } from '../../../base/flags/pflag.ts';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import type { Event, WatchResponse } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { type Call, type Command, option, refuseSurplus } from '../command.ts';
import { nameOf, watchView } from '../print/watch-view.ts';
import { withoutSurplus } from '../surplus-words.ts';
import { WatchSession } from '../watch-session.ts';
import { type Watched, type WatchVariables, watchedBy, watchVariables } from '../watch-words.ts';
import { splitWords } from '../words.ts';

const INVALID_INPUT = 3;
const INTERRUPTED = 5;

const WATCH_FLAGS = [
  option('prefix', 'bool', false, 'Watch all keys with this prefix'),
  option('rev', 'int', 0, 'Revision to start from; 0 means only new changes'),
  option('prev-kv', 'bool', false, 'Also print the previous key and value'),
  option('progress-notify', 'bool', false, 'Request periodic progress notifications'),
  option('interactive', 'bool', false, 'Read "watch" and "progress" commands from standard input', 'i'),
];

export const watch: Command = {
  operands: '<key> [range_end] [-- program arguments...]',
  example: 'watch --prefix config/ -- ./reload',
  flags: WATCH_FLAGS,
  async run(call) {
    const variables = watchVariables(call.terminal.environment);
    if (call.is('interactive')) return takeLines(call, variables);
    const watched = watchedBy(call, call, variables);
    const client = await call.connect();
    const note = (line: string): void => call.terminal.note(line);
    await follow(call, sessionOf(client, note, call, watched), watched.program);
  },
};

function sessionOf(
  client: RpcClient,
  note: (line: string) => void,
  given: Arguments,
  { key, rangeEnd }: Watched,
): WatchSession {
  return new WatchSession(client, note, {
    key,
    rangeEnd,
    startRevision: given.number('rev'),
    prevKv: given.is('prev-kv'),
    progressNotify: given.is('progress-notify'),
  });
}

async function follow(call: Call, session: WatchSession, program: readonly string[]): Promise<void> {
  for await (const response of session.answers()) {
    if (response.canceled) call.terminal.note(`watch was canceled (${reasonOf(response)})`);
    else if (response.events.length === 0) call.say(`progress notify: ${response.header?.revision ?? 0}`);
    call.print(watchView(response));
    if (program.length === 0) continue;
    for (const event of response.events) await runFor(call, event, response, program);
  }
  throw new CommandError('watch is canceled by the server', INTERRUPTED);
}

function reasonOf({ compactRevision, cancelReason }: WatchResponse): string {
  if (compactRevision > 0) return 'etcdserver: mvcc: required revision has been compacted';
  return cancelReason === '' ? 'etcdserver: mvcc: required revision is a future revision' : cancelReason;
}

async function runFor(
  call: Call,
  event: Event,
  { header }: WatchResponse,
  program: readonly string[],
): Promise<void> {
  const { problem } = await call.terminal.run(program, {
    ETCD_WATCH_REVISION: String(header?.revision ?? 0),
    ETCD_WATCH_EVENT_TYPE: JSON.stringify(nameOf(event.type)),
    ETCD_WATCH_KEY: goQuoted(event.kv?.key ?? ''),
    ETCD_WATCH_VALUE: goQuoted(event.kv?.value ?? ''),
  });
  if (problem === '') return;
  const shown = program.map((word) => goQuoted(word)).join(' ');
  call.terminal.note(`command [${shown}] error (${problem})`);
  throw new CommandError('');
}

/** Each line starts another watch. The command exits when the first watch ends. */
async function takeLines(call: Call, variables: WatchVariables): Promise<void> {
  refuseSurplus(
    { args: withoutSurplus(call, call.args, 0) },
    0,
    'With --interactive, type them after "watch" on standard input.',
  );
  const client = await call.connect();
  const note = (line: string): void => call.terminal.note(line);
  const sessions: WatchSession[] = [];
  const begin = (words: readonly string[]): void | Promise<void> => {
    const given = parsedWords(call, words);
    if (given === undefined) return;
    const watched = watchedBy(call, given, variables);
    const session = sessionOf(client, note, given, watched);
    sessions.push(session);
    return follow(call, session, watched.program);
  };
  await new Promise<never>((_, reject) => {
    const readLines = async (): Promise<never> => {
      for (;;) {
        const line = await call.terminal.readLine();
        if (line === undefined) {
          throw new CommandError('error reading watch request line: EOF', INVALID_INPUT);
        }
        const words = splitWords(line);
        if (words[0] === 'progress' && words.length === 1)
          for (const session of sessions) session.requestProgress();
        else if (isWatch(call, line, words, variables)) begin(words.slice(1))?.catch(reject);
      }
    };
    readLines().catch(reject);
  });
}

function isWatch(call: Call, line: string, words: readonly string[], { key }: WatchVariables): boolean {
  const [name] = words;
  if (name === undefined) call.terminal.note(`Invalid command: ${line} (watch and progress supported)`);
  else if (name !== 'watch') call.terminal.note(`Invalid command ${line} (only support watch)`);
  else if (words.length === 1 && key === '')
    call.terminal.note(`Invalid command ${line} (command type or key is not provided)`);
  else return true;
  return false;
}

function parsedWords(call: Call, words: readonly string[]): Arguments | undefined {
  try {
    return new Arguments(parseToolFlags(WATCH_FLAGS, words));
  } catch (error) {
    if (!(error instanceof ToolFlagError)) throw error;
    call.terminal.note(`Invalid command ${words.join(' ')} (${error.message})`);
    return undefined;
  }
}
