/** Reads the free space and the certificates of a member. Only a scrape or a report pays for it. */

import { statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { LogSink } from '../../base/platform/index.js';
import type { CertificateValidity, HostFacts, VolumeSpace } from '../../member/api/index.js';
import type { MemberFiles } from '../../member/lifecycle/index.js';
import { namesIn } from '../data-dir/takeover/layout.js';
import type { ReloadingFiles } from '../node/tls/reloading-files.js';
import { admitsClientsAsPeers } from '../node/tls/shared-authority.js';
import type { MemberTls } from './listeners/tls-files.js';

export function readHostFacts(
  files: Pick<MemberFiles, 'folders' | 'copies'>,
  tls: MemberTls,
  log?: LogSink,
): HostFacts {
  // A caller that cannot wait sees a renewal the next time.
  void refreshHostFacts(tls);
  const isOnDisk = files.copies !== undefined;
  return {
    volumes: isOnDisk ? volumesOf(files.folders) : [],
    unusedDatabaseBytes: isOnDisk ? unusedBytesOf(files.folders) : 0,
    certificates: [...certificatesOf(tls.clients, ''), ...certificatesOf(tls.peers, 'peer-')],
    admitsClientsAsPeers: tls.clients !== undefined && admitsClientsAsPeers(tls.clients, tls.peers),
    droppedLogLines: log?.droppedCount ?? 0,
  };
}

/** Lets the next facts show a renewed certificate, even if no handshake has met it yet. */
export async function refreshHostFacts({ clients, peers }: MemberTls): Promise<void> {
  await Promise.all([clients?.refresh(), peers.refresh()]);
}

function volumesOf({ path, walDir }: MemberFiles['folders']): VolumeSpace[] {
  const data = spaceOf('data', path);
  const wal = spaceOf('wal', walDir);
  return [data, wal?.device === data?.device ? undefined : wal].filter((each) => each !== undefined);
}

function spaceOf(
  volume: VolumeSpace['volume'],
  folder: string,
): (VolumeSpace & { device: number }) | undefined {
  try {
    const { bavail, blocks, bsize } = statfsSync(folder);
    // Some network file systems report no size.
    if (blocks === 0) return undefined;
    return { volume, device: statSync(folder).dev, freeBytes: bavail * bsize, sizeBytes: blocks * bsize };
  } catch {
    // A repair moves the directories. The other metrics must not fail with this one.
    return undefined;
  }
}

function unusedBytesOf({ memberDir }: MemberFiles['folders']): number {
  const snap = join(memberDir, 'snap');
  const paths = (folder: string, name: RegExp): string[] =>
    namesIn(folder)
      .filter((each) => name.test(each))
      .map((each) => join(folder, each));
  try {
    const replaced = [memberDir, join(snap, 'quoin')].flatMap((folder) => paths(folder, /^replaced/));
    const files = [...paths(snap, /^db\.unused/), ...replaced.flatMap((folder) => paths(folder, /^db$/))];
    return files.reduce((sum, file) => sum + statSync(file).size, 0);
  } catch {
    // A file has just been moved. The other metrics must not fail with this one.
    return 0;
  }
}

function certificatesOf(files: ReloadingFiles | undefined, prefix: string): CertificateValidity[] {
  return (files?.current().validities() ?? []).map(({ file, ...dates }) => ({
    flag: prefix + file,
    ...dates,
  }));
}
