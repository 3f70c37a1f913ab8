import { SearchHit } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { messageJson } from '../../tool/json.ts';
import { rawBytes } from '../../tool/raw-text.ts';
import { badArguments, type Command, option } from '../command.ts';
import { CONSISTENCY_FLAG, noteIfRestricted, openInspector, readOptions, shown } from '../inspection.ts';

const PATTERN_BYTES_MAX = 256;

export const find: Command = {
  operands: '<pattern> [prefix]',
  example: "find 'nginx*latest' /registry/pods/ --values",
  flags: [
    option('values', 'bool', false, 'Search the values as well as the keys'),
    option('match-case', 'bool', false, 'Distinguish upper and lower case'),
    option('limit', 'int', 0, 'Maximum number of keys; 0 means no limit'),
    CONSISTENCY_FLAG,
  ],
  async run(call) {
    const pattern = rawBytes(call.args[0] ?? '');
    if (pattern.length === 0 || call.args.length > 2)
      throw badArguments('find needs a pattern, and takes a prefix after it');
    if (pattern.length > PATTERN_BYTES_MAX)
      throw badArguments(`the pattern must have at most ${PATTERN_BYTES_MAX} bytes`);
    const prefix = rawBytes(call.args[1] ?? '');
    const request = {
      ...readOptions(call),
      pattern,
      prefix,
      inValues: call.is('values'),
      matchCase: call.is('match-case'),
    };
    const inspector = await openInspector(call);
    const lineOf = (hit: SearchHit): string => {
      if (call.format === 'json') return messageJson(SearchHit, hit);
      return hit.inKey ? shown(call, hit.key) : `${shown(call, hit.key)}\t${shown(call, hit.excerpt)}`;
    };
    const limit = call.number('limit');
    let page = await inspector.search({ ...request, limit });
    const { total } = page;
    const progress = call.terminal.openProgress();
    let [found, scanned] = [0, 0];
    try {
      for (;;) {
        if (page.hits.length > 0) progress?.clear();
        for (const hit of page.hits) call.output.line(lineOf(hit));
        call.output.flush();
        found += page.hits.length;
        scanned += page.scanned;
        const { next, revision } = page;
        if (next.length === 0 || (limit !== 0 && found >= limit)) break;
        progress?.show('searching', scanned / total);
        page = await inspector.search({ ...request, start: next, revision, limit: limit && limit - found });
      }
    } finally {
      progress?.clear();
    }
    if (page.next.length > 0) call.terminal.note('The search stopped at --limit.');
    noteIfRestricted(call, page.restricted);
    // As with grep, the exit code tells whether anything was found.
    if (found === 0) throw new CommandError('');
  },
};
