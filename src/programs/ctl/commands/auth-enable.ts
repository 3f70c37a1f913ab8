import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import { badArguments, type Command } from '../command.ts';
import { isEtcdError } from '../failures.ts';

const ROOT = 'root';

export const authEnable: Command = {
  operands: '',
  example: 'auth enable',
  async run(call) {
    if (call.args.length > 0) throw badArguments('auth enable command does not accept any arguments');
    const client = await call.connect();
    try {
      await client.rpc.auth.authEnable();
    } catch (error) {
      // The root user exists, but lacks the root role.
      if (!isEtcdError(error) || error.reason !== 'ROOT_ROLE_MISSING') throw error;
      await makeRoot(client);
      await client.rpc.auth.authEnable();
    }
    call.say('Authentication Enabled');
  },
};

async function makeRoot({ rpc }: RpcClient): Promise<void> {
  try {
    await rpc.auth.roleAdd({ name: ROOT });
  } catch (error) {
    if (!isEtcdError(error) || error.reason !== 'ROLE_EXISTS') throw error;
  }
  await rpc.auth.userGrantRole({ user: ROOT, role: ROOT });
}
