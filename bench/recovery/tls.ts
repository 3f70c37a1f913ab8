/** Clients with certificates connect, make one call and stay idle. */

import { encodeUtf8 } from '../../src/base/stdx/index.ts';
import { call, type LoadConnection, RANGE } from '../../src/clients/bench/index.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import { MemberProcess, sleep, TestAuthority } from '../../tests/support/harness/index.ts';
import { memoryOf } from '../process-usage.ts';
import type { Situation } from './situation.ts';

const CLIENTS = 1500;
const STARTS_AT_ONCE = 20;
/** Quoin returns spare memory 20 to 25 s after a load, and its start is one. Earlier figures would count garbage. */
const SETTLE_MS = 27_000;

export const tls: Situation = {
  name: 'tls',
  bounds: [{ figure: 'kB per idle connection', isRatio: true, max: 1.5 }],
  async prepare({ program, path, rounds }, after) {
    const authority = await TestAuthority.make('tls');
    const { ca } = authority;
    const { cert, key } = await authority.issue({ hosts: ['127.0.0.1'] });
    const flags = [
      '--client-cert-auth',
      `--trusted-ca-file=${ca}`,
      `--cert-file=${cert}`,
      `--key-file=${key}`,
    ];
    const files = { caFile: ca, certFile: cert, keyFile: key, skipVerify: false };
    // Each round needs a member without freed memory to reuse. They all settle at the same time.
    const members: MemberProcess[] = [];
    for (let round = 0; round < rounds; round++) {
      const member = await MemberProcess.launch(program, {
        path,
        flags,
        tls: { clients: { ca, cert, key } },
      });
      after(() => member.isRunning && member.kill9());
      members.push(member);
    }
    const settled = sleep(SETTLE_MS);
    return async () => {
      await settled;
      const member = members.pop()!;
      const before = memoryOf([member.pid]).anonymousBytes;
      const connections: LoadConnection[] = [];
      const connectSome = async (): Promise<void> => {
        for (let i = 0; i < CLIENTS / STARTS_AT_ONCE; i++) {
          const connection = await connectForLoad({ host: '127.0.0.1', port: member.clientPort }, files);
          connections.push(connection);
          await call(connection, RANGE, { key: encodeUtf8('key'), serializable: true });
        }
      };
      await Promise.all(Array.from({ length: STARTS_AT_ONCE }, connectSome));
      await sleep(SETTLE_MS);
      const grown = memoryOf([member.pid]).anonymousBytes - before;
      for (const connection of connections) connection.close();
      await member.kill9();
      return { 'kB per idle connection': grown / 1000 / CLIENTS };
    };
  },
};
