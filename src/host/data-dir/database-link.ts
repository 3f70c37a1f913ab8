/**
 * Start scripts take `member/snap/db` as the sign that a member has data, and backup scripts copy it. It is a symbolic link to the
 * database, because a hard link would keep the old file after each replacement, also by a release that does not know of the link.
 */
import * as fs from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { LogSink } from '../../base/platform/index.js';
import type { DataDir } from '../../store/storage/index.js';
import { syncFolder } from '../node/fs/publish.js';
import { isLmdbFileStart } from '../node/lmdb/check.js';
import { isDatabaseLink, isPresent, isQuoinLogFile, namesIn } from './takeover/layout.js';

type Folders = Pick<DataDir, 'memberDir' | 'walDir' | 'backendPath'>;

/** Makes the link if the member has a log, and removes it if the member has no data. Quoin works without it, so a failure is logged. */
export function updateDatabaseLink({ memberDir, walDir, backendPath }: Folders, log?: LogSink): void {
  const path = join(memberDir, 'snap', 'db');
  try {
    if (namesIn(walDir).some(isQuoinLogFile)) link(path, backendPath, log);
    else if (!isPresent(backendPath) && isDatabaseLink(path)) fs.unlinkSync(path);
  } catch (error) {
    const fields = { path, error: (error as Error).message };
    log?.log(
      'warn',
      'cannot link to the database, so start scripts may take this member for an empty one',
      fields,
    );
  }
}

function link(path: string, backendPath: string, log: LogSink | undefined): void {
  const snapDir = dirname(path);
  fs.mkdirSync(snapDir, { recursive: true, mode: 0o700 });
  const target = join(relative(fs.realpathSync(snapDir), fs.realpathSync(dirname(backendPath))), 'db');
  if (isDatabaseLink(path)) {
    if (fs.readlinkSync(path) === target) return;
  } else if (isPresent(path)) {
    // The takeover has warned of a database of etcd. One of Quoin's comes from a copy that followed the link, and would go stale.
    if (!isQuoinDatabase(path)) return;
    const kept = `${path}.copied-${Date.now()}`;
    fs.linkSync(path, kept);
    log?.log('warn', 'set aside a copy of a database that Quoin does not use', { path: kept });
  }
  const draft = `${path}.tmp`;
  fs.rmSync(draft, { force: true });
  fs.symlinkSync(target, draft);
  fs.renameSync(draft, path);
  syncFolder(snapDir);
  syncFolder(dirname(snapDir));
}

function isQuoinDatabase(path: string): boolean {
  const start = new Uint8Array(4096);
  const fd = fs.openSync(path, 'r');
  try {
    fs.readSync(fd, start);
    return isLmdbFileStart(start);
  } finally {
    fs.closeSync(fd);
  }
}
