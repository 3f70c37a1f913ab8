import { badArguments, type Call } from './command.ts';

/** Asks twice; with `--interactive=false` takes one whole line of standard input. */
export async function newPassword(call: Call, name: string): Promise<string> {
  const { terminal } = call;
  if (!call.is('interactive')) {
    const line = await terminal.readLine();
    if (!line) throw badArguments('empty password: pass it as the first line of standard input');
    return line;
  }
  const first = await terminal.readPassword(`Password of ${name}: `);
  if (first === '') throw badArguments('empty password');
  const second = await terminal.readPassword(`Type password of ${name} again for confirmation: `);
  if (first !== second) throw badArguments('given passwords are different');
  return first;
}
