/** Options of a client. */
import { ANYTHING, type EngineOptions, NAMES_CLUSTER, OptionRules } from '../client/index.ts';
import type { CallOptionsFactory } from './call-options.ts';

export interface IOptions {
  /** Certificates in PEM format, for servers that use TLS. */
  credentials?:
    | {
        /** The certificate authorities to trust. */
        rootCertificate: Buffer;
        /** The client's key and certificate, for servers that ask for one. */
        privateKey?: Buffer | undefined;
        certChain?: Buffer | undefined;
      }
    | undefined;
  /**
   * Of gRPC's channel options, `grpc.ssl_target_name_override` and `grpc.default_authority` set the name that the servers'
   * certificates must have. The others have no effect.
   */
  grpcOptions?: object | undefined;
  auth?:
    | {
        username: string;
        password: string;
        /** Has no effect: the authentication request has the same time limit as other calls. */
        callOptions?: CallOptionsFactory | undefined;
      }
    | undefined;
  /** Default options for all calls, or a function that returns them for each call. */
  defaultCallOptions?: CallOptionsFactory | undefined;
  /** `host:port`, with or without `http://` or `https://`. */
  hosts: string[] | string;
  /**
   * The time limit in milliseconds for connecting. By default an attempt may take 30 seconds, and a call waits for 3 seconds
   * while all hosts refuse connections.
   */
  dialTimeout?: number | undefined;
  faultHandling?:
    | {
        /** Every call runs through this policy, which may retry, limit or count it. Policies of the `cockatiel` package fit. */
        global?: IPolicy | undefined;
        /** Has no effect: the client avoids failing hosts by itself. */
        host?: ((hostname: string) => object) | undefined;
        /** Has no effect. */
        watchBackoff?: object | undefined;
      }
    | undefined;
}

/** The constructor also takes a read-only array, such as the endpoints of an embedded server. */
export type Etcd3Options = Omit<IOptions, 'hosts'> & { hosts: readonly string[] | string };

export interface IPolicy {
  execute<T>(fn: () => Promise<T>): Promise<T>;
}

export const HOST_DEFAULT = '127.0.0.1:2379';
/** Hosts that refuse connections are noticed by then, and a restart is waited out. */
const OFFLINE_MS = 3000;
/** As in `etcd3`. */
const DIAL_TIMEOUT_MS = 30_000;
/** For calls without a deadline. Servers give writes up long before; a large read or a compaction may take its time. */
const CALL_TIMEOUT_MS = 30_000;

const WITHOUT_HOSTS = new OptionRules({ hosts: ANYTHING }, NAMES_CLUSTER);

const SECURE = /^https:\/\//;
/** `dns://` is gRPC's own, for what is looked up anyway. */
const SCHEME = /^(https?:\/\/|dns:\/\/[^/]*\/)/;

/** @throws Error if the hosts cannot be meant */
export function engineOptionsOf(options: Etcd3Options): EngineOptions {
  // Anything else that names a cluster must not lead to the default host.
  if (options.hosts === undefined) WITHOUT_HOSTS.check('Etcd3', options, undefined);
  const { hosts: given = HOST_DEFAULT } = options;
  const hosts = typeof given === 'string' ? [given] : given;
  if (hosts.length === 0) throw new Error('Cannot construct an etcd client with no hosts specified');
  const secure = hosts.filter((host) => SECURE.test(host)).length;
  if (secure > 0 && secure < hosts.length) {
    throw new Error('etcd3 cannot be configured with a mix of secure and insecure hosts');
  }
  const scheme = secure > 0 || options.credentials !== undefined ? 'https://' : 'http://';
  const endpoints = hosts.map((host) => (/^unixs?:/.test(host) ? host : scheme + host.replace(SCHEME, '')));
  const { auth, dialTimeout } = options;
  return {
    endpoints,
    timeoutMs: CALL_TIMEOUT_MS,
    offlineMs: dialTimeout ?? OFFLINE_MS,
    dialTimeoutMs: dialTimeout ?? DIAL_TIMEOUT_MS,
    ...(auth && { user: { name: auth.username, password: auth.password } }),
  };
}

/** The name that the servers' certificates must have, if it is not their host. */
export function serverNameOf({ grpcOptions = {} }: Etcd3Options): string | undefined {
  const named = grpcOptions as Record<string, string | undefined>;
  return named['grpc.ssl_target_name_override'] ?? named['grpc.default_authority']?.replace(/:\d+$/, '');
}
