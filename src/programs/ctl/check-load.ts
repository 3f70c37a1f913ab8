/** The common part of both checks: named loads, and a prefix of their own that is empty before and after. */
import { rangeOfPrefix } from '../../clients/client/index.ts';
import type { RpcClient } from '../../host/node/client/rpc-client.ts';
import { CommandError } from '../tool/command-error.ts';
import { badArguments, type Call } from './command.ts';
import { InterruptedError } from './terminal.ts';

const UNSUPPORTED = 4;
const INVALID_INPUT = 3;

const NAMES: Readonly<Record<string, LoadName>> = {
  s: 's',
  small: 's',
  m: 'm',
  medium: 'm',
  l: 'l',
  large: 'l',
  xl: 'xl',
  xLarge: 'xl',
};

export type LoadName = 's' | 'm' | 'l' | 'xl';

export function loadName(call: Call): LoadName {
  const given = call.text('load');
  const name = Object.hasOwn(NAMES, given) ? NAMES[given] : undefined;
  if (name === undefined) throw new CommandError(`unknown load option ${given}`, UNSUPPORTED);
  return name;
}

export async function checkPrefixEmpty(call: Call, client: RpcClient, prefix: string): Promise<void> {
  if (prefix === '')
    throw badArguments(
      '--prefix is empty, so the check would end by deleting all keys. Name a prefix, or leave out the flag.',
    );
  const { count } = await client.rpc.kv.range({ ...rangeOfPrefix(Buffer.from(prefix)), countOnly: true });
  if (count === 0) return;
  const message = `prefix ${JSON.stringify(prefix)} has keys. Delete with '${call.program} del --prefix ${prefix}' first`;
  throw new CommandError(message, INVALID_INPUT);
}

/**
 * Deletes the written keys, also after an interrupted check. If the flags ask for it, also reclaims the
 * space.
 */
export async function cleanUp(
  call: Call,
  client: RpcClient,
  prefix: string,
  stop: AbortSignal,
): Promise<void> {
  const { header } = await client.rpc.kv.deleteRange(rangeOfPrefix(Buffer.from(prefix)), { timeoutMs: 0 });
  if (stop.aborted) throw new InterruptedError('interrupted');
  if (call.is('auto-compact')) {
    const revision = header!.revision;
    call.say(`Compacting with revision ${revision}`);
    await client.rpc.kv.compact({ revision, physical: true }, { timeoutMs: 0 });
    call.say(`Compacted with revision ${revision}`);
  }
  if (!call.is('auto-defrag')) return;
  for (const endpoint of await call.endpoints(false)) {
    call.say(`Defragmenting ${JSON.stringify(endpoint)}`);
    await client.rpc.maintenance.defragment({}, call.only(endpoint));
    call.say(`Defragmented ${JSON.stringify(endpoint)}`);
  }
}
