/** A client of one cluster's RPCs and nothing above them: little to load for programs that start for one request. */
import { Engine, Rpcs } from '../../../clients/client/index.js';
import { type ClientOptions, settled } from './client-options.js';

export interface RpcClient {
  readonly rpc: Rpcs;
  /** Makes the next call authenticate again. Returns false if the client has no user. */
  forgetToken(): boolean;
  close(): void;
}

/** Returns at once; the first request connects. */
export function connectRpc(options: ClientOptions): RpcClient {
  const engine = new Engine(...settled(options));
  const { login } = engine;
  return {
    rpc: new Rpcs(engine),
    forgetToken: () => {
      login.forget(login.token);
      return login.hasUser;
    },
    close: () => engine.close(),
  };
}
