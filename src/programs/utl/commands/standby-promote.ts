/** `standby promote`: asks a running standby to become a member. Access to its data directory is the authorization. */
import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { timeText } from '../../../base/platform/index.ts';
import { promotionRequest, standbyFolder, standbyStatusFile } from '../../../host/data-dir/backup/folders.ts';
import type { StandbyStatus } from '../../../host/data-dir/backup/standby-status.ts';
import { layoutOf } from '../../../host/data-dir/takeover/layout.ts';
import { readNote } from '../../../host/node/backup/local-state.ts';
import { DataDirInUseError, DataDirLock } from '../../../host/node/fs/data-dir-lock.ts';
import { keepOwnersIn, writeOwnedFile } from '../../../host/node/fs/owner.ts';
import { type Lineage, pointText } from '../../../member/backup/index.ts';
import { ageText } from '../../tool/age-text.ts';
import { CommandError } from '../../tool/command-error.ts';
import { fileProblem } from '../../tool/file-problem.ts';
import { badArguments, type Command, flag } from '../command.ts';
import { canAsk, isConfirmed } from '../confirm.ts';

const POLL_MS = 100;

/** A standby writes its status once a second. */
const STATUS_TRIES = 20;

export const standbyPromote: Command = {
  operands: '--data-dir {data dir}',
  example: 'standby promote --data-dir /var/lib/quoin',
  flags: [
    flag('data-dir', 'string', '', 'Path of the data directory of the running standby'),
    flag('yes', 'bool', false, 'Promote without asking, even after a warning'),
  ],
  required: ['data-dir'],
  async run(call) {
    if (call.args.length > 0) throw badArguments('standby promote takes no arguments');
    const dataDir = resolve(call.text('data-dir'));
    const folders = layoutOf(dataDir);
    const isStandby = (): boolean => existsSync(standbyFolder(folders));
    if (!isStandby()) throw new CommandError(`${dataDir} is not the data directory of a standby`);
    if (!(await isRunning(dataDir))) throw new CommandError('the standby is not running: start it first');
    if (!existsSync(join(standbyFolder(folders), 'standby.json'))) {
      throw new CommandError('the standby has not loaded the backup yet: see its log');
    }
    const status = await readStatus(standbyStatusFile(folders));
    const warnings =
      status === undefined
        ? ['the standby does not say how old its state is: see its /health']
        : warningsOf(status);
    if (status !== undefined) {
      console.error(
        `The standby has ${pointText(status)} of timeline ${status.timeline}, and is complete until ${timeText(status.completeUntil)}.`,
      );
    }
    for (const warning of warnings) console.error(`warning: ${warning}`);
    if (canAsk() && !call.is('yes') && !(await isConfirmed('Promote it? This cannot be undone.'))) {
      throw new CommandError('the standby was not promoted');
    }
    try {
      keepOwnersIn(call.text('data-dir'), undefined, call.log);
      writeOwnedFile(promotionRequest(folders), '');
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

async function readStatus(path: string): Promise<StandbyStatus | undefined> {
  for (let tries = 0; tries < STATUS_TRIES; tries++, await sleep(POLL_MS)) {
    const status = readNote<StandbyStatus>(path);
    if (status !== undefined) return status;
  }
  return undefined;
}

function warningsOf({ lagMs, quietMs = lagMs, silenceMsMax, isForked, error }: StandbyStatus): string[] {
  const silenceMs = Math.min(quietMs, lagMs);
  return [
    silenceMs <= silenceMsMax
      ? `the cluster wrote to the archive ${ageText(silenceMs)} ago, and may still be running: make sure that it stays down`
      : `the standby's state is ${ageText(lagMs)} old; any later changes are lost`,
    ...(error === undefined
      ? []
      : [`the standby cannot follow the archive, which may have a later state: ${error}`]),
    ...(isForked
      ? ['the archive has a fork: check with "quoinutl backup list" that this is the right timeline']
      : []),
  ];
}

async function isRunning(dataDir: string): Promise<boolean> {
  try {
    await (await DataDirLock.acquire(dataDir, { isReader: true })).release();
    return false;
  } catch (error) {
    if (error instanceof DataDirInUseError) return true;
    throw error;
  }
}
