import { arrayJson, objectJson } from '../../tool/json.ts';
import { type Command, refuseSurplus } from '../command.ts';
import { orFail } from '../failures.ts';
import { leaseHex } from '../numbers.ts';
import { field, headerFields } from '../print/fields.ts';
import { headerView, leaseJson } from '../print/lease-views.ts';

export const leaseList: Command = {
  operands: '',
  example: 'lease list',
  async run(call) {
    refuseSurplus(call, 0);
    const client = await call.connect();
    const { header, leases } = await orFail(client.rpc.lease.leases({}, { requireLeader: false }), 2);
    call.print({
      ...headerView(header),
      simple(out) {
        out.line(`found ${leases.length} leases`);
        for (const { id } of leases) out.line(leaseHex(id));
      },
      json: () =>
        leaseJson(header, { leases: arrayJson(leases.map(({ id }) => objectJson({ id: String(id) }))) }),
      fields(out) {
        headerFields(out, header);
        for (const { id } of leases) field(out, 'ID', id);
      },
    });
  },
};
