/** `completion`: scripts by which shells complete command lines. */
import { completionScript, SHELLS } from '../../tool/completion.ts';
import { badArguments, type Command, type Listed } from '../command.ts';
import { GLOBAL_FLAGS } from '../global-flags.ts';

export const completionOf = (catalog: readonly Listed[]): Command => ({
  operands: `[${SHELLS.join('|')}]`,
  example: 'completion bash',
  flags: [],
  async run({ args, program }) {
    const [shell = ''] = args;
    const completed = { name: program, catalog, globalFlags: GLOBAL_FLAGS };
    const script = args.length === 1 ? await completionScript(shell, completed) : undefined;
    if (script === undefined) throw badArguments(`completion takes one of ${SHELLS.join(', ')}`);
    console.log(script);
  },
});
