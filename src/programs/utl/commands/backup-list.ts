/** `backup list`: what an archive can restore, according to its listing. */

import { bytesText, timeText } from '../../../base/platform/index.ts';
import {
  currentOf,
  named,
  originText,
  type Span,
  type Summary,
  sizeOf,
  spansOf,
  spanText,
  summarizeAll,
} from '../../../member/backup/index.ts';
import { ARCHIVE_FLAGS, withArchive } from '../../tool/archive-flags.ts';
import { renderTable } from '../../tool/table.ts';
import { badArguments, type Call, type Command } from '../command.ts';
import { checkListFormat } from '../output.ts';

interface Listed extends Summary {
  readonly spans: readonly Span[];
  /** That of the whole timeline, also for a branch. */
  readonly bytes: number;
  /** False if another timeline has taken its place. */
  readonly isCurrent: boolean;
}

export const backupList: Command = {
  operands: '--from {archive}',
  example: 'backup list --from s3://backups/prod',
  flags: ARCHIVE_FLAGS,
  async run(call) {
    checkListFormat(call.format, ['simple', 'json', 'table']);
    if (call.args.length > 0)
      throw badArguments('backup list takes no arguments: name the archive with --from');
    const listed: Listed[] = [];
    await withArchive(call, process.env, async (archive) => {
      const all = await summarizeAll(archive);
      const current = currentOf(all);
      for (const summary of chosenOf(call, all)) {
        const [spans, bytes] = await Promise.all([
          spansOf(archive, summary),
          sizeOf(archive, summary.timeline.id),
        ]);
        listed.push({ ...summary, spans, bytes, isCurrent: current.includes(summary) });
      }
      // JSON has `isCurrent` instead.
      if (call.format !== 'json') warnOfFork(all);
    });
    if (call.format === 'json') {
      console.log(
        JSON.stringify(
          listed.map(({ id, timeline: { clusterId, parent }, bases, spans, bytes, isCurrent }) => ({
            timeline: id,
            clusterId,
            parent,
            bases: bases.length,
            spans,
            bytes,
            isCurrent,
          })),
        ),
      );
    } else {
      console.log(call.format === 'table' ? tableOf(listed) : listed.flatMap(linesOf).join('\n'));
    }
  },
};

/** All timelines, or the one of `--timeline`. */
export function chosenOf(call: Call, summaries: readonly Summary[]): readonly Summary[] {
  const id = call.text('timeline');
  return id === '' ? summaries : [named(summaries, id)];
}

export function warnOfFork(summaries: readonly Summary[]): void {
  const current = currentOf(summaries);
  if (current.length === 1) return;
  const ids = current.map(({ id }) => id).join(', ');
  console.error(
    `warning: the archive has a fork, so a restore needs --timeline. These timelines have a latest state: ${ids}`,
  );
}

function linesOf(listed: Listed): string[] {
  const { id, timeline, bases, spans, bytes, isCurrent } = listed;
  const count = `${bases.length} base ${bases.length === 1 ? 'snapshot' : 'snapshots'}`;
  return [
    `Timeline ${id} (cluster ${timeline.clusterId || 'unknown'}, ${count}${originText(listed)}): ${bytesText(bytes)}${isCurrent ? '' : ', ended'}`,
    ...spans.flatMap((span, i) => [...(i > 0 ? ['  gap'] : []), `  ${spanText(span)}`]),
  ];
}

function tableOf(listed: readonly Listed[]): string {
  const rows = listed.flatMap(({ id, spans, bytes }) =>
    spans.map(({ first, last }, i) => [
      id,
      timeText(first.time),
      timeText(last.time),
      `${first.revision}`,
      `${last.revision}`,
      i === 0 ? bytesText(bytes) : '',
    ]),
  );
  return renderTable(['TIMELINE', 'FROM', 'TO', 'FIRST REVISION', 'LAST REVISION', 'TIMELINE SIZE'], rows);
}
