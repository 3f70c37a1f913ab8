/** One call of each kind that goes through the log, asked for at one member and looked for at another. */
import {
  decode,
  encode,
  eventually,
  freePort,
  type MemberProcess,
  type Message,
  RawClient,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const LEASE_SECONDS = 60;

/** The services' errors. All keys, leases, users and members that it makes are gone afterwards. */
export async function useEveryService(members: readonly MemberProcess[], turn: number): Promise<string[]> {
  const at = members.map(({ endpoint }) => new RawClient(endpoint));
  const one = (i: number): RawClient => at[(turn + i) % at.length]!;
  const faults: string[] = [];
  const use = async (name: string, work: () => Promise<void>): Promise<void> => {
    try {
      await work();
    } catch (error) {
      faults.push(`${name}: ${(error as Error).message}`);
    }
  };
  await use('leases', () => useLeases(one));
  await use('auth', () => useAuth(one));
  await use('alarms', () => useAlarms(one));
  await use('members', () => useMembers(one));
  await use('locks', () => useLocks(one));
  await use('leadership', () => moveLeader(at));
  for (const client of at) client.close();
  return faults;
}

type At = (i: number) => RawClient;

/** `type` is that of the request and the response, without its last word. */
async function call(
  client: RawClient,
  path: string,
  type: string,
  request: Message = {},
  token?: string,
): Promise<Message> {
  const metadata: Record<string, string> = token === undefined ? {} : { token };
  const response = await client.unary(
    `/etcdserverpb.${path}`,
    encode(`${type}Request`, request),
    metadata,
    WAIT_TIMEOUT_MS,
  );
  if (response.code !== 0)
    throw new Error(`${path} at ${client.endpoint}: ${response.code} ${response.message}`);
  return decode(`${type}Response`, response.body!);
}

async function count(client: RawClient, key: Buffer): Promise<number> {
  return Number((await call(client, 'KV/Range', 'Range', { key }))['count'] ?? 0);
}

async function useLeases(at: At): Promise<void> {
  const [kept, short] = [Buffer.from('lease/kept'), Buffer.from('lease/short')];
  const { ID: id } = await call(at(0), 'Lease/LeaseGrant', 'LeaseGrant', { TTL: LEASE_SECONDS });
  const { ID: shortId } = await call(at(1), 'Lease/LeaseGrant', 'LeaseGrant', { TTL: 1 });
  await call(at(1), 'KV/Put', 'Put', { key: kept, value: kept, lease: id! });
  await call(at(2), 'KV/Put', 'Put', { key: short, value: short, lease: shortId! });
  const left = await call(at(2), 'Lease/LeaseTimeToLive', 'LeaseTimeToLive', { ID: id!, keys: true });
  if ((left['keys'] as unknown[] | undefined)?.length !== 1)
    throw new Error('the key does not hang on its lease');
  await call(at(2), 'Lease/LeaseRevoke', 'LeaseRevoke', { ID: id! });
  if ((await count(at(0), kept)) !== 0) throw new Error('a revoked lease has left its key');
  await eventually(async () => (await count(at(0), short)) === 0, {
    details: () => 'a lease ends with its key',
  });
}

async function useAuth(at: At): Promise<void> {
  const key = Buffer.from('auth/key');
  const root = { name: 'root', password: 'secret' };
  await call(at(0), 'Auth/UserAdd', 'AuthUserAdd', root);
  await call(at(2), 'Auth/RoleAdd', 'AuthRoleAdd', { name: 'root' });
  await call(at(1), 'Auth/UserGrantRole', 'AuthUserGrantRole', { user: 'root', role: 'root' });
  await call(at(2), 'Auth/AuthEnable', 'AuthEnable');
  const { token } = await call(at(1), 'Auth/Authenticate', 'Authenticate', root);
  await call(at(1), 'KV/Put', 'Put', { key, value: key }, String(token));
  // Every member knows the token; one of etcd's may refuse it just before it applies its entry.
  for (const i of [0, 2]) {
    await eventually(() => call(at(i), 'KV/DeleteRange', 'DeleteRange', { key }, String(token)));
  }
  await call(at(1), 'Auth/AuthDisable', 'AuthDisable', {}, String(token));
  await eventually(
    async () => {
      const all = [0, 1, 2].map((i) => call(at(i), 'Auth/AuthStatus', 'AuthStatus'));
      return (await Promise.all(all)).every((status) => status['enabled'] !== true);
    },
    { details: () => 'auth is off everywhere' },
  );
  await call(at(2), 'Auth/UserDelete', 'AuthUserDelete', { name: 'root' });
  await call(at(0), 'Auth/RoleDelete', 'AuthRoleDelete', { role: 'root' });
}

async function useAlarms(at: At): Promise<void> {
  const member = (await call(at(0), 'Maintenance/Status', 'Status'))['header'] as Message;
  const alarm = { memberID: member['member_id']!, alarm: 1 };
  await call(at(1), 'Maintenance/Alarm', 'Alarm', { action: 1, ...alarm });
  await eventually(
    async () => {
      const { alarms } = await call(at(2), 'Maintenance/Alarm', 'Alarm', { action: 0 });
      return ((alarms ?? []) as unknown[]).length === 1;
    },
    { details: () => 'an alarm is seen everywhere' },
  );
  await call(at(2), 'Maintenance/Alarm', 'Alarm', { action: 2, ...alarm });
}

/** A learner that never comes costs nothing but its entries in the log. */
async function useMembers(at: At): Promise<void> {
  const peerURLs = [`http://127.0.0.1:${await freePort()}`];
  let added: Message | undefined;
  // Refused for the first seconds after a restart, while connections are young.
  await eventually(
    async () => {
      try {
        added = await call(at(0), 'Cluster/MemberAdd', 'MemberAdd', { peerURLs, isLearner: true });
      } catch (error) {
        if (!/unhealthy cluster/.test((error as Error).message)) throw error;
      }
      return added !== undefined;
    },
    { details: () => 'a member may be added' },
  );
  const { ID: id } = added!['member'] as Message;
  await call(at(1), 'Cluster/MemberRemove', 'MemberRemove', { ID: id! });
  await eventually(
    async () => {
      const lists = await Promise.all(
        [0, 1, 2].map((i) => call(at(i), 'Cluster/MemberList', 'MemberList', { linearizable: true })),
      );
      return lists.every(({ members }) => (members as unknown[]).length === 3);
    },
    { details: () => 'members are of one mind' },
  );
}

async function useLocks(at: At): Promise<void> {
  const lock = async (client: RawClient, path: string, type: string, request: Message): Promise<Message> => {
    const response = await client.unary(
      `/v3lockpb.Lock/${path}`,
      encode(`${type}Request`, request),
      {},
      WAIT_TIMEOUT_MS,
    );
    if (response.code !== 0) throw new Error(`${path}: ${response.code} ${response.message}`);
    return decode(`${type}Response`, response.body!);
  };
  const { ID: lease } = await call(at(0), 'Lease/LeaseGrant', 'LeaseGrant', { TTL: LEASE_SECONDS });
  const { key } = await lock(at(1), 'Lock', 'Lock', { name: Buffer.from('lock'), lease: lease! });
  await lock(at(2), 'Unlock', 'Unlock', { key: key! });
  await call(at(0), 'Lease/LeaseRevoke', 'LeaseRevoke', { ID: lease! });
}

async function moveLeader(at: readonly RawClient[]): Promise<void> {
  const all = await Promise.all(at.map((client) => call(client, 'Maintenance/Status', 'Status')));
  const ids = all.map((status) => (status['header'] as Message)['member_id']!);
  const leader = ids.findIndex((id) => String(id) === String(all[0]!['leader']));
  const target = ids[(leader + 1) % ids.length]!;
  await call(at[leader]!, 'Maintenance/MoveLeader', 'MoveLeader', { targetID: target });
}
