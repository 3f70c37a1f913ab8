/** Watches, leases, locks, elections and software transactions, as {@link Scenario}s. */
import type { Campaign, Isolation, Watcher } from 'etcd3';
import { TcpRelay } from '../../support/harness/index.ts';
import { next, outcome, type Scenario, type Setting } from './scenarios.ts';

/** Resolves with the events of a watcher once there are so many changes. */
function record(watcher: Watcher, changes: number): Promise<unknown[]> {
  const seen: unknown[] = [];
  return new Promise((resolve) => {
    const note = (name: string) => (kv: object, previous?: object) => {
      seen.push([name, kv, previous]);
      if (seen.length === changes) resolve(seen);
    };
    watcher.on('put', note('put')).on('delete', note('delete'));
  });
}

async function changeKeys({ client }: Setting): Promise<void> {
  await client.put('w/1').value('1');
  await client.put('w/1').value('2');
  await client.delete().key('w/1');
  await client.put('w/2').value('3');
}

const watches: Record<string, Scenario> = {
  'a prefix with previous values': async (setting) => {
    const watcher = await setting.client.watch().prefix('w/').withPreviousKV().create();
    const seen = record(watcher, 4);
    await changeKeys(setting);
    const events = await seen;
    await watcher.cancel();
    return [events, watcher.lastRevision() !== null];
  },
  'one key': async (setting) => {
    const watcher = await setting.client.watch().key('w/2').create();
    const seen = record(watcher, 1);
    await changeKeys(setting);
    return seen;
  },
  'only deletions': async (setting) => {
    const watcher = await setting.client.watch().inRange({ start: 'w', end: 'x' }).only('delete').create();
    const seen = record(watcher, 1);
    await changeKeys(setting);
    return seen;
  },
  'from an earlier revision': async (setting) => {
    const { header } = await setting.client.put('w/0').value('0');
    await changeKeys(setting);
    return record(await setting.client.watch().prefix('w/').startRevision(header.revision).create(), 5);
  },
  'the raw data': async ({ client }) => {
    const watcher = await client.watch().key('w').create();
    const data = next(watcher, 'data');
    await client.put('w').value('1');
    const [response] = (await data) as [{ watch_id: string }];
    return { ...response, watch_id: typeof response.watch_id };
  },
  'in a namespace': async ({ client }) => {
    const watcher = await client.namespace('ns/').watch().prefix('').create();
    const seen = record(watcher, 1);
    await client.put('ns/k').value('1');
    return seen;
  },
  'events of its life': async ({ client }) => {
    const watcher = client.watch().key('w').watcher();
    const seen: string[] = [];
    for (const event of ['connecting', 'connected', 'end', 'error'])
      watcher.on(event as 'end', () => void seen.push(event));
    const before = watcher.id;
    await next(watcher, 'connected');
    const during = typeof watcher.id;
    await watcher.cancel();
    await watcher.cancel();
    return [before, during, seen];
  },
  'a lost connection': async ({ client, etcd3, hosts }) => {
    const cable = await TcpRelay.open(Number(hosts.split(':').at(-1)));
    const other = new etcd3.Etcd3({ hosts: cable.endpoint });
    const watcher = await other.watch().key('w').create();
    const seen: unknown[] = [];
    // The original says twice that it is disconnected.
    for (const event of ['disconnected', 'connecting', 'connected', 'end', 'error'])
      watcher.on(event as 'end', () => void (seen.at(-1) === event || seen.push(event)));
    watcher.on('put', (kv) => void seen.push(kv.value.toString()));
    const first = next(watcher, 'put');
    await client.put('w').value('before');
    await first;
    const again = next(watcher, 'put');
    cable.cut();
    await client.put('w').value('meanwhile');
    await again;
    const last = next(watcher, 'put');
    await client.put('w').value('after');
    await last;
    await watcher.cancel();
    other.close();
    cable.close();
    return seen;
  },
  'a compacted revision': async ({ client }) => {
    const { header } = await client.put('w').value('1');
    await client.put('w').value('2');
    await client.kv.compact({ revision: header.revision });
    const [error] = (await next(client.watch().key('w').startRevision('1').watcher(), 'error')) as [Error];
    return error.constructor.name;
  },
};

