import { completionScript, SHELLS } from '../../tool/completion.js';
import { badArguments, type Command } from '../command.js';
import type { Listed } from '../find-command.js';
import { GLOBAL_FLAGS } from '../global-flags.js';

export const completionOf = (catalog: readonly Listed[]): Command => ({
  operands: `<${SHELLS.join('|')}>`,
  example: 'completion bash > /etc/bash_completion.d/quoinctl',
  async run(call) {
    const [shell = ''] = call.args;
    const program = { name: call.program, catalog, globalFlags: GLOBAL_FLAGS };
    const script = call.args.length === 1 ? await completionScript(shell, program) : undefined;
    if (script === undefined) throw badArguments(`completion takes one of ${SHELLS.join(', ')}`);
    call.say(script);
  },
});
