import { completionScript, SHELLS } from '../../tool/completion.ts';
import { badArguments, type Command, option } from '../command.ts';
import type { Listed } from '../find-command.ts';
import { GLOBAL_FLAGS } from '../global-flags.ts';

export const completionOf = (catalog: readonly Listed[]): Command => ({
  operands: `<${SHELLS.join('|')}>`,
  example: 'completion bash > /etc/bash_completion.d/quoinctl',
  flags: [
    option(
      'line',
      'string',
      '',
      'Print the keys or flag values that complete this command line; the scripts use it',
    ),
  ],
  async run(call) {
    if (call.args.length === 0 && call.text('line') !== '') {
      const { completeLine } = await import('../complete-line.ts');
      for (const word of await completeLine(call.text('line'), catalog, call.terminal)) call.say(word);
      return;
    }
    const [shell = ''] = call.args;
    const program = { name: call.program, catalog, globalFlags: GLOBAL_FLAGS, completesLines: true };
    const script = call.args.length === 1 ? await completionScript(shell, program) : undefined;
    if (script === undefined) throw badArguments(`completion takes one of ${SHELLS.join(', ')}`);
    call.say(script);
  },
});
