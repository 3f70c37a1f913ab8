/**
 * A client may stop reading a stream after any message. So each kind of message must have the fields that etcd 3.7 sends with it,
 * whatever the size of the chunks.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import { loadMethods } from '../../support/harness/clients/methods.ts';
import { findEtcdServers, MemberProcess, skipUnless, versionOf } from '../../support/harness/index.ts';
import { channelCredentials, TRANSPORTS } from '../../support/harness/tls.ts';

const reference = findEtcdServers().find((path) => /\b3\.7\./.test(versionOf(path, ['--version'])));
const KEYS = 200;
const ALL = { key: 'k/', rangeEnd: 'k0' };

/** The names of the fields that are set. */
function shapeOf(message: object): string {
  const isSet = (value: unknown): boolean => Boolean(value) && (value as unknown[]).length !== 0;
  return Object.entries(message)
    .filter(([, value]) => isSet(value))
    .map(([name, value]) => (name === 'header' ? `header(${shapeOf(value)})` : name))
    .join(' ');
}

/** The shapes of a stream's messages up to the one that `isLast` accepts, without repetitions. */
async function shapesOf<T extends object>(
  stream: AsyncIterable<T>,
  isLast = (_message: T) => false,
  view = (message: T): object => message,
): Promise<string[]> {
  const shapes: string[] = [];
  for await (const message of stream) {
    const shape = shapeOf(view(message));
    if (shape !== shapes.at(-1)) shapes.push(shape);
    if (isLast(message)) break;
  }
  return shapes;
}

const SCENARIOS: Record<string, (client: TestClient) => Promise<unknown>> = {
  async '/etcdserverpb.KV/RangeStream'({ kv }) {
    const limits = [0, 1, 2, 3, 4, 8, 10, 12, 30, KEYS - 1, KEYS, KEYS + 1].map((limit) => ({ limit }));
    const seen = [];
    for (const options of [
      ...limits,
      { countOnly: true },
      { keysOnly: true },
      { key: 'k/z' },
      { revision: 9 },
    ]) {
      const shapes = await shapesOf(
        kv.rangeStream({ ...ALL, ...options }),
        undefined,
        (chunk) => chunk.rangeResponse!,
      );
      seen.push([options, shapes.filter((shape) => shape !== 'kvs')]);
    }
    return seen;
  },
  '/etcdserverpb.Maintenance/Snapshot'({ maintenance }) {
    let expected: number | undefined;
    // Quoin's file has the schema of etcd 3.5, which has no version.
    return shapesOf(maintenance.snapshot(), undefined, ({ header, blob, remainingBytes }) => {
      const isHash = expected === 0 && blob.length === 32;
      if (expected) assert.equal(remainingBytes, expected - blob.length);
      expected = remainingBytes;
      return { header, blob, remainingBytes, isHash };
    });
  },
  async '/etcdserverpb.Watch/Watch'(client) {
    const stream = client.watch();
    const seen = [];
    stream.send({ createRequest: { ...ALL, startRevision: 2, watchId: 1 } });
    seen.push(shapeOf(await stream.must()));
    // The npm package etcd3 resumes after the header's revision, so no event up to it may be outstanding.
    let passed = 0;
    seen.push(
      await shapesOf(stream, ({ header, events }) => {
        assert.ok(events[0]!.kv!.modRevision > passed, `a header has announced revision ${passed} too early`);
        passed = header!.revision;
        return events.at(-1)!.kv!.modRevision === KEYS + 1;
      }),
    );
    for (const request of [
      { progressRequest: {} },
      { cancelRequest: { watchId: 1 } },
      { createRequest: { key: 'b', rangeEnd: 'a' } },
      { createRequest: { ...ALL, prevKv: true, fragment: true, watchId: 2 } },
    ]) {
      stream.send(request);
      seen.push(shapeOf(await stream.must()));
    }
    const { header } = await client.kv.deleteRange(ALL);
    seen.push(await shapesOf(stream, ({ fragment }) => !fragment));
    await client.kv.compact({ revision: header!.revision });
    stream.send({ createRequest: { ...ALL, startRevision: 2, watchId: 3 } });
    seen.push(await shapesOf(stream, ({ canceled }) => canceled));
    return seen;
  },
  async '/etcdserverpb.Lease/LeaseKeepAlive'({ lease }) {
    await lease.grant({ id: 1n, ttl: 600 });
    const stream = lease.keepAlive();
    for (const id of [1n, 99n, 1n, 0n]) stream.send({ id });
    stream.halfClose();
    return shapesOf(stream);
  },
  async '/v3electionpb.Election/Observe'({ election }) {
    const { leader } = await election.campaign({ name: 'e', value: 'first' });
    const stream = election.observe({ name: 'e' });
    const seen = [await stream.must()];
    await election.proclaim({ leader: leader!, value: 'second' });
    seen.push(await stream.must());
    await election.resign({ leader: leader! });
    await election.campaign({ name: 'e', value: 'third' });
    seen.push(await stream.must());
    return seen.map((message) => [shapeOf(message), shapeOf(message.kv!)]);
  },
  '/grpc.health.v1.Health/Watch': ({ health }) =>
    Promise.all(['', 'other'].map((service) => health.watch({ service }).must())),
};

test('every streaming RPC is compared', () => {
  const streaming = [...loadMethods({})].filter(([, method]) => method.responseStream).map(([path]) => path);
  assert.deepEqual(streaming.sort(), Object.keys(SCENARIOS).sort());
});

for (const [transport, options] of TRANSPORTS)
  describe(`the messages of streams, ${transport}`, {
    skip: skipUnless(reference !== undefined, 'QUOIN_ETCD names no folder with etcd 3.7'),
  }, () => {
    const members: MemberProcess[] = [];
    const clients: TestClient[] = [];

    before(async () => {
      members.push(await MemberProcess.launch('etcd', { ...options, path: reference! }));
      members.push(await MemberProcess.launch('quoin', options));
      clients.push(
        ...members.map((member) =>
          connect(`localhost:${member.clientPort}`, { credentials: channelCredentials(member.tls) }),
        ),
      );
      for (let i = 0; i < KEYS; i++)
        await Promise.all(
          clients.map(({ kv }) => kv.put({ key: `k/${1000 + i}`, value: 'v'.repeat(20_000) })),
        );
    });
    after(async () => {
      for (const client of clients) client.close();
      await Promise.all(members.map((member) => member.kill9()));
    });

    for (const [path, play] of Object.entries(SCENARIOS)) {
      test(path, async () => {
        const expected = await play(clients[0]!);
        assert.deepEqual(await play(clients[1]!), expected);
      });
    }
  });
