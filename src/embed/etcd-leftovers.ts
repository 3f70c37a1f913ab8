/** Where etcd's files are looked for, and what they and their successors are called while one takes the other's place. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** In `member`, and in a log directory of its own: where the old files are kept. */
export const KEPT_NAME = 'etcd';
/** Beside `member`: the old folder on its way there, and the new one on its way to the name. */
export const LEAVING_NAME = 'member.etcd';
export const STAGED_NAME = 'member.quoin';
/** In a log directory of its own, which keeps its name: where the new log waits. */
export const STAGED_LOG_NAME = 'quoin.new';

/** True if there is anything to take over, or to finish of a takeover that was cut off. */
export function wasLeftByEtcd(dataDir: string, walDir: string | undefined): boolean {
  if (walDir !== undefined && existsSync(join(walDir, STAGED_LOG_NAME))) return true;
  return [join('member', 'snap'), LEAVING_NAME, STAGED_NAME].some((name) => existsSync(join(dataDir, name)));
}
