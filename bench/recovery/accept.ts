/** A health probe comes behind 2,000 new connections, while 200 clients keep a member busy with small reads. */
import { connect, type Socket } from 'node:net';
import { encodeUtf8 } from '../../src/base/stdx/index.ts';
import { call, PUT, RANGE } from '../../src/clients/bench/index.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import { httpGet, MemberProcess, removeDir, sleep } from '../../tests/support/harness/index.ts';
import type { Figures } from '../paired-loads.ts';
import type { Situation } from './situation.ts';

const READERS = 200;
const NEWCOMERS = 2000;
const PROBE_MS_MAX = 20_000;
const RANGE_REQUEST = { key: encodeUtf8('k/'), rangeEnd: encodeUtf8('k0'), limit: 20 };

async function play({ clientPort: port, clientUrl }: MemberProcess): Promise<Figures> {
  const address = { host: '127.0.0.1', port };
  const readers = await Promise.all(Array.from({ length: READERS }, () => connectForLoad(address)));
  await Promise.all(readers.map((reader, i) => call(reader, PUT, { key: encodeUtf8(`k/${i}`) })));
  const reading = Promise.allSettled(
    [...readers, ...readers].map(async (reader) => {
      while (reader.usable) await call(reader, RANGE, RANGE_REQUEST);
    }),
  );
  await sleep(2000);
  const newcomers: Socket[] = [];
  const arrive = () =>
    new Promise((resolve) => newcomers.push(connect(address).on('connect', resolve).on('error', resolve)));
  const began = performance.now();
  await Promise.all(Array.from({ length: NEWCOMERS }, arrive));
  await httpGet(`${clientUrl}/health`, PROBE_MS_MAX).catch(() => {});
  const ms = performance.now() - began;
  for (const socket of newcomers) socket.destroy();
  for (const reader of readers) reader.close();
  await reading;
  return { 'until the probe has a response, ms': ms };
}

export const accept: Situation = {
  name: 'accept',
  bounds: [],
  prepare:
    async ({ program, path }) =>
    async () => {
      const member = await MemberProcess.launch(program, { path });
      return play(member).finally(() => member.kill9().then(() => removeDir(member.dataDir)));
    },
};
