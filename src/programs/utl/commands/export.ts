/** `export`: the state of a stopped member as a snapshot file, which Quoin and etcd restore. */

import { bytesText } from '../../../base/platform/index.js';
import { CommandError } from '../../tool/command-error.js';
import { badArguments, type Command, flag } from '../command.js';
import { FOLDER_FLAGS, memberFolders } from '../data-dir/folders.js';
import { StoppedMember } from '../data-dir/stopped-member.js';
import { writeSnapshotFile } from '../data-dir/write-snapshot.js';

export const NEWEST_LOG_FLAG = flag(
  'newest-log',
  'bool',
  false,
  'Treat all log entries as committed; use this on the member with the newest log of a stopped cluster',
);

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
    ...FOLDER_FLAGS,
    NEWEST_LOG_FLAG,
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
    const member = await StoppedMember.open(folders, call, entries);
    try {
      const { machine, backend, entriesLeftOut } = member;
      if (machine.appliedIndex === 0) throw new CommandError(`${folders.path} holds no data yet`);
      const bytes = writeSnapshotFile(backend, path, call.log);
      call.log.log('info', 'exported', {
        path,
        size: bytesText(bytes),
        revision: machine.store.revision,
        'applied-index': machine.appliedIndex,
      });
      if (entriesLeftOut.length === 0) return;
      call.log.log('warn', 'entries at the end of the log are not known to be committed and were left out', {
        entries: entriesLeftOut.length,
        advice: 'if this member has the newest log of a stopped cluster, use --newest-log',
      });
    } finally {
      await member.close();
    }
  },
};
