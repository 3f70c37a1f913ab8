import { LeaseRevokeResponse } from '../../../rpc/wire/index.ts';
import { messageJson } from '../../tool/json.ts';
import { badArguments, type Command } from '../command.ts';
import { orFail } from '../failures.ts';
import { leaseHex, parseLeaseId } from '../numbers.ts';
import { headerFields } from '../print/fields.ts';

export const leaseRevoke: Command = {
  operands: '<lease>',
  example: 'lease revoke 2e46a201c9d8a438',
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1)
      throw badArguments('lease revoke command needs 1 argument');
    const id = parseLeaseId(text);
    const client = await call.connect();
    const response = await orFail(
      client.rpc.lease.revoke({ id }),
      1,
      (message) => `failed to revoke lease (${message})`,
    );
    call.print({
      simple: (out) => out.line(`lease ${leaseHex(id)} revoked`),
      json: () => messageJson(LeaseRevokeResponse, response),
      fields: (out) => headerFields(out, response.header),
    });
  },
};
