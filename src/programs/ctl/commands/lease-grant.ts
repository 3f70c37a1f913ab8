import { badArguments, type Command } from '../command.ts';
import { orFail } from '../failures.ts';
import { leaseHex, orRefuse, parseInt64 } from '../numbers.ts';
import { field, headerFields } from '../print/fields.ts';
import { headerView, leaseJson } from '../print/lease-views.ts';

export const leaseGrant: Command = {
  operands: '<seconds>',
  example: 'lease grant 60',
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1)
      throw badArguments('lease grant command needs TTL argument');
    const ttl = Number(
      orRefuse(
        () => parseInt64(text),
        (reason) => `bad TTL (${reason})`,
      ),
    );
    const client = await call.connect();
    const response = await orFail(
      client.rpc.lease.grant({ ttl }),
      1,
      (message) => `failed to grant lease (${message})`,
    );
    call.print({
      ...headerView(response.header),
      simple: (out) => out.line(`lease ${leaseHex(response.id)} granted with TTL(${response.ttl}s)`),
      json: () =>
        leaseJson(response.header, { ID: String(response.id), TTL: String(response.ttl), Error: '""' }),
      fields(out) {
        headerFields(out, response.header);
        field(out, 'ID', response.id);
        field(out, 'TTL', response.ttl);
      },
    });
  },
};
