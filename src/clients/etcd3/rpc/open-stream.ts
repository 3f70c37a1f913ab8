import type { CallOptions } from '../call-options.ts';
import { ClientRuntimeError } from '../errors.ts';
import type { ServiceName } from './calls.ts';
import type { ICallable } from './connections.ts';
import type { IDuplexStream } from './message-channel.ts';

/** A stream of what can make streams: a mock may be of single calls only. */
export function openStream(
  client: ICallable,
  service: ServiceName,
  method: string,
  options: CallOptions | undefined,
): IDuplexStream<unknown, unknown> {
  if (client.stream === undefined)
    throw new ClientRuntimeError(`${service}.${method} needs a client with streams`);
  return client.stream(service, method, options);
}
