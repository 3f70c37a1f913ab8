/** Gives a database whose log is damaged or missing a new log, with what is left of the old one. */
import type { FileCopies } from '../../../host/data-dir/copies/file-copies.js';
import { adopt, filesIn, makeFolder, SEGMENT_FILE } from '../../../host/data-dir/copies/files.js';
import { writeLog } from '../../../host/data-dir/takeover/convert.js';
import { NodeDisk } from '../../../host/node/fs/disk.js';
import { clearDamageMark } from '../../../member/lifecycle/index.js';
import { NOBODY } from '../../../raft/index.js';
import { CommandError } from '../../tool/command-error.js';
import { historyIn, keptNote } from './copy-facts.js';
import type { MemberFolders } from './folders.js';
import { readIntactLog, StoppedMember } from './stopped-member.js';

export interface Truncated {
  /** The index of the last entry that is kept. */
  readonly lastIndex: number;
  /** The copy with the old log, if there was one. */
  readonly copy: string | undefined;
}

/** The directories are locked. Throws CommandError. */
export async function truncate(
  folders: MemberFolders,
  copies: FileCopies,
  isForced: boolean,
): Promise<Truncated> {
  const { intact, state } = await readIntactLog(folders);
  const stopped = await StoppedMember.read(folders, 'none');
  await stopped.close();
  const { appliedIndex: index, appliedTerm: term, confState, cluster } = stopped.machine;
  const identity = intact?.metadata ?? stopped.machine.identity;
  if (state === 'sound' && index <= intact!.lastIndex)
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
  const note = keptNote('the log before quoinutl truncate-log', {
    clusterId: identity.clusterId.toString(16),
    memberId: identity.memberId.toString(16),
    history: await historyIn(folders, identity),
  });
  const copy = state === 'missing' ? undefined : await copies.create(note);
  if (copy !== undefined) await copies.moveLog(copy);
  const hardState = { term: newTerm, vote: NOBODY, commit };
  makeFolder(folders.walDir);
  await writeLog(folders.walDir, { identity, marker: { index, term, confState }, hardState, entries }, name);
  for (const segment of filesIn(folders.walDir, SEGMENT_FILE)) adopt(segment);
  await clearDamageMark(new NodeDisk(), folders.memberDir);
  return { lastIndex, copy };
}
