/** `truncate-log`: drops a stopped member's log from the damage on, so that the member can start without its peers. */
import { writeLog } from '../../embed/takeover/convert.js';
import { clearDamageMark } from '../../lifecycle/index.js';
import { NODE_CRC32 } from '../../node/checksum.js';
import { NodeDisk } from '../../node/disk.js';
import { NOBODY } from '../../raft/index.js';
import {
  CorruptWalError,
  DAMAGED_SUFFIX,
  type Replay,
  recoverWal,
  setLogAside,
  Wal,
} from '../../storage/index.js';
import { CommandError } from '../../tool/command-error.js';
import { type Command, flag } from '../command.js';
import { FOLDER_FLAGS, lockFolders, type MemberFolders, memberFolders } from '../data-dir/folders.js';
import { ReadOnlyDisk } from '../data-dir/read-only-disk.js';
import { StoppedMember } from '../data-dir/stopped-member.js';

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
  async run(call) {
    const folders = memberFolders(call.text('data-dir'), call.text('wal-dir'));
    const lock = await lockFolders(folders, call);
    try {
      const lastIndex = await truncate(folders, call.is('force'));
      console.log(`The log now ends at entry ${lastIndex}. Any later writes are lost.`);
      console.log(`The old files are kept as ${folders.walDir}/*${DAMAGED_SUFFIX}.`);
    } finally {
      await lock.release();
    }
  },
};

/** Returns the index of the last entry that is kept. */
async function truncate(folders: MemberFolders, isForced: boolean): Promise<number> {
  const disk = new NodeDisk();
  const { intact, isDamaged } = await readIntactPart(disk, folders.walDir);
  const stopped = await StoppedMember.read(folders, 'none');
  await stopped.close();
  const { appliedIndex: index, appliedTerm: term, confState, cluster } = stopped.machine;
  const identity = intact?.metadata ?? stopped.machine.identity;
  if (!isDamaged && index <= intact!.lastIndex)
    throw new CommandError(`the log in ${folders.walDir} is not damaged`);
  if (
    identity === undefined ||
    index < (intact?.marker.index ?? 0) ||
    index + (intact?.lastIndex ?? 0) === 0
  ) {
    throw new CommandError('the database does not make up for the damaged log: restore a snapshot or backup');
  }
  if (cluster.list().length > 1 && !isForced) {
    throw new CommandError(
      'this member has peers, and repairs its log from them when it is started. If a majority is lost for good, add --force',
    );
  }
  const after = intact?.entries.filter((entry) => entry.index > index) ?? [];
  const entries = after[0]?.index === index + 1 ? after : [];
  const lastIndex = entries.at(-1)?.index ?? index;
  // The lost entries may have had the last term, and no other entry may ever get the same index and term.
  const newTerm = Math.max(term, intact?.hardState.term ?? 0) + 1;
  const commit = Math.min(Math.max(index, intact?.hardState.commit ?? 0), lastIndex);
  const name = intact?.metadata === undefined ? 'etcd' : (intact.metadata.protocol ?? 'quoin');
  await setLogAside(disk, folders.walDir);
  const hardState = { term: newTerm, vote: NOBODY, commit };
  await writeLog(folders.walDir, { identity, marker: { index, term, confState }, hardState, entries }, name);
  await clearDamageMark(disk, `${folders.path}/member`);
  return lastIndex;
}

async function readIntactPart(
  disk: NodeDisk,
  walDir: string,
): Promise<{ readonly intact: Replay | undefined; readonly isDamaged: boolean }> {
  if (!(await Wal.exists(disk, walDir))) return { intact: undefined, isDamaged: true };
  try {
    return {
      intact: (await recoverWal(new ReadOnlyDisk(disk), walDir, NODE_CRC32)).replay,
      isDamaged: false,
    };
  } catch (error) {
    if (!(error instanceof CorruptWalError)) throw error;
    return { intact: error.intactPart, isDamaged: true };
  }
}
