import { CommandError } from '../../tool/command-error.ts';
import { withElapsedTime } from '../../tool/step-progress.ts';
import { type Command, option, refuseSurplus } from '../command.ts';
import { isEtcdError, messageOf } from '../failures.ts';
import { ENDPOINTS_ADVICE } from '../surplus-words.ts';
import { givenFlags, runUtility } from '../utility.ts';

export const defrag: Command = {
  operands: '[URL...]',
  example: 'defrag --cluster',
  flags: [
    option('cluster', 'bool', false, 'Defragment all members of the cluster, one at a time'),
    option('data-dir', 'string', '', 'Defragment this data directory of a stopped member'),
  ],
  async run(call) {
    refuseSurplus(call, 0, ENDPOINTS_ADVICE);
    if (call.text('data-dir') !== '') {
      call.terminal.note('Use `quoinutl defrag` instead.\n');
      return runUtility(call, ['defrag', ...givenFlags(call, ['data-dir'])]);
    }
    const endpoints = await call.endpoints(call.is('cluster'));
    const client = await call.connect();
    let failures = 0;
    const progress = call.terminal.openProgress();
    for (const [i, endpoint] of endpoints.entries()) {
      try {
        const timeoutMs = call.number('command-timeout');
        const work = client.rpc.maintenance.defragment({}, { ...call.only(endpoint), timeoutMs });
        await withElapsedTime(progress, `defragmenting ${endpoint} (${i + 1} of ${endpoints.length})`, work);
        call.say(`Finished defragmenting etcd member[${endpoint}]`);
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        failures++;
        call.terminal.note(`Failed to defragment etcd member[${endpoint}] (${messageOf(error)})`);
      }
    }
    if (failures > 0) throw new CommandError('');
  },
};
