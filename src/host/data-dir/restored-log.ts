import { existsSync } from 'node:fs';
import type { FirstStart } from '../../member/lifecycle/index.js';
import { EMPTY_CONF_STATE, NOBODY } from '../../raft/index.js';
import { type DataDir, randomSalt, stampOfNewLog } from '../../store/storage/index.js';
import { systemRandom } from '../node/random.js';
import { moveOver } from './copies/files.js';
import { stampDatabase } from './database.js';
import { addOldNames } from './old-name.js';
import { writeLog } from './takeover/convert.js';

/**
 * Moves a restored database into place, unless an interrupted call has done so, and creates its log. That begins where the
 * restored state ends: after one entry per initial member.
 */
export async function installRestored(
  folders: DataDir,
  draftPath: string,
  { metadata, founders }: FirstStart,
): Promise<void> {
  const { walDir, backendPath } = folders;
  if (existsSync(draftPath)) await moveOver({ from: draftPath, to: backendPath });
  addOldNames(folders);
  const salt = randomSalt(systemRandom);
  await stampDatabase(backendPath, metadata, stampOfNewLog(salt));
  const index = founders.length;
  const confState = { ...EMPTY_CONF_STATE, voters: founders.map(({ id }) => id) };
  const hardState = { term: 1, vote: NOBODY, commit: index };
  const log = { identity: metadata, marker: { index, term: 1, confState }, hardState, entries: [] };
  await writeLog(walDir, log, 'etcd', salt);
}
