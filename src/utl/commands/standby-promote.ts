/** `standby promote`: asks a running standby to become a member. Access to its data directory is the authorization. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lineage } from '../../backup/index.js';
import { promotionRequest, standbyFolder } from '../../embed/backup/folders.js';
import { readNote } from '../../node/backup/local-state.js';
import { DataDirInUseError, DataDirLock } from '../../node/data-dir-lock.js';
import { CommandError } from '../../tool/command-error.js';
import { fileProblem } from '../../tool/file-problem.js';
import { badArguments, type Command, flag } from '../command.js';

const POLL_MS = 100;

export const standbyPromote: Command = {
  operands: '--data-dir {data dir}',
  example: 'standby promote --data-dir /var/lib/quoin',
  flags: [flag('data-dir', 'string', '', 'Path of the data directory of the running standby')],
  required: ['data-dir'],
  async run(call) {
    if (call.args.length > 0) throw badArguments('standby promote takes no arguments');
    const dataDir = resolve(call.text('data-dir'));
    const folders = { backendPath: join(dataDir, 'member', 'db') };
    const isStandby = (): boolean => existsSync(standbyFolder(folders));
    if (!isStandby()) throw new CommandError(`${dataDir} is not the data directory of a standby`);
    if (!(await isRunning(dataDir))) throw new CommandError('the standby is not running: start it first');
    if (!existsSync(join(standbyFolder(folders), 'standby.json'))) {
      throw new CommandError('the standby has not loaded the backup yet: see its log');
    }
    try {
      writeFileSync(promotionRequest(folders), '');
    } catch (error) {
      throw new CommandError(`open ${promotionRequest(folders)}: ${fileProblem(error)}`);
    }
    while (isStandby()) {
      await sleep(POLL_MS);
      if (!isStandby() || (await isRunning(dataDir))) continue;
      rmSync(promotionRequest(folders), { force: true });
      throw new CommandError('the standby stopped before it was promoted: see its log');
    }
    const { parent } = readNote<Lineage>(join(dataDir, 'member', 'backup.json')) ?? {};
    console.log(`Promoted the standby at revision ${parent?.revision} of timeline ${parent?.timeline}.`);
  },
};

async function isRunning(dataDir: string): Promise<boolean> {
  try {
    await (await DataDirLock.acquire(dataDir, { isReader: true })).release();
    return false;
  } catch (error) {
    if (error instanceof DataDirInUseError) return true;
    throw error;
  }
}
