/** Finds the preserved data directories on this host that have changes which a restore would leave out. */
import { existsSync } from 'node:fs';
import { decodeUtf8, encodeUtf8, shellWord } from '../../../base/stdx/index.ts';
import { type ClusterFile, rootPasswordOf } from '../../../host/cluster-file/index.ts';
import { FileCopies } from '../../../host/data-dir/copies/file-copies.ts';
import { folderFlagsOf } from '../../../host/data-dir/folder-flags.ts';
import { passwordHasher } from '../../../host/embed/password-hasher.ts';
import { hasPassword } from '../../../host/embed/root-user.ts';
import type { Copy } from '../../../member/lifecycle/index.ts';
import { readCluster, snapshotIndex } from '../../../store/formats/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { statusOfFile } from '../../utl/commands/snapshot-status.ts';
import type { MemberFolders } from '../../utl/data-dir/folders.ts';
import { StoppedMember } from '../../utl/data-dir/stopped-member.ts';
import { foldersOfCopy } from '../../utl/data-dir/with-copies.ts';
import { checkedBoltFile, openSnapshot } from '../../utl/snapshot-input.ts';
import type { Host } from './host.ts';

interface Position {
  readonly index: number;
  readonly revision: number;
}

/** What would be restored. */
export interface State extends Position {
  /** True if a member with these hexadecimal IDs has the log of this state, so that their indexes can be compared. */
  sharesLogWith(
    ids: Pick<Copy, 'clusterId' | 'memberId'> & { readonly peerIds?: readonly bigint[] },
  ): boolean;
}

/** A snapshot has no cluster ID, but the IDs of its members belong to no other cluster. */
export function stateOfSnapshot(path: string): State {
  const { revision } = statusOfFile(path, {});
  const source = openSnapshot(path, 'open');
  try {
    const file = checkedBoltFile(source, 'skip');
    const cluster = readCluster(file);
    return {
      revision,
      index: snapshotIndex(file),
      sharesLogWith: ({ memberId = '0', peerIds = [] }) =>
        [BigInt(`0x${memberId}`), ...peerIds].some((id) => cluster.knows(id)),
    };
  } finally {
    source.close();
  }
}

export function rolesOfSnapshot(path: string): string[] {
  const source = openSnapshot(path, 'open');
  try {
    const names: string[] = [];
    for (const cursor = checkedBoltFile(source, 'skip').bucket(encodeUtf8('authRoles')); cursor?.next();)
      names.push(decodeUtf8(cursor.buf, cursor.keyStart, cursor.keyEnd));
    return names;
  } finally {
    source.close();
  }
}

/** For two states of one log. The index decides, because the revision of a snapshot file may have been raised. */
export function isAhead(one: Position, other: Position): boolean {
  return one.index > other.index && one.revision !== other.revision;
}

interface Newer {
  readonly name: string;
  readonly folders: MemberFolders;
  /** Undefined if the copy is too damaged to be exported. */
  readonly export?: { readonly revision: number; readonly flag: string; readonly isSameLog: boolean };
}

async function compare(
  copy: Copy,
  folders: MemberFolders,
  state: State,
  old: ClusterFile | undefined,
): Promise<Newer | undefined> {
  const { name, index = Number.POSITIVE_INFINITY } = copy;
  const place = foldersOfCopy(folders, name);
  // Damaged files may trip any assertion.
  const read = (entries: 'all' | 'none') => StoppedMember.read(place, entries).catch(() => undefined);
  const whole = await read('all');
  const member = whole ?? (await read('none'));
  // What cannot be read may reach as far as the note says.
  const mayBeNewer = whole === undefined && state.sharesLogWith(copy) && index > state.index;
  const damaged = mayBeNewer ? { name, folders } : undefined;
  if (member === undefined) return damaged;
  try {
    const { appliedIndex, store, cluster, auth } = member.machine;
    const peerIds = [...cluster.list().map(({ id }) => id), ...cluster.removedIds()];
    // A cluster that was restored from this state has another log, but a higher revision, and root's password tells its secret.
    const isSameLog = state.sharesLogWith({ ...copy, peerIds });
    if (isSameLog && appliedIndex > state.index && store.revision === state.revision) {
      console.error(
        `warning: the preserved copy ${name} has later entries. They have changed no key, but may have changed users, certificates or leases`,
      );
    }
    const isNewer = isSameLog
      ? isAhead({ index: appliedIndex, revision: store.revision }, state)
      : old !== undefined &&
        store.revision > state.revision &&
        (await hasPassword(auth, rootPasswordOf(old), passwordHasher(0)));
    const flag = whole === undefined ? '--database-only' : '--newest-log';
    return isNewer ? { name, folders, export: { revision: store.revision, flag, isSameLog } } : damaged;
  } finally {
    await member.close();
  }
}

/** Returns this command, with another source. */
function commandWith(source: string): string {
  const isChoice = (word = ''): boolean => /^--(restore-from|timeline|restore-bump-revision)$/.test(word);
  const words = process.argv.slice(2);
  const kept = words.filter((word, at) => !isChoice(word.split('=')[0]) && !isChoice(words[at - 1]));
  return ['quoin', ...kept.map(shellWord), '--restore-from', source].join(' ');
}

/** If the operator goes back on purpose, it only warns. So it does of a copy that cannot be read. */
export async function refuseNewerCopy(
  host: Host,
  state: State,
  old: ClusterFile | undefined,
  isOnPurpose: boolean,
): Promise<void> {
  const found: Newer[] = [];
  for (const folders of host.memberFolders.filter(({ memberDir }) => existsSync(memberDir))) {
    for (const copy of await new FileCopies(folders).list()) {
      const newer = await compare(copy, folders, state, old);
      if (newer !== undefined) found.push(newer);
    }
  }
  found.sort((a, b) => (b.export?.revision ?? 0) - (a.export?.revision ?? 0));
  for (const { name, folders, export: readable } of found) {
    const what = `the preserved copy ${name} in ${folders.path}`;
    const operands = `survivor.db ${folderFlagsOf(folders)} --copy ${name}`;
    if (readable === undefined) {
      console.error(
        `warning: ${what} is damaged, and may have later changes. "quoinutl salvage ${operands}" saves what is intact`,
      );
      continue;
    }
    const relation = readable.isSameLog
      ? 'is ahead of'
      : 'is of a cluster that a restore has made, and differs from';
    const problem = `${what} ${relation} what ${isOnPurpose ? 'is' : 'would be'} restored, at revision ${readable.revision}`;
    if (!isOnPurpose) {
      const sudo = process.getuid?.() === 0 ? 'sudo ' : '';
      const commands = `  ${sudo}quoinutl export ${operands} ${readable.flag}\n  ${sudo}${commandWith('survivor.db')}`;
      const ways = readable.isSameLog
        ? `To continue from that copy, run:\n${commands}\nTo restore the older state on purpose, repeat this command with --go-back`
        : `If that cluster was a drill, repeat this command with --go-back. If it has served your applications, continue from it:\n${commands} --backup-url <a new URL>`;
      throw new CommandError(`${problem}, so nothing is restored. ${ways}`);
    }
    console.error(`warning: ${problem}. The copy is kept`);
  }
}