const leases: Record<string, Scenario> = {
  'keys end with it': async ({ client }) => {
    const lease = client.lease(30);
    const states = [lease.state, lease.revoked()];
    await lease.put('l').value('1');
    const granted = await client.leaseClient.leaseTimeToLive({ ID: await lease.grant(), keys: true });
    states.push(lease.state);
    await lease.revoke();
    await lease.revoke();
    return [states, granted.keys, granted.grantedTTL, lease.revoked(), await client.get('l').exists()];
  },
  'renewed once': async ({ client }) => {
    const lease = client.lease(30, { autoKeepAlive: false });
    const { TTL, ID } = await lease.keepaliveOnce();
    return [TTL, ID === (await lease.grant())];
  },
  'events of renewal': async ({ client }) => {
    const lease = client.lease(30);
    const seen: string[] = [];
    for (const event of ['keepaliveEstablished', 'keepaliveFired'])
      lease.on(event as 'keepaliveFired', () => void seen.push(event));
    const [response] = (await next(lease, 'keepaliveSucceeded')) as [{ TTL: string }];
    await lease.revoke();
    return [seen, response];
  },
  'ended by somebody else': async ({ client, etcd3 }) => {
    const lease = client.lease(30, { autoKeepAlive: false });
    await client.leaseClient.leaseRevoke({ ID: await lease.grant() });
    const lost = next(lease, 'lost');
    const end = (await outcome(etcd3, () => lease.keepaliveOnce())) as { error: string };
    const [error] = (await lost) as [Error];
    return [end.error, error.constructor.name, lease.revoked()];
  },
  'ended by somebody else while it is renewed': async ({ client }) => {
    const lease = client.lease(1);
    const seen: string[] = [];
    for (const event of ['keepaliveFailed', 'lost'])
      lease.on(event as 'lost', (error) => void seen.push(event, error.constructor.name));
    await next(lease, 'keepaliveSucceeded');
    await client.leaseClient.leaseRevoke({ ID: await lease.grant() });
    await next(lease, 'lost');
    return [seen, lease.state];
  },
  'a put on a lost lease': async ({ client, etcd3 }) => {
    const lease = client.lease(30, { autoKeepAlive: false });
    await client.leaseClient.leaseRevoke({ ID: await lease.grant() });
    return outcome(etcd3, () => lease.put('l').value('1').exec());
  },
  'renewed after a lost connection': async ({ etcd3, hosts }) => {
    const cable = await TcpRelay.open(Number(hosts.split(':').at(-1)));
    const other = new etcd3.Etcd3({ hosts: cable.endpoint });
    const lease = other.lease(2);
    await next(lease, 'keepaliveSucceeded');
    cable.cut();
    await next(lease, 'keepaliveSucceeded');
    const state = lease.state;
    await lease.revoke();
    other.close();
    cable.close();
    return state;
  },
  released: async ({ client }) => {
    const lease = client.lease(30);
    await lease.put('l').value('1');
    lease.release();
    return [lease.revoked(), await client.get('l').exists()];
  },
  'too short': ({ client, etcd3 }) => outcome(etcd3, () => client.lease(0)),
};

const locks: Record<string, Scenario> = {
  'one at a time': async ({ client, etcd3 }) => {
    const lock = client.lock('lock');
    const before = await lock.leaseId();
    await lock.ttl(10).acquire();
    const held = [typeof (await lock.leaseId()), await client.getAll().prefix('lock').strings()];
    const second = await outcome(etcd3, () => client.lock('lock').acquire());
    await lock.release();
    await lock.release();
    return [before, held, second, await client.lock('lock').do(() => 7)];
  },
  'released without being held': async ({ client, etcd3 }) => {
    const held = await client.lock('lock').acquire();
    const refused = client.lock('lock');
    const ends = [
      await outcome(etcd3, () => client.lock('lock').release()),
      (await outcome(etcd3, () => refused.acquire())) as object,
      await outcome(etcd3, () => refused.release()),
      await outcome(etcd3, () => refused.ttl(5)),
      await client.get('lock').exists(),
    ];
    await held.release();
    return ends;
  },
  'freed after an error': async ({ client, etcd3 }) => {
    const end = await outcome(etcd3, () => client.lock('lock').do(() => Promise.reject(new Error('mine'))));
    return [end, await client.get('lock').exists()];
  },
  'in a namespace': async ({ client, etcd3 }) => {
    const space = client.namespace('ns/');
    await space.lock('lock').acquire();
    return [await client.get('ns/lock').exists(), await outcome(etcd3, () => space.lock('lock').acquire())];
  },
};

