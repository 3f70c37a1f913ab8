/** `backup list`: what an archive can restore, according to its listing. */
import {
  chooseTimeline,
  type Span,
  type Summary,
  spansOf,
  spanText,
  summarizeAll,
} from '../../backup/index.js';
import { timeText } from '../../platform/index.js';
import { ARCHIVE_FLAGS, withArchive } from '../../tool/archive-flags.js';
import { renderTable } from '../../tool/table.js';
import { badArguments, type Call, type Command } from '../command.js';
import { checkListFormat } from '../output.js';

type Listed = Summary & { readonly spans: readonly Span[] };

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
      for (const summary of chosenOf(call, await summarizeAll(archive))) {
        listed.push({ ...summary, spans: await spansOf(archive, summary) });
      }
    });
    if (call.format === 'json') {
      console.log(
        JSON.stringify(
          listed.map(({ timeline: { id, clusterId, parent }, bases, spans }) => ({
            timeline: id,
            clusterId,
            parent,
            bases: bases.length,
            spans,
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
  return id === '' ? summaries : [chooseTimeline(summaries, { kind: 'latest' }, id, Date.now())];
}

function linesOf({ timeline: { id, clusterId, parent }, bases, spans }: Listed): string[] {
  const revision = parent?.revision === undefined ? '' : `revision ${parent.revision} of `;
  const origin = parent === undefined ? '' : `, continues ${revision}${parent.timeline}`;
  return [
    `Timeline ${id} (cluster ${clusterId || 'unknown'}, ${bases.length} base ${bases.length === 1 ? 'snapshot' : 'snapshots'}${origin})`,
    ...spans.flatMap((span, i) => [...(i > 0 ? ['  gap'] : []), `  ${spanText(span)}`]),
  ];
}

function tableOf(listed: readonly Listed[]): string {
  const rows = listed.flatMap(({ timeline, spans }) =>
    spans.map(({ first, last }) => [
      timeline.id,
      timeText(first.time),
      timeText(last.time),
      `${first.revision}`,
      `${last.revision}`,
    ]),
  );
  return renderTable(['TIMELINE', 'FROM', 'TO', 'FIRST REVISION', 'LAST REVISION'], rows);
}
