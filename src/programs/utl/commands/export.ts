/** `export`: the state of a stopped member as a snapshot file, which Quoin and etcd restore. */

import { bytesText } from '../../../base/platform/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Command, flag } from '../command.ts';
import { FOLDER_FLAGS, memberFolders } from '../data-dir/folders.ts';
import { StoppedMember } from '../data-dir/stopped-member.ts';
import { COPY_FLAG, chosenFolders } from '../data-dir/with-copies.ts';
import { writeSnapshotFile } from '../data-dir/write-snapshot.ts';

export const exportSnapshot: Command = {
  operands: '<filename> --data-dir {data dir}',
  example: 'export backup.db --data-dir /var/lib/quoin',
  flags: [
    flag(
      'database-only',
      'bool',
      false,
      'Export only the database and ignore the log; use this if the log is damaged',
    ),
    COPY_FLAG,
    ...FOLDER_FLAGS,
    flag(
      'newest-log',
      'bool',
      false,
      'Keep writes at the end of the log that are not known to be committed, or drop them with =false; if there are any, you must choose',
    ),
  ],
  required: ['data-dir'],
  async run(call) {
    const [path] = call.args;
    if (path === undefined || call.args.length !== 1)
      throw badArguments('export requires exactly one argument');
    const isDatabaseOnly = call.is('database-only');
    const isNewestLog = call.is('newest-log');
    if (isDatabaseOnly && isNewestLog)
      throw badArguments('--database-only and --newest-log are mutually exclusive');
    const folders = await memberFolders(call.text('data-dir'), call.text('wal-dir'));
    const entries = isDatabaseOnly ? 'none' : isNewestLog ? 'all' : 'committed';
    const member = await StoppedMember.open(await chosenFolders(call, folders), call, entries);
    try {
      const { machine, backend, writesLeftOut } = member;
      if (machine.appliedIndex === 0) throw new CommandError(`${folders.path} holds no data yet`);
      if (writesLeftOut > 0 && !call.isGiven('newest-log')) throw new CommandError(choiceText(writesLeftOut));
      const bytes = writeSnapshotFile(backend, path, call.log);
      call.log.log('info', 'exported', {
        path,
        size: bytesText(bytes),
        revision: machine.store.revision,
        'applied-index': machine.appliedIndex,
      });
      if (writesLeftOut > 0)
        call.log.log('warn', 'writes at the end of the log were left out', { writes: writesLeftOut });
    } finally {
      await member.close();
    }
  },
};

function choiceText(writes: number): string {
  return (
    `the log ends with ${writes} ${writes === 1 ? 'write' : 'writes'} that may have been acknowledged, although this member has no record of a commit. Nothing was exported. ` +
    'If the cluster has stopped for good, export the member with the newest log ("quoinutl verify" shows its end), and add --newest-log. ' +
    'To export only what this member knows to be committed, add --newest-log=false'
  );
}
