import { setTimeout as sleep } from 'node:timers/promises';
import type { RpcClient } from '../../../host/node/client/rpc-client.js';
import type { LeaseKeepAliveResponse } from '../../../rpc/wire/index.js';
import { CommandError } from '../../tool/command-error.js';
import { badArguments, type Call, type Command, option } from '../command.js';
import { orFail } from '../failures.js';
import { leaseHex, parseLeaseId } from '../numbers.js';
import { field, headerFields } from '../print/fields.js';
import { headerView, leaseJson } from '../print/lease-views.js';

export const leaseKeepAlive: Command = {
  operands: '<lease>',
  example: 'lease keep-alive 2e46a201c9d8a438',
  flags: [option('once', 'bool', false, 'Renew the lease once and exit')],
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1) {
      throw badArguments('lease keep-alive command needs lease ID as argument');
    }
    const id = parseLeaseId(text);
    const client = await call.connect();
    if (call.is('once')) {
      const response = await renew(client, id);
      if (response.ttl <= 0) throw new CommandError('etcdserver: requested lease not found', 2);
      show(call, response);
      return;
    }
    for (;;) {
      const response = await renew(client, id);
      if (response.ttl <= 0) break;
      show(call, response);
      await sleep((response.ttl * 1000) / 3);
    }
    call.say(`lease ${leaseHex(id)} expired or revoked.`);
  },
};

/** Each renewal uses its own stream, so after a lost connection the next one simply reconnects. */
async function renew(client: RpcClient, id: bigint): Promise<LeaseKeepAliveResponse> {
  const stream = client.rpc.keepAlive();
  stream.send({ id });
  try {
    const { value } = await orFail(stream.next(), 2);
    if (value === undefined) throw new CommandError('the server closed the keep-alive stream', 2);
    return value;
  } finally {
    stream.cancel();
  }
}

function show(call: Call, { header, id, ttl }: LeaseKeepAliveResponse): void {
  call.print({
    ...headerView(header),
    simple: (out) => out.line(`lease ${leaseHex(id)} keepalived with TTL(${ttl})`),
    json: () => leaseJson(header, { ID: String(id), TTL: String(ttl) }),
    fields(out) {
      headerFields(out, header);
      field(out, 'ID', id);
      field(out, 'TTL', ttl);
    },
  });
}
