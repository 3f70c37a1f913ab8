/**
 * Uses of npm's etcd3, as functions of the package: each gives values that must be the same whichever package it is run
 * with. Keys are the scenario's own; values that differ from run to run (ids, revisions, times) are left out.
 */
import type * as Original from 'etcd3';

export type Package = typeof Original;

export interface Setting {
  readonly etcd3: Package;
  readonly client: Original.Etcd3;
  readonly hosts: string;
}

export type Scenario = (setting: Setting) => Promise<unknown>;

/** How a call ended: its value, or the error by class, message and whether it is worth another try. */
export async function outcome(etcd3: Package, work: () => unknown): Promise<unknown> {
  try {
    return await work();
  } catch (error) {
    const { message } = error as Error;
    return {
      error: (error as Error).constructor.name,
      message,
      isRecoverable: etcd3.isRecoverableError(error as Error),
    };
  }
}

/** The next time an event is emitted. */
export function next(emitter: NodeJS.EventEmitter, event: string): Promise<unknown[]> {
  return new Promise((resolve) => void emitter.once(event, (...values) => resolve(values)));
}

const fill = async (client: Original.Etcd3): Promise<void> => {
  await client.put('a').value('1');
  await client.put('b').value(2);
  await client.put('c').value(Buffer.from('{"x":[1]}'));
  await client.put('d/é').value('ü');
};

const reads: Record<string, Scenario> = {
  string: ({ client }) => client.get('a').string(),
  'a value awaited without a form': async ({ client }) => await client.get('a'),
  number: ({ client }) => client.get('b').number(),
  'number of text': ({ client }) => client.get('c').number(),
  json: ({ client }) => client.get('c').json(),
  buffer: ({ client }) => client.get('c').buffer(),
  'string in hex': ({ client }) => client.get('d/é').string('hex'),
  exists: ({ client }) => client.get('a').exists(),
  'does not exist': ({ client }) => client.get('none').exists(),
  'no string': ({ client }) => client.get('none').string(),
  'no number': ({ client }) => client.get('none').number(),
  'no json': ({ client }) => client.get('none').json(),
  'no buffer': ({ client }) => client.get('none').buffer(),
  'no json there': ({ client, etcd3 }) => outcome(etcd3, () => client.get('d/é').json()),
  'raw answer': ({ client }) => client.get('a').exec(),
  'raw answer of nothing': ({ client }) => client.get('none').exec(),
  serializable: ({ client }) => client.get('a').serializable(true).string(),
  'an old revision': async ({ client }) => {
    const { header } = await client.put('a').value('later');
    return client
      .get('a')
      .revision(Number(header.revision) - 1)
      .string();
  },
  'a future revision': ({ client, etcd3 }) => outcome(etcd3, () => client.get('a').revision(1e9).exec()),
  'all strings': ({ client }) => client.getAll().strings(),
  'all keys': ({ client }) => client.getAll().all().keys(),
  'keys in hex': ({ client }) => client.getAll().keys('hex'),
  'key buffers': ({ client }) => client.getAll().prefix('d').keyBuffers(),
  numbers: ({ client }) => client.getAll().numbers(),
  buffers: ({ client }) => client.getAll().prefix('a').buffers(),
  'json of all': ({ client }) => client.getAll().inRange({ start: 'a', end: 'd' }).json(),
  count: ({ client }) => client.getAll().count(),
  'count with a limit': ({ client }) => client.getAll().limit(1).count(),
  'no limit': ({ client }) => client.getAll().limit(Number.POSITIVE_INFINITY).keys(),
  limit: ({ client }) => client.getAll().limit(2).exec(),
  'sorted by value': ({ client }) => client.getAll().sort('Value', 'Descend').keys(),
  'sorted by what there is not': ({ client, etcd3 }) =>
    outcome(etcd3, () => client.getAll().sort('Size' as 'Key', 'Ascend')),
  'sorted in no order': ({ client, etcd3 }) =>
    outcome(etcd3, () => client.getAll().sort('Key', 'Random' as 'Ascend')),
  'sorted by creation': ({ client }) => client.getAll().sort('Create', 'Descend').keys(),
  'a range of one key': ({ client }) => client.getAll().inRange({ start: 'b', end: 'b\0' }).strings(),
  'an empty prefix': ({ client }) => client.getAll().prefix('').count(),
  'by revision of creation': async ({ client }) => {
    const { header } = await client.put('new').value('1');
    return client.getAll().minCreateRevision(header.revision).keys();
  },
  'by revision of change': async ({ client }) => {
    const { header } = await client.put('b').value('3');
    return [
      await client
        .getAll()
        .maxModRevision(Number(header.revision) - 1)
        .keys(),
      await client.getAll().minModRevision(header.revision).keys(),
    ];
  },
};

