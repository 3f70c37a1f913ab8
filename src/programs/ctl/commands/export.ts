import { once } from 'node:events';
import { FILE_FORMATS, KeyFileWriter } from '../../../admin/key-file/index.ts';
import {
  FIRST_PAGE_KEYS,
  fileEntryOf,
  readPage,
  type Scan,
  TOOL_PAGE,
} from '../../../admin/transfer/index.ts';
import { EMPTY_BYTES, spanOfPrefix } from '../../../base/stdx/index.ts';
import { hasReason } from '../../../clients/client/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { rawBytes } from '../../tool/raw-text.ts';
import { badArguments, type Command, option } from '../command.ts';
import { CONSISTENCY_FLAG, noteIfRestricted, userOf } from '../inspection.ts';

export const exportCommand: Command = {
  operands: '[prefix]',
  example: 'export /app/',
  flags: [
    option(
      'format',
      'string',
      'text',
      'Output format: text, which people can read and edit, or base64, like get --write-out=json',
    ),
    CONSISTENCY_FLAG,
  ],
  async run(call) {
    if (call.args.length > 1) throw badArguments('export takes at most one argument, the prefix');
    const format = FILE_FORMATS.find((each) => each === call.text('format'));
    if (format === undefined) throw badArguments('--format must be text or base64');
    if (!['l', 's'].includes(call.text('consistency'))) throw badArguments('--consistency must be l or s');
    const serializable = call.text('consistency') === 's';
    const { rpc } = await call.connect();
    const { output } = call.terminal;
    // A progress line would garble a file that goes to the same terminal.
    const progress = (output as { isTTY?: boolean }).isTTY ? undefined : call.terminal.openProgress();
    const writer = new KeyFileWriter(format);
    let scan: Scan = {
      ...{ span: spanOfPrefix(rawBytes(call.args[0] ?? '')), serializable, user: userOf(call) },
      ...{ start: EMPTY_BYTES, revision: 0, limit: FIRST_PAGE_KEYS, size: TOOL_PAGE },
    };
    try {
      for (;;) {
        const { kvs, next, revision, limit, ...page } = await readPage(rpc, scan, {
          requireLeader: !serializable,
        });
        const piece = writer.page(revision, kvs.map(fileEntryOf)) + (next === undefined ? writer.end() : '');
        if (!output.write(piece)) await once(output, 'drain');
        progress?.show('exporting', writer.keys / (writer.keys + page.remaining));
        if (next === undefined) {
          progress?.clear();
          return noteIfRestricted(call, page.restricted);
        }
        scan = { ...scan, start: next, revision, limit };
      }
    } catch (error) {
      progress?.clear();
      if (scan.revision > 0)
        call.terminal.note(`The output is incomplete: it ends after ${writer.keys} keys.`);
      if (!hasReason(error, 'COMPACTED')) throw error;
      throw new CommandError(
        `revision ${scan.revision} was compacted during the export: run the command again`,
      );
    }
  },
};
