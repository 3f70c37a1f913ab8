import { existsSync } from 'node:fs';
import { type FirstStart, restoredLogStart } from '../../member/lifecycle/index.ts';
import { type DataDir, randomSalt, stampOfNewLog } from '../../store/storage/index.ts';
import { systemRandom } from '../node/random.ts';
import { moveOver } from './copies/files.ts';
import { stampDatabase } from './database.ts';
import { addOldNames } from './old-name.ts';
import { writeLog } from './takeover/convert.ts';

/** Moves a restored database into place, unless an interrupted call has done so, and creates its log with this term in the hard state. */
export async function installRestored(
  folders: DataDir,
  draftPath: string,
  { metadata, founders }: FirstStart,
  term: number,
): Promise<void> {
  const { walDir, backendPath } = folders;
  if (existsSync(draftPath)) await moveOver({ from: draftPath, to: backendPath });
  addOldNames(folders);
  const salt = randomSalt(systemRandom);
  await stampDatabase(backendPath, metadata, stampOfNewLog(salt));
  await writeLog(
    walDir,
    { identity: metadata, ...restoredLogStart(founders, term), entries: [] },
    'etcd',
    salt,
  );
}