const writes: Record<string, Scenario> = {
  put: ({ client }) => client.put('new').value('1').exec(),
  'previous value': ({ client }) => client.put('a').value('2').getPrevious(),
  'no previous value': async ({ client }) => Object.keys(await client.put('new').value('2').getPrevious()),
  touch: async ({ client }) => {
    await client.put('a').touch();
    return client.get('a').exec();
  },
  'touch nothing': ({ client, etcd3 }) => outcome(etcd3, () => client.put('none').touch()),
  'an empty key': ({ client, etcd3 }) => outcome(etcd3, () => client.put('').value('1').exec()),
  'an empty value': async ({ client }) => {
    await client.put('empty');
    return client.get('empty').exec();
  },
  'no value': ({ client, etcd3 }) =>
    outcome(etcd3, async () => client.put('a').value(null as never)).then(
      (end) => (end as { error: string }).error,
    ),
  'an unknown lease': ({ client, etcd3 }) =>
    outcome(etcd3, () => client.put('a').value('1').lease(12345).exec()),
  'delete a key': ({ client }) => client.delete().key('a').exec(),
  'delete nothing': ({ client }) => client.delete().key('none').getPrevious(),
  'delete a prefix': ({ client }) => client.delete().prefix('d/').getPrevious(),
  'delete a range': async ({ client }) => {
    await client.delete().inRange({ start: 'a', end: 'c' });
    return client.getAll().keys();
  },
  'delete all': async ({ client }) => (await client.delete().all()).deleted,
  'delete without saying what': ({ client, etcd3 }) => outcome(etcd3, () => client.delete().exec()),
};

const transactions: Record<string, Scenario> = {
  'each operation': ({ client }) =>
    client
      .if('a', 'Value', '==', '1')
      .then(
        client.put('t').value('1'),
        client.get('t'),
        client.getAll().prefix('b'),
        client.delete().key('c'),
      )
      .commit(),
  'the other branch': ({ client }) =>
    client.if('a', 'Version', '>', 5).then(client.delete().all()).else(client.get('a')).commit(),
  'several comparisons': async ({ client }) => {
    const comparison = client
      .if('a', 'Version', '===', 1)
      .and('none', 'Create', '==', 0)
      .and('a', 'Lease', '==', 0);
    return (await comparison.and('b', 'Value', '!==', 'x').and('b', 'Mod', '>', '1').commit()).succeeded;
  },
  'an unknown comparison': async ({ client, etcd3 }) => [
    await outcome(etcd3, () => client.if('a', 'Value', '~' as '==', '1')),
    await outcome(etcd3, () => client.if('a', 'Size' as 'Value', '==', '1')),
  ],
  'raw operations': async ({ client }) => {
    const operation = { request_range: { key: Buffer.from('a') } };
    return (await client.if('a', 'Value', '<', '2').then(operation).commit()).responses;
  },
  'the same key twice': ({ client, etcd3 }) =>
    outcome(etcd3, () =>
      client
        .if('a', 'Version', '==', 1)
        .then(client.put('x').value('1'), client.put('x').value('2'))
        .commit(),
    ),
  'a transaction in a transaction': async ({ client }) => {
    const inner = { request_txn: { success: [{ request_range: { key: Buffer.from('a') } }] } };
    return (await client.if('a', 'Version', '==', 1).then(inner).commit()).responses;
  },
};

const namespaces: Record<string, Scenario> = {
  'keys inside and outside': async ({ client }) => {
    const space = client.namespace('ns/').namespace('deep/');
    await space.put('x').value('1');
    return [
      await space.getAll().strings(),
      await client.getAll().prefix('ns').keys(),
      await space.get('x').exists(),
    ];
  },
  'ranges inside': async ({ client }) => {
    const space = client.namespace('ns/');
    for (const key of ['a', 'b', 'c']) await space.put(key).value(key);
    await client.put('z').value('outside');
    return [
      await space.getAll().inRange({ start: 'b', end: '\0' }).keys(),
      await space.getAll().prefix('a').keys(),
      (await space.delete().all()).deleted,
      await client.get('z').string(),
    ];
  },
  'raw answers inside': async ({ client }) => {
    const space = client.namespace('ns/');
    await space.put('k').value('1');
    return [await space.getAll().exec(), await space.get('k').exec(), await space.getAll().keyBuffers()];
  },
  'transactions inside': async ({ client }) => {
    const space = client.namespace('ns/');
    await space
      .if('k', 'Create', '==', 0)
      .then(space.put('k').value('1'), client.put('k').value('2'))
      .commit();
    return client.getAll().prefix('').strings();
  },
};

export const KEY_SCENARIOS: Record<string, Record<string, Scenario>> = {
  reads,
  writes,
  transactions,
  namespaces,
};
export { fill };
