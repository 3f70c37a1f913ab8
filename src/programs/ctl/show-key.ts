import { encodeKey } from '../../clients/client/index.ts';
import type { RpcClient } from '../../host/node/client/rpc-client.ts';
import type { Call } from './command.ts';
import { rangeView } from './print/kv-views.ts';

/** Prints a key that the client library names, as `get` does. For an observer the count is 0. */
export async function showKey(
  call: Call,
  client: Pick<RpcClient, 'rpc'>,
  key: string,
  isObserved = false,
): Promise<void> {
  const response = await client.rpc.kv.range({ key: encodeKey(key) });
  call.print(rangeView(isObserved ? { ...response, count: 0 } : response));
}
