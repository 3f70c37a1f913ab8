import { once } from 'node:events';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import type { LeaseKeepAliveResponse } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { orFail } from '../failures.ts';
import { leaseHex, parseLeaseId } from '../numbers.ts';
import { field, headerFields } from '../print/fields.ts';
import { headerView, leaseJson } from '../print/lease-views.ts';

const EXIT_LOST = 2;
const NOT_FOUND = 'etcdserver: requested lease not found';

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
    if (call.is('once')) {
      const response = await renew(await call.connect(), id);
      if (response.ttl <= 0) throw new CommandError(NOT_FOUND, EXIT_LOST);
      show(call, response);
      return;
    }
    const problem = await keepUntilLost(call, id);
    call.say(`lease ${leaseHex(id)} expired or revoked.`);
    // etcdctl succeeds here, and scripts with `set -e` rely on that.
    if (call.program !== 'etcdctl') throw new CommandError(problem, EXIT_LOST);
  },
};

/** Resolves with the reason why the lease is lost. */
async function keepUntilLost(call: Call, id: bigint): Promise<string> {
  const client = await call.connectWhole();
  const learning = client.learnOtherMembers();
  const first = await renew(client, id);
  if (first.ttl <= 0) return NOT_FOUND;
  let isGone = false;
  let breaks = 0;
  const lease = client.keepLeaseFor(id, first.ttl, {
    onResponse(response) {
      isGone = response.ttl <= 0;
      breaks = 0;
      if (!isGone) show(call, response);
    },
    onBreak(error) {
      // A single break is routine, for example when a token expires.
      if (error === undefined || ++breaks !== 2) return;
      call.terminal.note(`Warning: ${error.message}. Trying again until the lease's TTL has passed.`);
    },
  });
  const lost = once(lease.signal, 'abort');
  // Whoever reads the first line may rely on the other members being known.
  await learning;
  show(call, first);
  await lost;
  return isGone
    ? NOT_FOUND
    : `no member has renewed the lease within its TTL of ${lease.ttl} seconds. Check the cluster with "${call.program} doctor", and grant a new lease.`;
}

async function renew(client: Pick<RpcClient, 'rpc'>, id: bigint): Promise<LeaseKeepAliveResponse> {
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
