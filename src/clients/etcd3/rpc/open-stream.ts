import type { CallOptions } from '../call-options.js';
import { ClientRuntimeError } from '../errors.js';
import type { ServiceName } from './calls.js';
import type { ICallable } from './connections.js';
import type { IDuplexStream } from './message-channel.js';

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
