/** The etcd releases that are installed, oldest first. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findEtcdServers, versionOf } from '../../support/harness/index.ts';

export interface Release {
  readonly version: string;
  readonly minor: number;
  readonly server: string;
  /** The program with `snapshot restore`: etcdutl, or etcdctl in 3.4. */
  readonly tool: string;
}

export function installedReleases(): Release[] {
  const releases = findEtcdServers().map((server): Release => {
    const [version, minor] = /3\.(\d+)\.\d+/.exec(versionOf(server, ['--version']))!;
    const etcdutl = join(dirname(server), 'etcdutl');
    const tool = existsSync(etcdutl) ? etcdutl : join(dirname(server), 'etcdctl');
    return { version, minor: Number(minor), server, tool };
  });
  return releases.sort((a, b) => a.version.localeCompare(b.version, 'en', { numeric: true }));
}
