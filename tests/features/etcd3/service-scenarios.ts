/** Users, the services by their messages, errors, options, and what needs no server, as {@link Scenario}s. */
import { next, outcome, type Scenario } from './scenarios.ts';

const users: Record<string, Scenario> = {
  'a role and its permissions': async ({ client }) => {
    const role = await client.role('r').create();
    await role.grant([
      { permission: 'Read', range: client.range({ prefix: 'a' }) },
      { permission: 'Readwrite', key: 'k' },
    ]);
    await role.grant({ permission: 'Write', range: client.range({ start: 'x', end: '\0' }) });
    const granted = await role.permissions();
    await role.revoke({ permission: 'Read', range: client.range({ prefix: 'a' }) });
    const left = (await role.permissions()).length;
    const names = (await client.getRoles()).map(({ name }) => name);
    await role.delete();
    return [granted, left, names];
  },
  'a user and its roles': async ({ client }) => {
    const user = await client.user('u').create('word');
    const role = await client.role('r').create();
    await user.addRole(role);
    const first = (await user.roles()).map(({ name }) => name);
    await user.removeRole('r');
    await role.addUser(user);
    const second = (await user.roles()).map(({ name }) => name);
    await role.removeUser('u');
    await user.setPassword('other');
    const names = (await client.getUsers()).map(({ name }) => name);
    const last = await user.roles();
    await user.delete();
    await role.delete();
    return [first, second, last, names];
  },
  'refusals by class': async ({ client, etcd3 }) => {
    await client.role('r').create();
    await client.user('u').create('word');
    const ends = [
      await outcome(etcd3, () => client.role('r').create()),
      await outcome(etcd3, () => client.user('u').create('word')),
      await outcome(etcd3, () => client.role('none').permissions()),
      await outcome(etcd3, () => client.user('none').roles()),
      await outcome(etcd3, () => client.user('u').removeRole('r')),
      await outcome(etcd3, () => client.auth.authEnable()),
      await outcome(etcd3, () => client.auth.authenticate({ name: 'u', password: 'word' })),
    ];
    await client.role('r').delete();
    await client.user('u').delete();
    return ends;
  },
  'names and passwords': async ({ client, etcd3, hosts }) => {
    await (await client.user('root').create('secret')).addRole(await client.role('root').create());
    await client.user('u').create('word');
    const role = await client.role('r').create();
    await (await role.grant({ permission: 'Read', range: client.range({ prefix: 'a' }) })).addUser('u');
    await client.auth.authEnable();
    const as = (username: string, password: string) =>
      new etcd3.Etcd3({ hosts, auth: { username, password } });
    const [root, user, wrong] = [as('root', 'secret'), as('u', 'word'), as('u', 'guess')];
    const ends = [
      await user.get('a').string(),
      await outcome(etcd3, () => user.put('a').value('2').exec()),
      await outcome(etcd3, () => user.getAll().strings()),
      await outcome(etcd3, () => user.watch().key('z').create()).then(
        (end) => (end as { error: string }).error,
      ),
      await outcome(etcd3, () => wrong.get('a').string()).then((end) => (end as { error: string }).error),
      (await root.auth.authStatus()).enabled,
    ];
    await root.auth.authDisable();
    for (const name of ['u', 'root']) await client.user(name).delete();
    for (const name of ['r', 'root']) await client.role(name).delete();
    for (const each of [root, user, wrong]) each.close();
    return ends;
  },
};

