/** Rejects malformed requests that the proxy parses itself, with grpc-go's error. */
import { MalformedError, Status } from '../../../base/stdx/index.ts';
import type { ServerCall } from '../../../rpc/transport/index.ts';

/** Rethrows what is not the caller's fault. */
export function refuseMalformed(call: ServerCall, error: unknown): void {
  if (!(error instanceof MalformedError)) throw error;
  call.finish(Status.INTERNAL, `grpc: error unmarshalling request: ${error.message}`);
}
