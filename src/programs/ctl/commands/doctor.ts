import { diagnose } from '../../../admin/doctor/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { type Command, option, refuseSurplus } from '../command.ts';
import { gather } from '../doctor/gather.ts';
import { gapsOf, reportView } from '../doctor/report.ts';
import { openProbe } from '../observe/open-probe.ts';

const FOUND_WARNINGS = 1;
const FOUND_ERRORS = 2;

export const doctor: Command = {
  operands: '',
  example: 'doctor --endpoints=127.0.0.1:2379',
  flags: [
    option('json', 'bool', false, 'Same as --write-out=json'),
    option('hashes', 'bool', true, "Compare hashes of the members' data; each member reads all its keys"),
  ],
  async run(call) {
    refuseSurplus(call, 0);
    const hashes = call.is('hashes');
    const endpoints = await call.endpoints(false);
    const facts = await gather(await openProbe(call), { endpoints, hashes, timings: true });
    const findings = diagnose(facts);
    const gaps = gapsOf(facts, hashes);
    const view = reportView({ facts, findings, gaps, lineOf: (command) => call.lineOf(command) });
    if (call.is('json')) call.say(view.json());
    else call.print(view);
    if (findings.length === 0) return;
    const hasErrors = findings.some(({ severity }) => severity === 'error');
    throw new CommandError('', hasErrors ? FOUND_ERRORS : FOUND_WARNINGS);
  },
};
