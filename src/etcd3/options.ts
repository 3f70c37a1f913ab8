/** Options of a client. */
import type { EngineOptions } from '../client/index.js';
import type { CallOptionsFactory } from './call-options.js';

export interface IOptions {
  /** PEM, for servers with TLS. */
  credentials?: {
    /** Authorities that vouch for the servers. */
    rootCertificate: Buffer;
    /** The client's own key and certificate, for servers that ask for one. */
    privateKey?: Buffer;
    certChain?: Buffer;
  };
  /** Taken, and without effect: there is no gRPC library underneath. */
  grpcOptions?: object;
  auth?: {
    username: string;
    password: string;
    /** Taken, and without effect: the login has the deadline of other calls. */
    callOptions?: CallOptionsFactory;
  };
  /** For all calls that say nothing else; or a function that gives them call by call. */
  defaultCallOptions?: CallOptionsFactory;
  /** `host:port`, with or without `http://` or `https://`. */
  hosts: string[] | string;
  /** How long a call waits, in milliseconds, while no host can be reached. */
  dialTimeout?: number;
  faultHandling?: {
    /** Calls are made through it: it may repeat, limit or count them, as those of the package `cockatiel` do. */
    global?: IPolicy;
    /** Taken, and without effect: the client itself leaves hosts alone that fail. */
    host?: (hostname: string) => object;
    /** Taken, and without effect. */
    watchBackoff?: object;
  };
}

export interface IPolicy {
  execute<T>(fn: () => Promise<T>): Promise<T>;
}

export const HOST_DEFAULT = '127.0.0.1:2379';
/** Hosts that refuse connections are noticed by then, and a restart is waited out. */
const DIAL_TIMEOUT_MS = 3000;
/** For calls without a deadline. Servers give writes up long before; a large read or a compaction may take its time. */
const CALL_TIMEOUT_MS = 30_000;

const SECURE = /^https:\/\//;
/** `dns://` is gRPC's own, for what is looked up anyway. */
const SCHEME = /^(https?:\/\/|dns:\/\/[^/]*\/)/;

/** @throws Error if the hosts cannot be meant */
export function engineOptionsOf(options: IOptions): EngineOptions {
  const { hosts: given = HOST_DEFAULT } = options;
  const hosts = typeof given === 'string' ? [given] : given;
  if (hosts.length === 0) throw new Error('Cannot construct an etcd client with no hosts specified');
  const secure = hosts.filter((host) => SECURE.test(host)).length;
  if (secure > 0 && secure < hosts.length) {
    throw new Error('etcd3 cannot be configured with a mix of secure and insecure hosts');
  }
  const scheme = secure > 0 || options.credentials !== undefined ? 'https://' : 'http://';
  const endpoints = hosts.map((host) => (/^unixs?:/.test(host) ? host : scheme + host.replace(SCHEME, '')));
  const { auth, dialTimeout = DIAL_TIMEOUT_MS } = options;
  return {
    endpoints,
    timeoutMs: CALL_TIMEOUT_MS,
    offlineMs: dialTimeout,
    ...(auth && { user: { name: auth.username, password: auth.password } }),
  };
}
