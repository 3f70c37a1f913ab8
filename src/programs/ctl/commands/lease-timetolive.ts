import { compareBytes } from '../../../base/stdx/index.js';
import type { LeaseTimeToLiveResponse } from '../../../rpc/wire/index.js';
import { goQuoted } from '../../tool/go-text.js';
import { arrayJson, bytesJson } from '../../tool/json.js';
import type { Output } from '../../tool/output.js';
import { badArguments, type Command, option } from '../command.js';
import { orFail } from '../failures.js';
import { leaseHex, parseLeaseId } from '../numbers.js';
import { field, headerFields } from '../print/fields.js';
import { headerView, leaseJson } from '../print/lease-views.js';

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