const services: Record<string, Scenario> = {
  'kv.range': ({ client }) =>
    client.kv.range({
      key: Buffer.from('a'),
      range_end: Buffer.from('c'),
      sort_order: 'Descend',
      sort_target: 1,
    }),
  'kv.put': ({ client }) => client.kv.put({ key: Buffer.from('a'), value: Buffer.from('2'), prev_kv: true }),
  'kv.deleteRange': ({ client }) => client.kv.deleteRange({ key: Buffer.from('a'), prev_kv: true }),
  'kv.txn': ({ client }) => client.kv.txn({ success: [{ request_put: { key: Buffer.from('t') } }] }),
  'bytes as text are base64': ({ client }) => client.kv.range({ key: 'YQ==' as never }),
  'leases by messages': async ({ client }) => {
    const { ID, TTL, error } = await client.leaseClient.leaseGrant({ ID: 77, TTL: 60 });
    const { leases } = await client.leaseClient.leaseLeases();
    const left = await client.leaseClient.leaseTimeToLive({ ID: '77' });
    await client.leaseClient.leaseRevoke({ ID: 77 });
    const gone = await client.leaseClient.leaseTimeToLive({ ID: 77 });
    return [ID, TTL, error, leases.some((lease) => lease.ID === '77'), left.grantedTTL, gone.TTL];
  },
  'renewals by stream': async ({ client }) => {
    const { ID } = await client.leaseClient.leaseGrant({ TTL: 60 });
    const stream = await client.leaseClient.leaseKeepAlive();
    const answer = next(stream as never, 'data');
    stream.write({ ID });
    const [response] = await answer;
    stream.end();
    await client.leaseClient.leaseRevoke({ ID });
    return response;
  },
  'a watch by stream': async ({ client }) => {
    const stream = await client.watchClient.watch();
    const created = next(stream as never, 'data');
    stream.write({ create_request: { key: Buffer.from('w') } });
    const [first] = await created;
    const changed = next(stream as never, 'data');
    await client.put('w').value('1');
    const [second] = await changed;
    (stream as never as NodeJS.EventEmitter).on('error', () => {});
    stream.cancel();
    return [first, second];
  },
  'a snapshot': async ({ client }) => {
    const stream = (await client.maintenance.snapshot()) as never as NodeJS.EventEmitter;
    const pieces: Buffer[] = [];
    stream.on('data', ({ blob }: { blob: Buffer }) => void pieces.push(blob));
    await next(stream, 'end');
    return Buffer.concat(pieces).subarray(16, 20);
  },
  status: async ({ client }) => {
    const { version, leader, errors, isLearner, header } = await client.maintenance.status();
    return [version, leader, errors, isLearner, header.member_id];
  },
  alarm: ({ client }) => client.maintenance.alarm({ action: 'Get' }),
  hash: async ({ client }) => typeof (await client.maintenance.hash()).hash,
  defragment: async ({ client }) => Object.keys(await client.maintenance.defragment()),
  members: async ({ client }) => (await client.cluster.memberList({})).members,
  'a member that there is not': ({ client, etcd3 }) =>
    outcome(etcd3, () => client.cluster.memberRemove({ ID: 5 })),
  'a compacted revision': async ({ client, etcd3 }) => {
    const { header } = await client.put('a').value('2');
    await client.kv.compact({ revision: header.revision, physical: true });
    return outcome(etcd3, () =>
      client
        .get('a')
        .revision(Number(header.revision) - 1)
        .exec(),
    );
  },
};

const options: Record<string, Scenario> = {
  'defaults by a function': async ({ etcd3, hosts }) => {
    const seen: unknown[] = [];
    const client = new etcd3.Etcd3({
      hosts: [hosts],
      defaultCallOptions: (context) => {
        seen.push(context);
        return { deadline: Date.now() + 60_000 };
      },
    });
    await client.get('a').string();
    await client.maintenance.status();
    client.close();
    return seen;
  },
  'a deadline that is over': ({ client, etcd3 }) =>
    outcome(etcd3, () =>
      client
        .get('a')
        .options({ deadline: Date.now() - 1 })
        .exec(),
    ).then((end) => [(end as { error: string }).error, (end as { isRecoverable: boolean }).isRecoverable]),
  'no hosts': ({ etcd3 }) => outcome(etcd3, () => new etcd3.Etcd3({ hosts: [] })),
  'secure and insecure hosts': ({ etcd3, hosts }) => {
    const host = hosts.replace('http://', '');
    return outcome(etcd3, () => new etcd3.Etcd3({ hosts: [`http://${host}`, `https://${host}`] }));
  },
  closed: ({ etcd3, hosts }) =>
    outcome(etcd3, () => {
      const client = new etcd3.Etcd3({ hosts });
      client.close();
      return client.get('a').string();
    }),
  'calls by a policy': async ({ etcd3, hosts }) => {
    let calls = 0;
    const global = {
      execute: async (fn: (context: object) => unknown) => {
        calls++;
        await outcome(etcd3, () => fn({}));
        return fn({});
      },
    };
    const client = new etcd3.Etcd3({ hosts, faultHandling: { global: global as never } });
    await client.put('n').value('1');
    const { kvs } = await client.get('n').exec();
    client.close();
    return [calls, kvs[0]!.version];
  },
  'mocked with text': async ({ client }) => {
    client.mock({ exec: async () => ({ kvs: [{ key: 'foo', value: 'bar' }] }) } as never);
    const values = [await client.get('foo').string(), await client.getAll().strings()];
    client.unmock();
    return values;
  },
  mocked: async ({ client }) => {
    const calls: unknown[] = [];
    const exec = async (...call: unknown[]): Promise<never> => {
      calls.push(call.slice(0, 2), call.length);
      return { kvs: [{ key: Buffer.from('k'), value: Buffer.from('mocked') }] } as never;
    };
    const mock = { exec };
    const isSame = client.mock(mock) === mock;
    const mocked = await client.get('a').string();
    client.unmock();
    return [isSame, mocked, calls, await client.get('a').string()];
  },
};

