import { checkPreflightFormat, concludePreflight } from '../../tool/preflight-report.ts';
import { badArguments, type Command, option } from '../command.ts';
import { gather } from '../doctor/gather.ts';
import { openProbe } from '../observe/open-probe.ts';
import { assess } from '../preflight/assess.ts';
import { givenFlags, runUtility } from '../utility.ts';

export const preflight: Command = {
  operands: '',
  example: 'preflight --endpoints=127.0.0.1:2379',
  flags: [
    option(
      'data-dir',
      'string',
      '',
      'Check the data directory of a stopped etcd member instead of a cluster',
    ),
    option('wal-dir', 'string', '', "That member's --wal-dir, if it has one"),
  ],
  async run(call) {
    if (call.args.length > 0)
      throw badArguments('preflight takes no argument: use --endpoints or --data-dir');
    checkPreflightFormat(call.format);
    if (call.text('wal-dir') !== '' && call.text('data-dir') === '')
      throw badArguments('--wal-dir needs --data-dir: a running cluster is checked without either');
    const directories = givenFlags(call, ['data-dir', 'wal-dir']);
    if (directories.length > 0) return runUtility(call, ['preflight', ...directories]);
    const probe = await openProbe(call);
    const facts = await gather(probe, { endpoints: await call.endpoints(false), hashes: true });
    const endpoints = facts.members
      .flatMap((member) => member.endpoints)
      .filter(({ status }) => status !== undefined);
    const v2KeyCounts = await Promise.all(endpoints.map(({ endpoint }) => probe.v2KeyCount(endpoint)));
    const report = assess(
      facts,
      v2KeyCounts.find((count) => count !== undefined),
    );
    concludePreflight(report, call.format, (line) => call.say(line));
  },
};
