/** What each recipe must guarantee, whatever happens to one of its clients. */
import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import type { Client, HoldOptions, Lock } from '../../../../src/programs/exports/client.ts';
import { type Scenario, type Stage, TTL, tolerate } from './stage.ts';

type Held = Pick<Lock, 'isHeld' | 'fence' | 'release' | 'signal'>;
type Acquire = (
  client: Client,
  name: string,
  options: HoldOptions,
  isSubject: boolean,
) => Promise<Held | undefined>;

async function assertNoKeys({ other, name }: Stage): Promise<void> {
  const keys = await other.keys({ startsWith: name });
  assert.deepEqual(
    keys.filter((key) => key === name || key.startsWith(`${name}/`)),
    [],
  );
}

/** Others hold it first and want it again afterwards. The subject waits, holds it for a moment and releases it. */
function contest(acquire: Acquire, limit: number, lease: 'own' | 'borrowed'): Scenario {
  return async (stage) => {
    const { cluster, subject, other, name, signal } = stage;
    const all: Held[] = [];
    const check = () => assert.ok(all.filter((held) => held.isHeld).length <= limit, 'too many holders');
    const use = async (held: Held | undefined, clock = cluster.clock): Promise<void> => {
      if (held === undefined) return;
      if (limit === 1 && held.isHeld)
        assert.ok(
          all.every(({ fence }) => fence < held.fence),
          'fences grow',
        );
      all.push(held);
      check();
      await clock.sleep(300);
      await held.release().catch(tolerate);
    };
    const rival = () => acquire(other, name, { ttl: TTL }, false).catch(tolerate);
    const borrowed = lease === 'borrowed' ? await subject.lease({ ttl: 600 }) : undefined;
    const first = await Promise.all(Array.from({ length: limit }, rival));
    stage.always(check);
    stage.arm();
    const contend = async (): Promise<void> => {
      const held = await acquire(subject, name, { ttl: TTL, lease: borrowed, signal }, true).catch(tolerate);
      await use(held, cluster.clockOf(subject));
    };
    const again = first.map((held) => use(held).then(rival).then(use));
    await stage.settle(Promise.all([...again, contend()]));
    await assertNoKeys(stage);
    for (const held of all) assert.equal(getEventListeners(held.signal, 'abort').length, 0);
    if (borrowed === undefined) return;
    assert.ok(borrowed.isAlive);
    // The same lease can have it again.
    await (await acquire(subject, name, { lease: borrowed }, true))!.release();
    await assertNoKeys(stage);
    await borrowed.revoke();
  };
}

const HOLDS: Readonly<Record<string, readonly [Acquire, number]>> = {
  lock: [(client, name, options) => client.lock(name, options), 1],
  'lock that excludes etcd3': [
    (client, name, options) => client.lock(name, { ...options, excludeEtcd3: true }),
    1,
  ],
  election: [(client, name, options) => client.election(name).campaign('me', options), 1],
  semaphore: [(client, name, options) => client.semaphore(name, 2).acquire(options), 2],
  'reader among writers': [
    (client, name, options, isSubject) => client.readWriteLock(name)[isSubject ? 'read' : 'write'](options),
    1,
  ],
  'writer among readers': [
    (client, name, options, isSubject) => client.readWriteLock(name)[isSubject ? 'write' : 'read'](options),
    1,
  ],
  barrier: [
    async (client, name, options) => {
      await client.barrier(name).wait({ signal: options.signal });
      return client.barrier(name).hold(options);
    },
    1,
  ],
};

const queue: Scenario = async (stage) => {
  const { subject, other, name, signal } = stage;
  await other.queue(name).enqueue('theirs');
  const added = ['theirs'];
  const taken: string[] = [];
  stage.arm();
  const work = async (): Promise<void> => {
    const isAdded = await subject
      .queue(name)
      .enqueue('ours', { signal })
      .then(() => true, tolerate);
    if (isAdded) added.push('ours');
    const item = await subject.queue(name).dequeue({ signal }).catch(tolerate);
    if (item !== undefined) taken.push(item);
  };
  await stage.settle(work());
  while ((await other.queue(name).size()) > 0) taken.push(await other.queue(name).dequeue());
  assert.deepEqual(taken, added, 'each item comes once, in order');
};

const registration: Scenario = async (stage) => {
  const { subject, other, name, signal } = stage;
  const service = subject.service<number>(name);
  stage.arm();
  const registering = service.register({ address: 'a:1', metadata: 1 }, { ttl: TTL, signal }).catch(tolerate);
  await stage.settle(
    registering.then(async (made) => {
      await made?.update({ address: 'a:1', metadata: 2 }).catch(tolerate);
      await other.delete(`${name}/a:1`).catch(tolerate);
      await stage.cluster.clock.sleep(300);
    }),
  );
  const made = await registering;
  assert.deepEqual(
    await other.service(name).list(),
    made === undefined ? [] : [{ address: 'a:1', metadata: 2 }],
  );
  assert.notEqual(made?.isRegistered, false);
  await made?.close();
  await assertNoKeys(stage);
};

const deregistration: Scenario = async (stage) => {
  const made = await stage.subject.service(stage.name).register({ address: 'a:1' }, { ttl: 600 });
  stage.arm();
  const updating = made.update({ address: 'a:1', metadata: 2 }).catch(tolerate);
  await stage.settle(
    Promise.all([updating, stage.cluster.clock.sleep(6).then(() => made.close().catch(tolerate))]),
  );
  await assertNoKeys(stage);
};

const lease: Scenario = async (stage) => {
  const { subject, name, signal } = stage;
  stage.arm();
  const work = async (): Promise<void> => {
    await using granted = await subject.lease({ ttl: 600, signal });
    await subject.put(name, 'here', { lease: granted, signal });
  };
  await stage.settle(work().catch(tolerate));
  await assertNoKeys(stage);
};

const followedMap: Scenario = async (stage) => {
  const { cluster, subject, other, name, signal } = stage;
  const startsWith = `${name}/`;
  stage.arm();
  const following = subject.follow({ startsWith, signal }).catch(tolerate);
  const write = async (): Promise<void> => {
    for (const key of ['a', 'b', 'c']) {
      await other.put(startsWith + key, 'x').catch(tolerate);
      await cluster.clock.sleep(40);
    }
  };
  await stage.settle(Promise.all([following, write()]));
  const map = await following;
  if (map === undefined || signal.aborted) return assert.notEqual(map?.isStale, false);
  await cluster.until(() => !map.isStale, 10_000);
  assert.deepEqual(new Map(map), await other.list({ startsWith }).toMap());
  map.close();
};

export const SCENARIOS: ReadonlyMap<string, Scenario> = new Map([
  ...Object.entries(HOLDS).flatMap(([name, [acquire, limit]]): [string, Scenario][] => [
    [`${name}, with its own lease`, contest(acquire, limit, 'own')],
    [`${name}, with the caller's lease`, contest(acquire, limit, 'borrowed')],
  ]),
  ...Object.entries({ queue, registration, deregistration, lease, 'followed map': followedMap }),
]);
