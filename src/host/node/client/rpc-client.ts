/** A client of one cluster's RPCs and nothing above them: little to load for programs that start for one request. */
import { CALL_TIMEOUT_MS, Engine, Rpcs } from '../../../clients/client/index.ts';
import { type ClientOptions, settled } from './client-options.ts';

export interface RpcClient {
  readonly rpc: Rpcs;
  /** Makes the next call authenticate again. Returns false if the client has no user. */
  forgetToken(): boolean;
  /** True if the last connection to some endpoint has failed for a certificate, or for TLS itself. */
  hasTlsProblem(): boolean;
  close(): void;
}

const LIMIT_NAMES = { call: 'the time limit', client: '--command-timeout', offline: '--command-timeout' };

/** A tool waits for a connection only for its usual time limit, even in a call that may take much longer. */
export function settledForTool(options: ClientOptions): ReturnType<typeof settled> {
  const [core, ports] = settled(options);
  const offlineMs = core.offlineMs ?? ((core.timeoutMs ?? CALL_TIMEOUT_MS) || Number.POSITIVE_INFINITY);
  // The destination of a mirror has no flag for its limit.
  const limitNames =
    core.timeoutMs === undefined
      ? { ...LIMIT_NAMES, client: LIMIT_NAMES.call, offline: LIMIT_NAMES.call }
      : LIMIT_NAMES;
  return [
    { ...core, offlineMs },
    { ...ports, limitNames },
  ];
}

/** Returns at once; the first request connects. */
export function connectRpc(options: ClientOptions): RpcClient {
  const engine = new Engine(...settledForTool(options));
  const { login } = engine;
  return {
    rpc: new Rpcs(engine),
    forgetToken: () => {
      login.forget(login.token);
      return login.hasUser;
    },
    hasTlsProblem: () =>
      engine.links.all.some(({ failureKind }) => failureKind === 'untrusted' || failureKind === 'tls'),
    close: () => engine.close(),
  };
}
