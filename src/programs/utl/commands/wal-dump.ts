/** `wal dump`: the entries of a stopped member's log. */

import { DiskError } from '../../../base/platform/index.js';
import { printable } from '../../../base/stdx/index.js';
import { NODE_CRC32 } from '../../../host/node/checksum.js';
import { NodeDisk } from '../../../host/node/fs/disk.js';
import type { EntryFormat } from '../../../member/server/index.js';
import type { Entry } from '../../../raft/index.js';
import { CorruptWalError } from '../../../store/storage/index.js';
import { recoverWal } from '../../../store/storage/wal/recovery.js';
import { CommandError } from '../../tool/command-error.js';
import { arrayJson, jsonText, objectJson } from '../../tool/json.js';
import { Output } from '../../tool/output.js';
import { badArguments, type Call, type Command, flag } from '../command.js';
import { FOLDER_FLAGS, lockFolders, memberFolders } from '../data-dir/folders.js';
import { ReadOnlyDisk } from '../data-dir/read-only-disk.js';
import { describeEntry, ENTRY_KINDS, type EntryDescription } from '../log/entry-description.js';
import { LogFormat } from '../log/entry-format.js';
import { checkFormat } from '../output.js';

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
    const { entries, format, problem } = await readEntries(call);
    const all = entries.map((entry) => describeEntry(entry, format));
    const words = all.filter(({ kind }) => kinds.length === 0 || kinds.includes(kind));
    print(words, call.format);
    if (problem !== undefined) throw new CommandError(problem);
  },
};

interface FoundEntries {
  readonly entries: readonly Entry[];
  readonly format: EntryFormat;
  readonly problem: string | undefined;
}

/** Reads the log's entries up to the first damage, if any. */
async function readEntries(call: Call): Promise<FoundEntries> {
  const folders = await memberFolders(call.text('data-dir'), call.text('wal-dir'));
  const lock = await lockFolders(folders, call, { isReader: true });
  const from = call.number('from');
  const to = call.number('to') === 0 ? Number.POSITIVE_INFINITY : call.number('to');
  const entries: Entry[] = [];
  const format = new LogFormat();
  try {
    await recoverWal(new ReadOnlyDisk(new NodeDisk()), folders.walDir, NODE_CRC32, (records) => {
      format.note(records);
      call.log.progress?.show('reading the log', `${entries.length} entries`);
      for (const entry of records.entries) {
        // A later leader's entries replace what others had in that place.
        while (entries.length > 0 && entries.at(-1)!.index >= entry.index) entries.pop();
        if (entry.index >= from && entry.index <= to) entries.push(entry);
      }
    });
    return { entries, format: format.present, problem: undefined };
  } catch (error) {
    if (error instanceof CorruptWalError || error instanceof DiskError)
      return { entries, format: format.present, problem: error.message };
    throw error;
  } finally {
    call.log.progress?.clear();
    await lock.release();
  }
}

function print(words: readonly EntryDescription[], format: string): void {
  const out = new Output(process.stdout);
  if (format === 'json') {
    out.line(arrayJson(words.map(entryJson)));
  } else {
    for (const { index, term, kind, user, text } of words) {
      out.line(
        [index, term, kind, printable(text), ...(user === '' ? [] : [`by ${printable(user)}`])].join('\t'),
      );
    }
  }
  out.flush();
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
