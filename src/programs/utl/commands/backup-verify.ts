/** `backup verify`: replays an archive, and names what is damaged and what can still be restored. */

import { withWorkspace } from '../../../host/node/backup/workspace.ts';
import { guardOf, prepareProcess } from '../../../host/node/runtime/memory-guard.ts';
import { anonymousBytes, freeBytes } from '../../../host/node/runtime/memory-limit.ts';
import {
  currentOf,
  lostTimelines,
  spanText,
  summarizeAll,
  type Verified,
  verifyTimeline,
} from '../../../member/backup/index.ts';
import { ARCHIVE_FLAGS, withArchive } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import { StepProgress } from '../../tool/step-progress.ts';
import { badArguments, type Command } from '../command.ts';
import { checkListFormat } from '../output.ts';
import { chosenOf, warnOfFork } from './backup-list.ts';

const GUARD_MS = 20;

export const backupVerify: Command = {
  operands: '--from {archive}',
  example: 'backup verify --from s3://backups/prod',
  flags: ARCHIVE_FLAGS,
  async run(call) {
    checkListFormat(call.format);
    if (call.args.length > 0)
      throw badArguments('backup verify takes no arguments: name the archive with --from');
    const progress = new StepProgress();
    const collectGarbage = limitGarbage();
    const results: Verified[] = [];
    let currentIds: string[] = [];
    await withArchive(call, process.env, async (archive) => {
      const summaries = await summarizeAll(archive);
      currentIds = currentOf(summaries).map(({ id }) => id);
      if (call.format !== 'json') warnOfFork(summaries);
      if (call.text('timeline') === '') results.push(...(await lostTimelines(archive, summaries)));
      for (const summary of chosenOf(call, summaries)) {
        results.push(
          await withWorkspace((workspace) =>
            verifyTimeline(
              { archive, workspace: Object.assign(workspace, { collectGarbage }), onProgress: progress.show },
              summary,
            ),
          ),
        );
      }
    }).finally(() => progress.clear());
    console.log(call.format === 'json' ? JSON.stringify(results) : results.flatMap(linesOf).join('\n'));
    if (results.some(({ damage }) => damage.length > 0)) throw new CommandError('the archive is damaged');
    const needed = results.find(({ timeline, cold }) => cold?.needed && currentIds.includes(timeline))?.cold
      ?.needed;
    if (needed !== undefined) throw new CommandError(`the latest state cannot be verified: ${needed}`);
  },
};

/** The command may share a container with a member, of which V8 knows nothing. Returns a function that collects at once. */
function limitGarbage(): () => void {
  const guarded = prepareProcess();
  if (guarded === undefined) return () => {};
  setInterval(guardOf(guarded, anonymousBytes() + freeBytes()), GUARD_MS).unref();
  return () => guarded.collect();
}

function linesOf({ timeline, spans, damage, gaps, bases, entries, hashes, cold }: Verified): string[] {
  const verdict = cold === undefined ? 'is intact' : 'has objects in cold storage, and the others are intact';
  return [
    `Timeline ${timeline} ${damage.length === 0 ? verdict : 'is damaged'}.`,
    `  base snapshots loaded: ${bases}, entries replayed: ${entries}, hashes matched: ${hashes}, recorded gaps: ${gaps}`,
    ...damage.map((message) => `  damage: ${message}`),
    ...(spans.length === 0
      ? ['  restorable: nothing']
      : spans.map((span) => `  restorable: ${spanText(span)}`)),
  ];
}
