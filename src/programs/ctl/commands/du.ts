import { UsageSum } from '../../../admin/inspect/index.ts';
import { bytesText } from '../../../base/platform/index.ts';
import { Child } from '../../../rpc/wire/index.ts';
import { arrayJson, messageJson, objectJson } from '../../tool/json.ts';
import { rawBytes } from '../../tool/raw-text.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import {
  CONSISTENCY_FLAG,
  noteIfRestricted,
  openInspector,
  readOptions,
  SEPARATOR_FLAG,
  separatorOf,
  shown,
} from '../inspection.ts';
import { type Column, tableLines } from '../top/layout.ts';

export const du: Command = {
  operands: '[prefix]',
  example: 'du /registry/',
  flags: [
    option(
      'limit',
      'int',
      20,
      'Maximum number of prefixes to show, starting with the largest; 0 means no limit',
    ),
    SEPARATOR_FLAG,
    CONSISTENCY_FLAG,
  ],
  async run(call) {
    if (call.args.length > 1) throw badArguments('du takes at most one argument, the prefix');
    const request = {
      ...readOptions(call),
      prefix: rawBytes(call.args[0] ?? ''),
      separator: separatorOf(call),
    };
    const inspector = await openInspector(call);
    const sum = new UsageSum(call.number('limit') || Number.POSITIVE_INFINITY);
    let page = await inspector.usage(request);
    const { total } = page;
    const progress = call.terminal.openProgress();
    try {
      for (sum.add(page); page.next.length > 0; sum.add(page)) {
        progress?.show('Measuring', sum.whole.keys / total);
        page = await inspector.usage({ ...request, start: page.next, revision: page.revision });
      }
    } finally {
      progress?.clear();
    }
    const json = (child: Child): string => messageJson(Child, child);
    call.print({
      simple: (out) => out.line(tableOf(call, sum, !inspector.usesRanges).join('\n')),
      json: () =>
        objectJson({
          revision: String(page.revision),
          prefixes: arrayJson(sum.prefixes.map(json)),
          others: json(sum.others),
          direct: json(sum.direct),
          total: json(sum.whole),
          largest: arrayJson(sum.largestKeys.map(json)),
        }),
    });
    noteIfRestricted(call, page.restricted);
  },
};

type Row = readonly [name: string, child: Child];

function tableOf(call: Call, sum: UsageSum, knowsHistory: boolean): string[] {
  const { prefixes, direct } = sum;
  const rows = prefixes.map((child): Row => [shown(call, child.key), child]);
  if (sum.prefixCount > prefixes.length)
    rows.push([`(${sum.prefixCount - prefixes.length} more prefixes)`, sum.others]);
  if (direct.keys + direct.historyBytes > 0) rows.push(['(keys at this level)', direct]);
  const columns: Column<Row>[] = [
    { title: 'SIZE', cell: ([, { bytes }]) => bytesText(bytes) },
    { title: 'HISTORY', cell: ([, { historyBytes }]) => (knowsHistory ? bytesText(historyBytes) : '-') },
    { title: 'KEYS', cell: ([, { keys }]) => String(keys) },
    { title: 'PREFIX', isText: true, cell: ([name]) => name },
  ];
  return tableLines(columns, [...rows, ['(total)', sum.whole]], Number.POSITIVE_INFINITY);
}