const elections: Record<string, Scenario> = {
  'the next one leads': async ({ client }) => {
    const election = client.election('job', 10);
    const none = await election.leader();
    const observer = await election.observe();
    const heard: unknown[] = [none, observer.hasLeader, observer.leader()];
    const change = async (work: () => Promise<unknown>): Promise<void> => {
      const changed = next(observer, 'change');
      await work();
      heard.push((await changed)[0]);
    };
    let first: Campaign | undefined;
    await change(async () => {
      first = election.campaign('first');
      await first.wait();
    });
    const second = election.campaign('second');
    const elected = next(second, 'elected');
    while ((await client.getAll().prefix('election/job/').count()) < 2) await new Promise(setImmediate);
    await change(() => first!.proclaim('first again'));
    heard.push(await election.leader(), await election.leader('buffer'), observer.leader('buffer'));
    await change(() => first!.resign());
    await elected;
    heard.push(observer.hasLeader);
    await change(() => second.resign());
    await observer.cancel();
    return heard;
  },
  'the same words again are no change': async ({ client }) => {
    const election = client.election('job', 10);
    const first = await election.campaign('host').wait();
    const second = election.campaign('host');
    while ((await client.getAll().prefix('election/job/').count()) < 2) await new Promise(setImmediate);
    const observer = await election.observe();
    const heard: unknown[] = [];
    observer.on('change', (value) => void heard.push(value));
    const changed = next(observer, 'change');
    await first.proclaim('host');
    const elected = next(second, 'elected');
    await first.resign();
    await elected;
    await second.proclaim('another');
    await changed;
    await observer.cancel();
    await second.resign();
    return heard;
  },
  'the key of a candidate': async ({ client }) => {
    const campaign = client.namespace('ns/').election('job').campaign('v');
    await campaign.wait();
    const key = await campaign.getCampaignKey();
    const isThere = await client.get(key).string();
    await campaign.resign();
    return [key.replace(/\d+$/, ''), isThere, await client.get(key).exists()];
  },
  'no proclamation after the end': async ({ client, etcd3 }) => {
    const campaign = client.election('job').campaign('v');
    await campaign.wait();
    await campaign.resign();
    return outcome(etcd3, () => campaign.proclaim('w'));
  },
  'both packages in one election': async ({ client }) => {
    const campaign = client.election('job').campaign('v');
    await campaign.wait();
    const keys = await client.getAll().keys();
    await campaign.resign();
    return keys.map((key) => key.replace(/\d+$/, 'ID'));
  },
};

/** A transaction in whose way others come, once. */
function meeting(isolation: Isolation, key: string): Scenario {
  return async ({ client, etcd3 }) => {
    let runs = 0;
    const end = await outcome(etcd3, () =>
      client.stm({ isolation, retries: 1 }).transact(async (tx) => {
        runs++;
        const first = await tx.get('b').string();
        if (runs === 1) await client.put(key).value('from outside');
        const again = [await tx.get('b').string(), await tx.get('c').string()];
        await tx.put('a').value('written');
        return [first, ...again];
      }),
    );
    return [end, runs, await client.getAll().strings()];
  };
}

const software: Record<string, Scenario> = {
  'its own writes': ({ client }) =>
    client.stm().transact(async (tx) => {
      await tx.put('x').value('1');
      await tx.delete().key('a');
      return [await tx.get('x').string(), await tx.get('a').string(), await tx.get('b').number()];
    }),
  'is one step': async ({ client }) => {
    const add = () =>
      client.stm({ retries: 100 }).transact(async (tx) => {
        const now = (await tx.get('b').number())!;
        await tx.put('b').value(now + 1);
      });
    await Promise.all([add(), add(), add(), add()]);
    return client.get('b').number();
  },
  'gives up': async ({ client, etcd3 }) => {
    let runs = 0;
    const end = await outcome(etcd3, () =>
      client.stm().transact(async (tx) => {
        await tx.get('a').string();
        await client.put('a').value(++runs);
        await tx.put('b').value('x');
      }),
    );
    return [end, runs];
  },
  'an error of its own': async ({ client, etcd3 }) => {
    const end = await outcome(etcd3, () =>
      client.stm().transact(async (tx) => {
        await tx.put('a').value('never');
        throw new Error('mine');
      }),
    );
    return [end, await client.get('a').string()];
  },
  'reads keys ahead': ({ client }) =>
    client.stm({ prefetch: ['a', 'none'] }).transact((tx) => tx.get('a').string()),
  'no reads of a revision': ({ client, etcd3 }) =>
    outcome(etcd3, () => client.stm().transact((tx) => tx.get('a').revision(1).string())),
  'no previous values': ({ client, etcd3 }) =>
    outcome(etcd3, () => client.stm().transact((tx) => tx.put('a').value('1').getPrevious())),
  'in a namespace': async ({ client }) => {
    const space = client.namespace('ns/');
    await space.stm().transact((tx) => tx.put('x').value('1').exec());
    return client.get('ns/x').string();
  },
};
for (const [level, name] of [
  'serializable snapshot',
  'serializable',
  'repeatable reads',
  'read committed',
].entries()) {
  software[`${name}: what was read is changed`] = meeting(level, 'b');
  // In a snapshot the original takes every write to a key that is newer than what was read for a conflict, for ever.
  if (level > 0) software[`${name}: what is written is changed`] = meeting(level, 'a');
  software[`${name}: something else is changed`] = meeting(level, 'd/é');
}

export const COORDINATION_SCENARIOS: Record<string, Record<string, Scenario>> = {
  watches,
  leases,
  locks,
  elections,
  'software transactions': software,
};
