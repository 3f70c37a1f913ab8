/** Leases, and the locks and elections that rest on them. */
import { equal, ok } from 'node:assert/strict';
import { ELECTION_METHODS, KEEP_ALIVE, LEASE_METHODS, LOCK_METHODS } from '../../src/clients/client/index.ts';
import { type Client, inParallel, LEASE_SECONDS } from './client.ts';
import { bytes, padded, scaled, sizes, valueAt, varied } from './data.ts';
import { ALONE, type Row, readersOf, row, WRITER, WRITERS } from './row.ts';

const { leases, revoke, timeToLive } = LEASE_METHODS;
const { campaign, leader: currentLeader, proclaim, resign } = ELECTION_METHODS;

async function leaseWithKeys(client: Client, count: number): Promise<bigint> {
  const lease = await client.grant();
  await client.fill(count, (i) => [`/leased/${lease}/${padded(i)}`, valueAt(i)], { lease });
  return lease;
}

/** Grants leases until the member has at least `count`, and returns all. */
async function leasesUpTo(client: Client, count: number): Promise<bigint[]> {
  const list = async () => (await client.call(leases, {})).leases.map(({ id }) => id);
  await inParallel(count - (await list()).length, 64, () => client.grant());
  return list();
}

function listKeys(count: number): Row {
  return row(`lease/time-to-live-with-keys/${count}`, readersOf(count), async ({ client }) => {
    const id = await leaseWithKeys(client, count);
    return {
      step: () => client.checked(timeToLive, { id, keys: true }, ({ keys }) => equal(keys.length, count)),
      end: () => client.call(revoke, { id }),
    };
  });
}

function revokeKeys(count: number): Row {
  return row(`lease/revoke-with-keys/${count}`, WRITER, ({ client }) => {
    let id = 0n;
    return {
      before: async () => (id = await leaseWithKeys(client, count)),
      step: () => client.call(revoke, { id }),
      after: () => client.expectKeys(`/leased/${id}/`, 0),
    };
  });
}

const manyLeases = (count: number): Row[] => [
  row(`lease/list/${count}`, readersOf(count), async ({ client }) => {
    await leasesUpTo(client, count);
    return () => client.checked(leases, {}, (response) => equal(response.leases.length, count));
  }),
  row(`lease/keep-alive-all/${count}`, ALONE, async ({ client }) => {
    const ids = await leasesUpTo(client, count);
    return async () => {
      const stream = client.stream(KEEP_ALIVE);
      for (const id of ids) stream.send({ id });
      await stream.read(count, ({ ttl }) => {
        equal(ttl, LEASE_SECONDS);
        return 1;
      });
      stream.close();
    };
  }),
];

type Turn = (client: Client, name: Uint8Array, lease: bigint) => Promise<unknown>;

/** The clients compete for one name, each with its own lease. A step is one client's turn. */
function contest(title: string, clients: number, turn: Turn): Row {
  return row(`${title}/${clients}`, { ...WRITER, clients }, async ({ client }) => {
    const name = bytes(`${title.split('/')[0]}-${clients}`);
    const free: bigint[] = [];
    await inParallel(clients, 16, async () => free.push(await client.grant()));
    return async () => {
      const lease = free.pop()!;
      await turn(client, name, lease);
      free.push(lease);
    };
  });
}

const holdLock: Turn = async (client, name, lease) => {
  const { key } = await client.call(LOCK_METHODS.lock, { name, lease });
  await client.call(LOCK_METHODS.unlock, { key });
};

const lead: Turn = async (client, name, lease) => {
  const { leader } = await client.call(campaign, { name, lease, value: bytes('a') });
  const value = Buffer.from(String(lease));
  await client.call(proclaim, { leader, value });
  ok(value.equals((await client.call(currentLeader, { name })).kv!.value), 'another client leads');
  await client.call(resign, { leader });
};

export const leaseRows = [
  row('lease/grant-put-revoke/1', WRITERS, ({ client }) => async () => {
    const id = await client.grant();
    await client.put(`/session/${id}`, bytes('x'), { lease: id });
    await client.call(revoke, { id });
  }),
  ...sizes(10, 20_000).map(listKeys),
  revokeKeys(scaled(20_000)),
  ...sizes(100, 20_000).flatMap(manyLeases),
  row(
    'lease/grant/1',
    WRITERS,
    ({ client }) =>
      () =>
        client.grant(),
  ),
  ...[1, ...sizes(10, 300)].map((clients) => contest('lock/lock-and-unlock', clients, holdLock)),
  ...[1, varied(10)].map((clients) => contest('election/campaign-proclaim-resign', clients, lead)),
];
