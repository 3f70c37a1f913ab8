/**
 * Random operations through the members of a cluster of both kinds: after every thousand all of them must have equal hashes.
 * Exit code 0: they had; 1: they differ.
 *
 *   npm run test:long -- mixed [--ops 100000] [--seed N] [--quoin-members 1|2]
 *
 * Up to 3.6 a member of etcd's that is asked for a transaction refuses it for the revision of a range, and the others carry it
 * out: such transactions are asked of members of Quoin's, which look before they propose.
 */
import { parseArgs } from 'node:util';
import { Prng } from '../../../src/base/stdx/index.ts';
import { FaultCluster } from '../../faults/runner/cluster.ts';
import { decode, type MemberProcess, type Message, RawClient } from '../../support/harness/index.ts';
import { nextOperation, TXN } from '../differential/generate.ts';
import type { StoreState, UnaryOperation } from '../differential/operation.ts';
import { untilEqual } from './equality.ts';

const CLIENTS = 8;
const OPERATIONS_PER_HASH = 1000;
const CALL_MS = 10_000;
const AGREE_MS = 60_000;

const { values } = parseArgs({
  options: {
    ops: { type: 'string', default: '100000' },
    seed: { type: 'string' },
    'quoin-members': { type: 'string' },
    guests: { type: 'string', default: '1' },
  },
});
const seed = values.seed === undefined ? Math.floor(Math.random() * 1e6) : Number(values.seed);
const quoinMembers = Number(values['quoin-members'] ?? values.guests);
const ops = Number(values.ops);
console.log(`seed ${seed}: 3 members, ${quoinMembers} of them Quoin members`);
const prng = new Prng(seed);
const state: StoreState = { revision: 1, compacted: -1 };
const cluster = await FaultCluster.launch('etcd', 3, [], { quoinMembers });
const { members } = cluster.processes;
const clients = new Map(members.map((member) => [member, new RawClient(member.endpoint)] as const));
let code = 0;
try {
  for (let done = 0; done < ops; done += OPERATIONS_PER_HASH) {
    const count = Math.min(OPERATIONS_PER_HASH, ops - done);
    const lanes = Array.from({ length: CLIENTS }, (_, lane) => play(lane, count));
    await Promise.all(lanes);
    const hash = await cluster.processes.agree(AGREE_MS);
    if ((done / OPERATIONS_PER_HASH) % 10 === 9 || done + count >= ops) {
      console.log(`${done + count} operations: revision ${state.revision}, hash ${hash} on all members`);
    }
  }
  await untilEqual(members);
  cluster.checkLogs();
} catch (error) {
  console.log(`FAULT ${(error as Error).message}`);
  console.log(
    `replay: npm run test:long -- mixed --ops ${ops} --seed ${seed} --quoin-members ${quoinMembers}`,
  );
  code = 1;
}
for (const client of clients.values()) client.close();
await cluster.close();
process.exit(code);

async function play(lane: number, count: number): Promise<void> {
  for (let i = lane; i < count; i += CLIENTS) {
    const operation = nextOperation(prng, state);
    if (operation.kind !== 'unary') continue;
    const asked = memberFor(operation);
    const client = clients.get(asked)!;
    const response = await client.unary(operation.path, operation.body, operation.metadata ?? {}, CALL_MS);
    if (response.code === 0 && operation.responseType !== undefined) learn(operation, response.body!);
  }
}

function memberFor(operation: UnaryOperation): MemberProcess {
  const some = operation.path === TXN.path ? members.filter(({ program }) => program === 'quoin') : members;
  return prng.pick(some);
}

function learn({ responseType, label, request }: UnaryOperation, body: Uint8Array): void {
  const header = decode(responseType!, body)['header'] as Message | undefined;
  state.revision = Math.max(state.revision, Number(header?.['revision'] ?? 0));
  if (label === 'compact') state.compacted = Math.max(state.compacted, Number(request?.['revision'] ?? 0));
}
