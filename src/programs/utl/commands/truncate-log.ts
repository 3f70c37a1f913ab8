/** `truncate-log`: drops a stopped member's log from the damage on, so that the member can start without its peers. */
import { type Command, flag } from '../command.js';
import { FOLDER_FLAGS } from '../data-dir/folders.js';
import { truncate } from '../data-dir/truncate.js';
import { withCopies } from '../data-dir/with-copies.js';

export const truncateLog: Command = {
  operands: '--data-dir {data dir}',
  example: 'truncate-log --data-dir /var/lib/quoin',
  flags: [
    ...FOLDER_FLAGS,
    flag(
      'force',
      'bool',
      false,
      'Also for a member that has peers. The cluster may then lose acknowledged writes',
    ),
  ],
  required: ['data-dir'],
  run: (call) =>
    withCopies(call, async (copies, folders) => {
      const { lastIndex, copy } = await truncate(folders, copies, call.is('force'));
      console.log(`The log now ends at entry ${lastIndex}. Any later writes are lost.`);
      if (copy !== undefined) console.log(`The old log is kept as copy ${copy}.`);
    }),
};
