import type { Disk } from '../../base/platform/index.js';
import type { FirstStart } from '../../member/lifecycle/index.js';
import { EMPTY_CONF_STATE, NOBODY } from '../../raft/index.js';
import { Wal } from '../../store/storage/index.js';
import { NODE_CRC32 } from '../node/checksum.js';
import { systemRandom } from '../node/random.js';

/** Creates the log of a restored member. It begins where the restored state ends: after one entry per initial member. */
export async function createRestoredLog(
  disk: Disk,
  walDir: string,
  { metadata, founders }: FirstStart,
): Promise<void> {
  const index = founders.length;
  const confState = { ...EMPTY_CONF_STATE, voters: founders.map(({ id }) => id) };
  const wal = await Wal.create(
    disk,
    walDir,
    { ...metadata, protocol: 'etcd' },
    {
      checksum: NODE_CRC32,
      random: systemRandom,
      marker: { index, term: 1, confState },
      hardState: { term: 1, vote: NOBODY, commit: index },
    },
  );
  await wal.close();
}
