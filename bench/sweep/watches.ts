/** Watches that come and go, that stand beside writes, and that read the history. */
import { equal, ok } from 'node:assert/strict';
import { type Draft, KV_METHODS, WATCH } from '../../src/clients/client/index.ts';
import {
  FilterType,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from '../../src/rpc/wire/index.ts';
import type { Client, Stream } from './client.ts';
import { bytes, listOf, padded, scaled, scattered, sizes, under, valueAt, varied } from './data.ts';
import { ALONE, oncePerServer, READERS, type Row, row, type Traits, WRITER } from './row.ts';

type Watch = Draft<WatchCreateRequest>;
type WatchStream = Stream<WatchRequest, WatchResponse>;

const VERSIONS = 10;

/** Opens a stream with these watches, whose IDs count from 1. */
async function create(client: Client, watches: readonly Watch[]): Promise<WatchStream> {
  const stream = client.stream(WATCH);
  for (const [i, watch] of watches.entries()) stream.send({ createRequest: { ...watch, watchId: i + 1 } });
  await stream.read(watches.length, ({ created, canceled }) => {
    ok(created && !canceled, 'a watch was not created');
    return 1;
  });
  return stream;
}

function eventsIn({ canceled, cancelReason, events }: WatchResponse): number {
  ok(!canceled, `a watch was canceled: ${cancelReason}`);
  return events.length;
}

export async function replay(client: Client, watches: readonly Watch[], events: number): Promise<void> {
  const stream = client.stream(WATCH);
  for (const createRequest of watches) stream.send({ createRequest });
  let last: WatchResponse | undefined;
  await stream.read(events, (response) => eventsIn((last = response)));
  stream.close();
  equal(last!.events.at(-1)!.prevKv !== undefined, watches[0].prevKv === true);
}

function crowdRows(count: number): Row[] {
  const prefixes = listOf(count, (i) => under(`/w/${padded(i)}/`));
  const passing = (name: string, watches: readonly Watch[]): Row =>
    row(`watch/create-and-cancel-${name}/${count}`, ALONE, ({ client }) => async () => {
      const stream = await create(client, watches);
      for (let watchId = 1; watchId <= count; watchId++) stream.send({ cancelRequest: { watchId } });
      await stream.read(count, ({ canceled }) => {
        ok(canceled);
        return 1;
      });
      stream.close();
    });
  type Step = (client: Client, stream: WatchStream, i: number) => Promise<void>;
  const standing = (name: string, traits: Traits, step: Step): Row =>
    row(`watch/${name}/${count}`, traits, async ({ client }) => {
      const stream = await create(client, prefixes);
      return { step: (i) => step(client, stream, i), end: stream.close };
    });
  return [
    passing(
      'keys',
      prefixes.map(({ key }) => ({ key })),
    ),
    passing('prefixes', prefixes),
    standing('progress-request', ALONE, (_, stream) => {
      stream.send({ progressRequest: {} });
      return stream.read(1, ({ header, events }) => {
        ok(header!.revision > 0 && events.length === 0, 'that is no progress notification');
        return 1;
      });
    }),
    standing('put-beside-prefixes', WRITER, async (client, stream, i) => {
      await client.put(`/w/${padded(scattered(i, count))}/x`);
      await stream.read(1, eventsIn);
    }),
    standing('create-one-and-put-beside-prefixes', WRITER, async (client, _, i) => {
      const stream = await create(client, [under(`/x/${i}/`)]);
      await client.put(`/x/${i}/x`);
      await stream.read(1, eventsIn);
      stream.close();
    }),
  ];
}

/** The history has ten versions of each key, and then the deletion of every tenth. */
function historyRows(keys: number): Row[] {
  const prefix = `/history-${keys}/`;
  const keyAt = (i: number): string => `${prefix}${i % 10}/${padded(i)}`;
  const [puts, deletions] = [VERSIONS * keys, Math.ceil(keys / 10)];
  const write = oncePerServer(async ({ client }) => {
    const startRevision = (await client.revision()) + 1;
    for (let version = 0; version < VERSIONS; version++)
      await client.fill(keys, (i) => [keyAt(i), valueAt(i + version)], { batch: 10, clients: 16 });
    await client.call(KV_METHODS.deleteRange, under(`${prefix}0/`));
    return startRevision;
  });
  const history = (name: string, events: number, ...watches: Watch[]): Row =>
    row(`watch/history-${name}/${puts}`, ALONE, async (server) => {
      const startRevision = await write(server);
      const requests = watches.map((watch) => ({ ...watch, startRevision }));
      return () => replay(server.client, requests, events);
    });
  // As when clients reconnect at the same time.
  const resumed = listOf(Math.min(keys, varied(200)), (i) => ({
    key: bytes(keyAt(i)),
    filters: [FilterType.NODELETE],
  }));
  return [
    history('plain', puts + deletions, under(prefix)),
    history('prev-kv', puts + deletions, { ...under(prefix), prevKv: true }),
    history('deletes-only', deletions, { ...under(prefix), filters: [FilterType.NOPUT] }),
    history('of-one-key', VERSIONS, { key: bytes(keyAt(1)) }),
    ...(keys === scaled(10_000)
      ? [history(`of-${resumed.length}-keys`, VERSIONS * resumed.length, ...resumed)]
      : []),
  ];
}

export const watchRows = [
  row(
    'watch/new-stream/1',
    READERS,
    ({ client }) =>
      async (i) =>
        (await create(client, [{ key: bytes(`/w/${i}`) }])).close(),
  ),
  ...sizes(100, 10_000).flatMap(crowdRows),
  ...sizes(10, 10_000).flatMap(historyRows),
];
