/** 100 watches of a quiet key resume over a history of 300,000 changes, while other clients write and open watches. */

import { encodeUtf8 } from '../../src/base/stdx/index.ts';
import { call, type LoadConnection, PUT } from '../../src/clients/bench/index.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import { WatchCreateRequest, WatchRequest, WatchResponse } from '../../src/rpc/wire/index.ts';
import { MemberProcess, sleep } from '../../tests/support/harness/index.ts';
import { fill } from './fill.ts';
import type { Situation } from './situation.ts';
import { steadyCalls } from './steady-calls.ts';

const REVISIONS = 3000;
const CHANGES_PER_REVISION = 100;
const [QUIET, NEW, STEADY] = ['quiet', 'new', 'steady'].map(encodeUtf8) as [
  Uint8Array,
  Uint8Array,
  Uint8Array,
];

/** Resolves with the milliseconds until the watch has its first event. */
function firstEventMs(connection: LoadConnection, key: Uint8Array, startRevision: number): Promise<number> {
  const began = performance.now();
  const stream = connection.stream('/etcdserverpb.Watch/Watch');
  const request = WatchRequest.toBytes(
    WatchRequest.create({ createRequest: WatchCreateRequest.create({ key, startRevision }) }),
  );
  stream.send(request, 0, request.length);
  return new Promise((resolve, reject) => {
    stream.onStatus = (code, text) => reject(new Error(`a watch has ended with code ${code}: ${text}`));
    stream.onMessage = (bytes, start, end) => {
      if (WatchResponse.decode(bytes, start, end).events.length === 0) return;
      resolve(performance.now() - began);
      stream.cancel();
    };
  });
}

export const resumedWatches: Situation = {
  name: 'watches',
  bounds: [
    { figure: 'slowest resumed watch, ms', isRatio: true, max: 1.5 },
    { figure: 'slowest new watch, ms', isRatio: true, max: 1 },
    { figure: 'p99 of puts, ms', isRatio: true, max: 1 },
  ],
  async prepare({ program, path }, after) {
    const member = await MemberProcess.launch(program, { path });
    after(() => member.kill9());
    const connect = () => connectForLoad({ host: '127.0.0.1', port: member.clientPort });
    const [writer, old, other] = await Promise.all([connect(), connect(), connect()]);
    const value = new Uint8Array(100);
    await fill(writer, REVISIONS * CHANGES_PER_REVISION, CHANGES_PER_REVISION, (i) => ({
      key: encodeUtf8(`busy/${i % CHANGES_PER_REVISION}`),
      value,
    }));
    await call(writer, PUT, { key: QUIET });
    return async () => {
      const puts = steadyCalls(500, () => call(writer, PUT, { key: STEADY }));
      await sleep(200);
      const resumed = Array.from({ length: 100 }, async (_, i) => {
        await sleep(10 * i);
        return firstEventMs(old, QUIET, 2 + ((REVISIONS / 2 + i * 1847) % (REVISIONS - 10)));
      });
      let isOver = false;
      const all = Promise.all(resumed).finally(() => {
        isOver = true;
      });
      let newMs = 0;
      while (!isOver) {
        const { header } = await call(other, PUT, { key: NEW });
        await sleep(20);
        newMs = Math.max(newMs, await firstEventMs(other, NEW, header!.revision));
      }
      return {
        'slowest resumed watch, ms': Math.max(...(await all)),
        'slowest new watch, ms': newMs,
        'p99 of puts, ms': (await puts()).percentileMs(99),
      };
    };
  },
};
