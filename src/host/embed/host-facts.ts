/** Reads the free space and the certificates of a member. Only a scrape or a report pays for it. */

import { statSync } from 'node:fs';
import type { LogSink } from '../../base/platform/index.ts';
import type { CertificateValidity, HostFacts, VolumeSpace } from '../../member/api/index.ts';
import type { MemberFiles } from '../../member/lifecycle/index.ts';
import { diskSpaceOf } from '../node/fs/disk-space.ts';
import { whyCacheIsUnknown } from '../node/lmdb/mapping-calls.ts';
import type { ReloadingFiles } from '../node/tls/reloading-files.ts';
import { admitsClientsAsPeers } from '../node/tls/shared-authority.ts';
import type { MemberTls } from './listeners/tls-files.ts';
import { UnusedDatabases } from './unused-databases.ts';

export class HostFactsReader {
  readonly #folders: MemberFiles['folders'];
  readonly #tls: MemberTls;
  readonly #log: LogSink | undefined;
  /** Undefined for a member in memory. */
  readonly #unused: UnusedDatabases | undefined;
  readonly #isCacheUnknown: boolean;

  constructor({ folders, copies }: Pick<MemberFiles, 'folders' | 'copies'>, tls: MemberTls, log?: LogSink) {
    this.#folders = folders;
    this.#tls = tls;
    this.#log = log;
    this.#unused = copies && new UnusedDatabases(folders.memberDir);
    void this.#unused?.refresh();
    this.#isCacheUnknown = this.#unused !== undefined && whyCacheIsUnknown() !== undefined;
  }

  /** For a caller that cannot wait for {@link refresh}. It sees a change the next time. */
  readonly readAndRefresh = (): HostFacts => {
    void this.refresh();
    return this.read();
  };

  readonly read = (): HostFacts => {
    const { clients, peers } = this.#tls;
    return {
      volumes: this.#unused === undefined ? [] : volumesOf(this.#folders),
      unusedDatabaseBytes: this.#unused?.bytes ?? 0,
      isCacheUnknown: this.#isCacheUnknown,
      certificates: [...certificatesOf(clients, ''), ...certificatesOf(peers, 'peer-')],
      admitsClientsAsPeers: clients !== undefined && admitsClientsAsPeers(clients, peers),
      droppedLogLines: this.#log?.droppedCount ?? 0,
    };
  };

  /** Lets the next facts show the present files, and a renewed certificate even if no handshake has met it yet. */
  readonly refresh = async (): Promise<void> => {
    const { clients, peers } = this.#tls;
    await Promise.all([clients?.refresh(), peers.refresh(), this.#unused?.refresh()]);
  };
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
    const { freeBytes, sizeBytes } = diskSpaceOf(folder);
    if (!Number.isFinite(sizeBytes)) return undefined;
    return { volume, device: statSync(folder).dev, freeBytes, sizeBytes };
  } catch {
    // A repair moves the directories. The other metrics must not fail with this one.
    return undefined;
  }
}

function certificatesOf(files: ReloadingFiles | undefined, prefix: string): CertificateValidity[] {
  return (files?.current().validities() ?? []).map(({ file, ...dates }) => ({
    flag: prefix + file,
    ...dates,
  }));
}
