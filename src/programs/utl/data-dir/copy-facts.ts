/** What can be read from the files of a stopped member, or from one of its preserved data directories. */
import { join } from 'node:path';
import { makeFolder } from '../../../host/data-dir/copies/files.ts';
import { isPresent } from '../../../host/data-dir/takeover/layout.ts';
import { NodeDisk } from '../../../host/node/fs/disk.ts';
import {
  type CopyNote,
  INCARNATION_NAME,
  readIncarnation,
  writeIncarnation,
} from '../../../member/lifecycle/index.ts';
import type { Identity } from '../../../store/state-machine/index.ts';
import type { Counter } from '../../tool/step-progress.ts';
import type { MemberFolders } from './folders.ts';
import { type IntactLog, readIntactLog, StoppedMember } from './stopped-member.ts';

export type Position = Pick<CopyNote, 'clusterId' | 'memberId' | 'history' | 'index' | 'term'>;

export interface DataFacts extends Position {
  readonly log: IntactLog['state'];
  /** `sound` if the state can be read, which a complete log makes possible without a database. */
  readonly database: 'sound' | 'damaged' | 'missing';
  readonly revision: number | undefined;
}

/** Reads all the data. */
export async function factsOf(folders: MemberFolders, onRead?: Counter): Promise<DataFacts> {
  const { intact, state: log } = await readIntactLog(folders);
  const hasDatabase = isPresent(folders.backendPath);
  // Damaged files may trip any assertion.
  const member = await StoppedMember.read(folders, log === 'sound' ? 'committed' : 'none', onRead).catch(
    () => undefined,
  );
  await member?.close();
  const machine = hasDatabase || log === 'sound' ? member?.machine : undefined;
  const identity = intact?.metadata ?? machine?.identity;
  return {
    log,
    database: machine !== undefined ? 'sound' : hasDatabase ? 'damaged' : 'missing',
    clusterId: identity?.clusterId.toString(16),
    memberId: identity?.memberId.toString(16),
    history: identity && (await incarnationIn(folders, identity)),
    index: machine?.appliedIndex ?? intact?.hardState.commit,
    term: machine?.appliedTerm,
    revision: machine?.store.revision,
  };
}

export async function incarnationIn(folders: MemberFolders, identity: Identity): Promise<string | undefined> {
  const { history, memberId } = await incarnationFileOf(folders);
  return memberId === identity.memberId.toString(16) ? history : undefined;
}

/** The file is replaced as a whole, so it can be read while the member runs. */
export async function incarnationFileOf({ memberDir, segmentSuffix }: MemberFolders): Promise<Position> {
  // Release 0.3 did not record cluster incarnations, and left its damaged files next to the data in use.
  const record =
    segmentSuffix || !isPresent(memberDir) ? undefined : await readIncarnation(new NodeDisk(), memberDir);
  return { history: record?.id, clusterId: record?.clusterId, memberId: record?.memberId };
}

/**
 * A repair leaves the file that records the cluster incarnation with the current data. Without such a file, the
 * restored member would join any incarnation.
 */
export async function addIncarnationFile(
  place: MemberFolders,
  note: CopyNote,
  inUse: MemberFolders,
): Promise<void> {
  const { history: id, clusterId, memberId } = note;
  const path = join(place.memberDir, INCARNATION_NAME);
  if (id === undefined || clusterId === undefined || memberId === undefined || isPresent(path)) return;
  const disk = new NodeDisk();
  const present = await readIncarnation(disk, inUse.memberDir);
  makeFolder(place.memberDir);
  await writeIncarnation(disk, place.memberDir, {
    clusterId,
    memberId,
    id,
    splitOff: present?.id === id ? present.splitOff : [],
  });
}

/** The note of a preserved data directory that an operator has created, and that is never deleted automatically. */
export function keptNote(reason: string, { clusterId, memberId, history, index, term }: Position): CopyNote {
  return { reason, wallTime: Date.now(), clusterId, memberId, history, index, term, isKept: true };
}
