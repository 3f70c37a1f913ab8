import { compareBytes } from '../../../base/stdx/index.ts';
import type { LeaseTimeToLiveResponse } from '../../../rpc/wire/index.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { arrayJson, bytesJson } from '../../tool/json.ts';
import type { Output } from '../../tool/output.ts';
import { badArguments, type Command, option } from '../command.ts';
import { orFail } from '../failures.ts';
import { leaseHex, parseLeaseId } from '../numbers.ts';
import { field, headerFields } from '../print/fields.ts';
import { headerView, leaseJson } from '../print/lease-views.ts';

export const leaseTimeToLive: Command = {
  operands: '<lease>',
  example: 'lease timetolive --keys 2e46a201c9d8a438',
  flags: [option('keys', 'bool', false, 'List the keys attached to the lease')],
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1) {
      throw badArguments('lease timetolive command needs lease ID as argument');
    }
    const id = parseLeaseId(text);
    const keys = call.is('keys');
    const client = await call.connect();
    const unsorted = await orFail(client.rpc.lease.timeToLive({ id, keys }), 2);
    const response = { ...unsorted, keys: unsorted.keys.toSorted(compareBytes) };
    const { header, ttl, grantedTtl } = response;
    const json = (): string =>
      leaseJson(header, {
        id: String(response.id),
        ttl: String(ttl),
        'granted-ttl': String(grantedTtl),
        keys: response.keys.length === 0 ? 'null' : arrayJson(response.keys.map(bytesJson)),
      });
    call.print({
      ...headerView(header),
      json,
      simple: (out) => sentence(out, response, keys),
      fields(out) {
        headerFields(out, header);
        field(out, 'ID', response.id);
        field(out, 'TTL', ttl);
        field(out, 'GrantedTTL', grantedTtl);
        for (const key of response.keys) field(out, 'Key', goQuoted(key));
      },
    });
  },
};

function sentence(
  out: Output,
  { id, ttl, grantedTtl, keys }: LeaseTimeToLiveResponse,
  withKeys: boolean,
): void {
  const name = leaseHex(id);
  if (grantedTtl === 0 && ttl === -1) {
    out.line(`lease ${name} already expired`);
    return;
  }
  out.write(`lease ${name} granted with TTL(${grantedTtl}s), remaining(${ttl}s)`);
  if (withKeys) {
    out.write(', attached keys([');
    for (const [i, key] of keys.entries()) out.write(i === 0 ? '' : ' ', key);
    out.write('])');
  }
  out.line();
}
