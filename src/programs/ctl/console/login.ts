/** The authentication of `quoinctl console`, which stays valid as long as the tool runs. */

import { X509Certificate } from 'node:crypto';
import { hasReason, type Rpcs } from '../../../clients/client/index.ts';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import { readTlsFile } from '../../../host/node/tls/reloading-files.ts';
import { CommandError } from '../../tool/command-error.ts';
import type { Call } from '../command.ts';
import { isEtcdError } from '../failures.ts';
import type { Standing } from './observations.ts';

const EXIT_BAD_CONNECTION = 2;
/** The console also starts while the cluster is down, so it does not wait for long. */
const START_TIMEOUT_MS = 4000;

function isRejected(error: unknown): error is Error {
  return isEtcdError(error) && ['AUTH_FAILED', 'USER_EMPTY', 'INVALID_AUTH_TOKEN'].includes(error.reason);
}

/** Fails if the cluster rejects the credentials or TLS fails, and warns if the cluster does not respond. */
export async function checkAtStart(call: Call, { rpc, hasTlsProblem }: RpcClient): Promise<void> {
  try {
    const request = { key: Uint8Array.of(0), countOnly: true, serializable: true };
    await rpc.kv.range(request, { requireLeader: false, timeoutMs: START_TIMEOUT_MS });
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    const { reason, message, cause } = error;
    if (reason === 'PERMISSION_DENIED') return;
    if (isRejected(error))
      throw new CommandError(`${message}. Give valid credentials with --user.`, EXIT_BAD_CONNECTION);
    // With a password, it is the login that has timed out.
    if ([error, cause].some((each) => hasReason(each, 'UNREACHABLE')) && hasTlsProblem())
      throw new CommandError(`${message}. Check --cacert, --cert and --key.`, EXIT_BAD_CONNECTION);
    call.terminal.note(`warning: the connection and the credentials could not be checked: ${message}`);
  }
}

/** With `--client-cert-auth`, the common name of the certificate is the user. */
export function certificateUserOf(call: Call): string | undefined {
  const path = call.text('cert');
  return path === ''
    ? undefined
    : /^CN=(.*)$/m.exec(new X509Certificate(readTlsFile(path)).subject ?? '')?.[1];
}

export async function standingOf(rpc: Rpcs): Promise<Standing> {
  try {
    await rpc.auth.roleList({});
    return { lacksRoot: false };
  } catch (error) {
    if (isRejected(error)) return { rejection: { kind: 'login', problem: error.message } };
    return { lacksRoot: hasReason(error, 'PERMISSION_DENIED') };
  }
}
