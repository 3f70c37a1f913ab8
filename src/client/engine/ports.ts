/** The client's ports: its platform. */
import type { ByteStream, Clock, Random } from '../../platform/index.js';
import type { Metadata } from '../../transport/index.js';
import type { Endpoint } from './endpoint.js';

export interface ClientPorts {
  readonly clock: Clock;
  readonly random: Random;
  /** A connection that stands, by TLS if the endpoint says so. Rejects with an error whose message says what is wrong. */
  connect(endpoint: Endpoint): Promise<ByteStream>;
  /** Records what calls do; without it nothing is recorded. */
  readonly tracer?: Tracer | undefined;
}

export interface Tracer {
  /** A call begins; undefined if it is not to be recorded. `path` is `/package.Service/Method`. */
  begin(path: string): CallTrace | undefined;
}

export interface CallTrace {
  /** Carried to the server with the call: `traceparent` and the like. */
  readonly metadata: Metadata;
  /** The call is over; `code` is its gRPC status, `message` its text if it failed. */
  end(code: number, message: string, endpoint: string | undefined): void;
}
