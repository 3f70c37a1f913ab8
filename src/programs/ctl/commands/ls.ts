import { Child } from '../../../rpc/wire/index.ts';
import { messageJson } from '../../tool/json.ts';
import { rawBytes } from '../../tool/raw-text.ts';
import { badArguments, type Command, option } from '../command.ts';
import {
  CONSISTENCY_FLAG,
  noteIfRestricted,
  openInspector,
  readOptions,
  SEPARATOR_FLAG,
  separatorOf,
  shown,
} from '../inspection.ts';

const COUNT_WIDTH = 9;

export const ls: Command = {
  operands: '[prefix]',
  example: 'ls /registry/ --long',
  flags: [
    option('long', 'bool', false, 'Print the number of keys below each prefix', 'l'),
    option('limit', 'int', 0, 'Maximum number of lines; 0 means no limit'),
    SEPARATOR_FLAG,
    CONSISTENCY_FLAG,
  ],
  async run(call) {
    if (call.args.length > 1) throw badArguments('ls takes at most one argument, the prefix');
    const request = {
      ...readOptions(call),
      prefix: rawBytes(call.args[0] ?? ''),
      separator: separatorOf(call),
    };
    const inspector = await openInspector(call);
    const lineOf = (child: Child): string => {
      if (call.format === 'json') return messageJson(Child, child);
      const count = child.isPrefix ? String(child.keys) : '';
      return `${call.is('long') ? `${count.padStart(COUNT_WIDTH)}  ` : ''}${shown(call, child.key)}`;
    };
    let left = call.number('limit') || Number.POSITIVE_INFINITY;
    for (let start: Uint8Array = new Uint8Array(); ;) {
      const page = await inspector.children({ ...request, start, limit: Number.isFinite(left) ? left : 0 });
      for (const child of page.children) call.output.line(lineOf(child));
      call.output.flush();
      left -= page.children.length;
      start = page.next;
      if (start.length > 0 && left > 0) continue;
      if (start.length > 0) call.terminal.note('More follow. Raise --limit to see them.');
      return noteIfRestricted(call, page.restricted);
    }
  },
};
