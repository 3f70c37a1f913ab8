/** What clients and operators ask of one member. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { encode, eventually, httpGet, WAIT_TIMEOUT_MS } from '../../../support/harness/index.ts';
import { type Kind, repeat, type Workload } from '../kind.ts';
import type { Setup, Site } from '../site.ts';

const setup: Setup = { size: 1 };
const LARGE = 'v'.repeat(600_000);

function gets({ member }: Site, ...paths: string[]): Workload {
  return {
    event: async (n) => assert.equal((await httpGet(member.clientUrl + paths[n % paths.length])).status, 200),
  };
}

function jsonCalls({ member }: Site): Workload {
  const request = { method: 'POST', body: JSON.stringify({ key: btoa('compacted') }) };
  return {
    event: async () =>
      assert.match(await (await fetch(`${member.clientUrl}/v3/kv/range`, request)).text(), /"kvs"/),
  };
}

function connections(site: Site): Workload {
  return {
    event() {
      const client = site.connect(site.member.endpoint);
      return client.get('key').finally(() => client.close());
    },
  };
}

/** Creates and cancels watches on one stream. */
function watches(site: Site): Workload {
  const stream = site.client.rpc.watch();
  site.defer(() => stream.cancel());
  return {
    async event(n) {
      stream.send({
        createRequest: { key: Buffer.from(`${n}/`), rangeEnd: Buffer.from(n % 2 === 0 ? '' : `${n}0`) },
      });
      stream.send({ cancelRequest: { watchId: (await stream.next()).value!.watchId } });
      assert.ok((await stream.next()).value!.canceled);
    },
  };
}

/** Each stream receives an event, and ends without cancelling its watch. */
function watchStreams({ client }: Site): Workload {
  let revision: Promise<{ revision: number }> | undefined;
  return {
    async event() {
      await using stream = client.rpc.watch();
      revision ??= eventually(() => client.put('watched', 'v'));
      stream.send({
        createRequest: { key: Buffer.from('watched'), startRevision: (await revision).revision },
      });
      assert.ok((await stream.next()).value!.created);
      assert.equal((await stream.next()).value!.events.length, 1);
    },
  };
}

/** The client leaves in the middle of a large request, or of a large response. */
async function abortedCalls({ client, member }: Site): Promise<Workload> {
  await eventually(() => client.put('large', LARGE));
  const framed = (message: Uint8Array): Buffer => {
    const frame = Buffer.concat([Buffer.alloc(5), message]);
    frame.writeUInt32BE(message.length, 1);
    return frame;
  };
  const halfPut = framed(encode('PutRequest', { key: 'large', value: LARGE })).subarray(0, LARGE.length / 2);
  const range = framed(encode('RangeRequest', { key: 'large' }));
  return {
    async event(n) {
      const session = connect(member.clientUrl).on('error', () => {});
      const path = `/etcdserverpb.KV/${n % 2 === 0 ? 'Put' : 'Range'}`;
      const call = session.request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
        te: 'trailers',
      });
      call.on('error', () => {});
      if (n % 2 === 0) assert.ifError(await new Promise((resolve) => call.write(halfPut, resolve)));
      else await once(call.end(range), 'data', { signal: AbortSignal.timeout(WAIT_TIMEOUT_MS) });
      session.destroy();
    },
  };
}

function snapshots({ client }: Site): Workload {
  return {
    async event() {
      let bytes = 0;
      for await (const { blob } of client.rpc.snapshot()) bytes += blob.length;
      assert.ok(bytes > 0);
    },
  };
}

/** A member rewrites its file only if that frees a mebibyte. */
function defragmentations(site: Site): Workload {
  const { client } = site;
  return {
    async event() {
      await repeat(() => client.put('large', LARGE), 4);
      await site.compact();
      const { dbSize } = await client.rpc.maintenance.status();
      await client.rpc.maintenance.defragment();
      assert.ok((await client.rpc.maintenance.status()).dbSize < dbSize, 'the file has not shrunk');
    },
  };
}

function commits(site: Site): Workload {
  return { event: () => site.client.put('key', 'v'), settle: () => site.compact() };
}

/** After 25 and 50 days, the clock passes 2^31 and 2^32 ms. */
function days(site: Site): Workload {
  const { member, client } = site;
  return {
    settle: () => site.compact(),
    event() {
      process.kill(member.pid, 'SIGALRM');
      return client.put('key', 'v');
    },
  };
}

export const REQUEST_KINDS: readonly Kind[] = [
  { name: 'watches', setup, events: 1000, shortEvents: 300, prepare: watches },
  { name: 'watch-streams', setup, events: 500, shortEvents: 300, parallel: 16, prepare: watchStreams },
  { name: 'connections', setup, events: 300, parallel: 8, prepare: connections },
  {
    name: 'probes',
    setup,
    events: 300,
    parallel: 8,
    prepare: (site) => gets(site, '/health', '/livez', '/readyz'),
  },
  { name: 'scrapes', setup, events: 40, prepare: (site) => gets(site, '/metrics') },
  { name: 'json-calls', setup, events: 300, parallel: 8, prepare: jsonCalls },
  { name: 'snapshots', setup, events: 20, prepare: snapshots },
  { name: 'aborted-calls', setup, events: 40, parallel: 2, prepare: abortedCalls },
  // lmdb loses about 5 kB each time that it closes a file, and a defragmentation closes two: the draft and the old database.
  { name: 'defragmentations', setup, events: 5, leaves: { malloc: 10_000 }, prepare: defragmentations },
  {
    name: 'commits',
    setup: { size: 1, flags: () => ['--backend-batch-limit=1', '--backend-batch-interval=1ms'] },
    events: 200,
    shortEvents: 50,
    prepare: commits,
  },
  { name: 'days', setup: { size: 1, preloads: ['clock-jumps.ts'] }, events: 50, prepare: days },
];
