import { badArguments, type Call } from './command.js';
import { firstWord } from './words.js';

/** Asks twice; with `--interactive=false` takes the first word of standard input. */
export async function newPassword(call: Call, name: string): Promise<string> {
  const { terminal } = call;
  if (!call.is('interactive')) return firstWord((await terminal.readLine()) ?? '');
  const first = await terminal.readPassword(`Password of ${name}: `);
  if (first === '') throw badArguments('empty password');
  const second = await terminal.readPassword(`Type password of ${name} again for confirmation: `);
  if (first !== second) throw badArguments('given passwords are different');
  return first;
}
