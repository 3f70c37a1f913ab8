/** `wal dump`: the entries of a stopped member's log. */

import { fstatSync } from 'node:fs';
import { printable } from '../../../base/stdx/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { jsonText, objectJson } from '../../tool/json.ts';
import { exitForOutput, Output } from '../../tool/output.ts';
import { badArguments, type Call, type Command, flag } from '../command.ts';
import { FOLDER_FLAGS, lockFolders, memberFolders } from '../data-dir/folders.ts';
import { describeEntry, ENTRY_KINDS, type EntryDescription } from '../log/entry-description.ts';
import { FinalLog } from '../log/final-log.ts';
import { checkFormat } from '../output.ts';

export const walDump: Command = {
  operands: '--data-dir {data dir}',
  example: 'wal dump --data-dir /var/lib/quoin --from 1000 --kind put,txn',
  flags: [
    ...FOLDER_FLAGS,
    flag('from', 'uint', 0, 'First index to print'),
    flag('to', 'uint', 0, 'Last index to print; 0 means the end of the log'),
    flag('kind', 'strings', [], 'Kinds of entry to print, such as put,txn; by default, all'),
  ],
  required: ['data-dir'],
  async run(call) {
    checkFormat(call.format);
    if (!['simple', 'json'].includes(call.format)) {
      throw new CommandError(`${call.format} not supported as output format`, 4);
    }
    const kinds = call.list('kind');
    const unknown = kinds.find((kind) => !ENTRY_KINDS.includes(kind));
    if (unknown !== undefined) {
      throw badArguments(`unknown kind ${JSON.stringify(unknown)}: the kinds are ${ENTRY_KINDS.join(', ')}`);
    }
    const folders = await memberFolders(call.text('data-dir'), call.text('wal-dir'));
    const lock = await lockFolders(folders, call, { isReader: true });
    try {
      await print(await FinalLog.read(folders.walDir, call.log.progress), call);
    } finally {
      await lock.release();
    }
  },
};

/** Throws CommandError after the entries before any damage are printed. */
async function print(log: FinalLog, call: Call): Promise<void> {
  const { stdout } = process;
  const [from, to, kinds] = [call.number('from'), call.number('to') || Infinity, call.list('kind')];
  const isJson = call.format === 'json';
  // The line would mix with the entries on the terminal, where a pipe usually ends too.
  const progress = stdout.isTTY || fstatSync(stdout.fd).isFIFO() ? undefined : call.log.progress;
  stdout.on('error', (error) => {
    progress?.clear();
    exitForOutput(error);
  });
  const out = new Output(stdout);
  let printed = 0;
  if (isJson) out.write('[');
  const problem = await log.visit(async (entries, share) => {
    for (const entry of entries) {
      if (entry.index < from || entry.index > to) continue;
      const words = describeEntry(entry, log.format);
      if (kinds.length > 0 && !kinds.includes(words.kind)) continue;
      if (isJson) out.write(printed++ === 0 ? '' : ',', entryJson(words));
      else out.line(entryLine(words));
    }
    progress?.show('printing the entries', share);
    await out.drained();
  });
  if (isJson) out.line(']');
  out.flush();
  if (problem !== undefined) throw new CommandError(problem);
}

function entryLine({ index, term, kind, user, text }: EntryDescription): string {
  return [index, term, kind, printable(text), ...(user === '' ? [] : [`by ${printable(user)}`])].join('\t');
}

function entryJson({ index, term, kind, user, json }: EntryDescription): string {
  return objectJson({
    index: String(index),
    term: String(term),
    kind: jsonText(kind),
    user: user === '' ? undefined : jsonText(user),
    request: json,
  });
}
