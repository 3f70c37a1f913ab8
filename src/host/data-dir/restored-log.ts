import { existsSync } from 'node:fs';
import type { Disk } from '../../base/platform/index.js';
import type { FirstStart } from '../../member/lifecycle/index.js';
import { EMPTY_CONF_STATE, NOBODY } from '../../raft/index.js';
import { type DataDir, randomSalt, stampOfNewLog, Wal } from '../../store/storage/index.js';
import { NODE_CRC32 } from '../node/checksum.js';
import { systemRandom } from '../node/random.js';
import { moveOver } from './copies/files.js';
import { stampDatabase } from './database.js';
import { addOldNames } from './old-name.js';

/**
 * Moves a restored database into place, unless an interrupted call has done so, and creates its log. That begins where the
 * restored state ends: after one entry per initial member.
 */
export async function installRestored(
  disk: Disk,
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
  const wal = await Wal.create(
    disk,
    walDir,
    { ...metadata, protocol: 'etcd' },
    {
      checksum: NODE_CRC32,
      random: systemRandom,
      salt,
      marker: { index, term: 1, confState },
      hardState: { term: 1, vote: NOBODY, commit: index },
    },
  );
  await wal.close();
}
