/**
 * A program of a user of npm's `etcd3`, in the ways its documentation shows: `changed-import.test.ts` runs it as it is, and
 * with `quoin/etcd3`. Wants the server's address and prints what it sees; `exit` as a further word ends it, because the
 * original's watches keep a process alive after the client was closed.
 */
import { EventEmitter } from 'node:events';
import {
  type Campaign,
  type CompareTarget,
  Etcd3,
  EtcdLockFailedError,
  EtcdPermissionDeniedError,
  type IKeyValue,
  type ILeaseKeepAliveResponse,
  type IOptions,
  type IRangeResponse,
  isRecoverableError,
  type Lease,
  type Lock,
  type Namespace,
  Range,
  type SoftwareTransaction,
  type SortTarget,
  type Watcher,
} from 'etcd3';

const options: IOptions = {
  hosts: [process.argv[2]!],
  grpcOptions: { 'grpc.http2.max_pings_without_data': 0 },
  defaultCallOptions: (context) => (context.isStream ? {} : { deadline: Date.now() + 20_000 }),
};
const client = new Etcd3(options);
const print = (...values: unknown[]): void => console.log(...values);

async function keysAndValues(): Promise<void> {
  await client.put('foo').value('bar');
  print('foo is', await client.get('foo').string());
  await client.put('fee').value(5);
  const all: { [key: string]: string } = await client.getAll().prefix('f').strings();
  print('beginning with f', all, await client.getAll().prefix('f').keys());
  const target: keyof typeof SortTarget = 'Key';
  const response: IRangeResponse = await client.getAll().sort(target, 'Descend').limit(1).exec();
  print(
    response.kvs.map((kv: IKeyValue) => kv.key.toString()),
    response.count,
    response.more,
  );
  print(client.range({ prefix: 'f' }).includes('foo'), new Range('a', 'b').includes('foo'));
}

async function transactions(): Promise<void> {
  const column: keyof typeof CompareTarget = 'Create';
  const lock = () =>
    client
      .if('my_lock', column, '==', 0)
      .then(client.put('my_lock').value('me'))
      .else(client.get('my_lock'))
      .commit();
  print('locked', (await lock()).succeeded, (await lock()).succeeded);
  await client.if('my_lock', 'Value', '==', 'me').then(client.delete().key('my_lock')).commit();
  print('left', await client.get('my_lock').exists());
}

async function transfer(amount: number): Promise<void> {
  await client.stm({ retries: 5 }).transact((tx: SoftwareTransaction) =>
    Promise.all([tx.get('bank/1').number(), tx.get('bank/2').number()]).then(([one, two]) => {
      if (one! < amount) throw new Error('not enough money');
      return Promise.all([tx.put('bank/1').value(one! - amount), tx.put('bank/2').value(two! + amount)]);
    }),
  );
}

async function bank(): Promise<void> {
  const open = client.if('bank/1', 'Create', '==', 0);
  await open.then(client.put('bank/1').value(50), client.put('bank/2').value(0)).commit();
  await transfer(42);
  await transfer(42).catch((error: Error) => print(error.message, isRecoverableError(error)));
  print(await client.getAll().prefix('bank/').numbers());
}

async function watches(): Promise<void> {
  const watcher: Watcher = await client.watch().key('news').create();
  const seen = new Promise<void>((resolve) => {
    watcher
      .on('disconnected', () => print('disconnected'))
      .on('put', (kv) => print('news:', kv.value.toString()))
      .on('delete', (kv) => {
        print('no', kv.key.toString());
        resolve();
      });
  });
  await client.put('news').value('good');
  await client.delete().key('news');
  await seen;
  await watcher.cancel();
}

async function leases(): Promise<void> {
  const lease: Lease = client.lease(10);
  lease.on('lost', (error) => print('lost', error.message));
  const renewed = new Promise<ILeaseKeepAliveResponse>((resolve) => lease.on('keepaliveSucceeded', resolve));
  await lease.put('available-hosts/one').value('');
  print('renewed for', (await renewed).TTL);
  print(await client.getAll().prefix('available-hosts/').keys());
  await lease.revoke();
  print(await client.getAll().prefix('available-hosts/').keys());
}

async function locks(): Promise<void> {
  const lock: Lock = client.lock('resource').ttl(20);
  const value: number = await lock.do(async () => {
    const second = client.lock('resource').acquire();
    await second.catch((error) => print('held', error instanceof EtcdLockFailedError));
    return 7;
  });
  print('worked', value);
}

async function elections(): Promise<void> {
  const election = client.election('singleton-job');
  const campaign: Campaign = election.campaign('host-1');
  campaign.on('error', (error) => print(error));
  await new Promise<void>((resolve) => campaign.on('elected', resolve));
  const observer = await election.observe();
  print('leader', observer.leader());
  const changed = new Promise((resolve) => observer.on('change', resolve));
  await campaign.proclaim('host-1, busy');
  print('now', await changed);
  await observer.cancel();
  await campaign.resign();
}

async function namespaces(): Promise<void> {
  const space: Namespace = client.namespace('user1/');
  await space.put('foo').value('bar');
  print(await client.get('user1/foo').string(), await space.getAll().strings());
  await space.delete().all();
  print(await client.getAll().prefix('user1/').count());
}

async function users(): Promise<void> {
  const role = await client.role('reader').create();
  await role.grant({ permission: 'Read', range: client.range({ prefix: 'f' }) });
  const user = await client.user('ada').create('secret');
  await user.addRole(role);
  const root = await client.user('root').create('root');
  await root.addRole(await client.role('root').create());
  await client.auth.authEnable();
  const ada = new Etcd3({ ...options, auth: { username: 'ada', password: 'secret' } });
  print('ada reads', await ada.get('foo').string());
  await ada
    .put('foo')
    .value('other')
    .catch((error) => print('denied', error instanceof EtcdPermissionDeniedError));
  const admin = new Etcd3({ ...options, auth: { username: 'root', password: 'root' } });
  print((await admin.getUsers()).map(({ name }) => name));
  await admin.auth.authDisable();
  for (const each of [ada, admin]) each.close();
}

async function mocks(): Promise<void> {
  const heard = new EventEmitter();
  heard.on('call', (service: string, method: string) => print('called', service, method));
  client.mock({
    exec: async (service: string, method: string) => {
      heard.emit('call', service, method);
      return { kvs: [{ key: 'foo', value: 'mocked' }] } as never;
    },
    withConnection: () => Promise.reject(new Error('no streams')),
  } as never);
  print(await client.get('foo').string());
  client.unmock();
}

for (const part of [
  keysAndValues,
  transactions,
  bank,
  watches,
  leases,
  locks,
  elections,
  namespaces,
  users,
  mocks,
])
  await part();
client.close();
if (process.argv[3] === 'exit') process.exit();