const plain: Record<string, Scenario> = {
  ranges: async ({ etcd3: { Range } }) => [
    Range.prefix('ab'),
    Range.prefix(''),
    Range.prefix(Buffer.from([1, 255])),
    Range.prefix(Buffer.from([255])),
    Range.from('x'),
    Range.from({ prefix: 'p' }),
    Range.from({ start: 'a', end: 'b' }),
    new Range('a', 'c').includes('b'),
    new Range('a', 'c').includes('c'),
    new Range('a', 'b').compare(new Range('b', 'c')),
    new Range('b', 'c').compare(new Range('a', 'b')),
    new Range('a', 'c').compare(new Range('b', 'd')),
  ],
  enumerations: async ({ etcd3 }) => {
    const { SortOrder, SortTarget, CompareResult, CompareTarget, FilterType, AlarmType, AlarmAction } = etcd3;
    const { DowngradeAction, EventType, Permission, LeaseState, comparator, compareTarget } = etcd3;
    const first = { SortOrder, SortTarget, CompareResult, CompareTarget, FilterType, AlarmType, AlarmAction };
    return { ...first, DowngradeAction, EventType, Permission, LeaseState, comparator, compareTarget };
  },
  'errors by text': async ({ etcd3 }) =>
    [
      'role name already exists',
      'user name already exists',
      'role is not granted to the user',
      'role name not found',
      'user name not found',
      'authentication failed, invalid user ID or password',
      'invalid auth token',
      'permission denied',
      'requested lease not found',
      'something else',
    ].map((text) => {
      const error = etcd3.castGrpcErrorMessage(`etcdserver: ${text}`);
      return [error.constructor.name, error.message, etcd3.isRecoverableError(error)];
    }),
  'errors by code': async ({ etcd3 }) =>
    Array.from({ length: 17 }, (_, code) => {
      const error = etcd3.castGrpcError(Object.assign(new Error(`${code} NAME: text`), { code }));
      return [error.constructor.name, error.message, etcd3.isRecoverableError(error)];
    }),
  'errors of other kinds': async ({ etcd3 }) =>
    [
      new Error('etcdserver: text'),
      new Error('text'),
      new TypeError('text'),
      new etcd3.GRPCAbortedError('x'),
    ].map((error) => {
      const cast = etcd3.castGrpcError(error);
      return [cast.constructor.name, cast.message, cast === error];
    }),
  'names of the package': async ({ etcd3 }) =>
    Object.entries(etcd3)
      .filter(([name]) => name !== 'default' && name !== 'module.exports' && name !== '__esModule')
      .map(([name, value]) => `${name}: ${typeof value}`)
      .filter((line) => !line.startsWith('Isolation'))
      .sort(),
};

export const SERVICE_SCENARIOS: Record<string, Record<string, Scenario>> = {
  users,
  services,
  options,
  'without a server': plain,
};
