/** Makes a received snapshot the state of a member that is being repaired. A crash at any point repeats the repair. */

import type { Disk } from '../../../base/platform/index.ts';
import { type HardState, NOBODY } from '../../../raft/index.ts';
import { Cluster } from '../../../store/membership/index.ts';
import type { ReplaceableBackend } from '../../../store/mvcc/index.ts';
import {
  holdsState,
  type Identity,
  Persisted,
  readIdentity,
  writeIdentity,
} from '../../../store/state-machine/index.ts';
import { Wal, type WalCreateOptions } from '../../../store/storage/index.ts';
import type { ReceivedState } from './repair-intake.ts';

export interface LogPlace {
  readonly disk: Disk;
  readonly walDir: string;
  readonly options: WalCreateOptions;
}

/** Keeps the term, the vote and the entries after the snapshot, so the member breaks no promise that it has made. */
export async function installBesideLog({ snapshot, staged }: ReceivedState, place: LogPlace): Promise<void> {
  const { wal, recovered } = await Wal.open(place.disk, place.walDir, place.options);
  try {
    const hardState = covering(recovered.hardState, snapshot);
    await new Promise<void>((resolve, reject) => {
      wal.append(hardState, [], (error) => (error === undefined ? resolve() : reject(error)), snapshot);
    });
  } finally {
    await wal.close();
  }
  staged.promote();
}

/**
 * Gives an empty database the member's identity. Without it, a crash between the old log and the new one would leave a
 * directory that looks like that of a member without data. Any other database loses the stamp of the old log.
 */
export async function keepIdentity(backend: ReplaceableBackend, identity: Identity): Promise<void> {
  if (holdsState(backend))
    return backend.commit((tx) => writeIdentity(tx, readIdentity(backend) ?? identity));
  const persisted = new Persisted(new Cluster());
  persisted.identity = identity;
  await backend.commit((tx) => persisted.write(tx, 0, 0));
}

/** The old log must have been moved away. The member takes the leader's term. It counts as having voted for that leader, so it cannot vote twice in the term. */
export async function installWithNewLog(
  { snapshot, staged, from, term }: ReceivedState,
  { clusterId, memberId }: Identity,
  { disk, walDir, options }: LogPlace,
): Promise<void> {
  const hardState = covering({ term, vote: from, commit: 0 }, snapshot);
  const metadata = { clusterId, memberId, protocol: 'etcd' } as const;
  const wal = await Wal.create(disk, walDir, metadata, { ...options, marker: snapshot, hardState });
  await wal.close();
  staged.promote();
}

function covering(state: HardState, { index, term }: ReceivedState['snapshot']): HardState {
  const commit = Math.max(state.commit, index);
  return term > state.term ? { term, vote: NOBODY, commit } : { ...state, commit };
}
