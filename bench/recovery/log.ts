/** Nobody reads a member's standard output, while failed logins fill it with warnings. Then the reader returns. */

import { encodeUtf8 } from '../../src/base/stdx/index.ts';
import { callUnary, PUT_PATH } from '../../src/clients/bench/index.ts';
import { LINES_DROPPED } from '../../src/host/node/json-log.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import { PutRequest } from '../../src/rpc/wire/index.ts';
import {
  eventually,
  MemberProcess,
  removeDir,
  sleep,
  UnreadOutput,
} from '../../tests/support/harness/index.ts';
import type { Figures } from '../paired-loads.ts';
import type { Situation } from './situation.ts';
import { enableAuth, LOGIN_DEADLINE_MS, logIn } from './users.ts';

const WARNINGS = 200;
/** Both programs sample a message that comes more than 100 times a second. */
const BETWEEN_WARNINGS_MS = 12;
/** It is logged, and is so long that the warnings overflow every buffer. */
const UNKNOWN_USER = 'x'.repeat(10_000);
const PUT_REQUEST = PutRequest.toBytes(PutRequest.create({ key: encodeUtf8('k') }));

async function play({ clientPort }: MemberProcess, output: UnreadOutput): Promise<Figures> {
  const connection = await connectForLoad({ host: '127.0.0.1', port: clientPort });
  await enableAuth(connection);
  const token = (await logIn(connection, 'root'))!;
  output.read();
  let [sent, longestMs] = [0, 0];
  // A call that reaches its deadline ends the round.
  while (sent < WARNINGS && longestMs < LOGIN_DEADLINE_MS / 2) {
    const began = performance.now();
    await logIn(connection, UNKNOWN_USER);
    sent++;
    await callUnary(connection, PUT_PATH, PUT_REQUEST, [['token', token]], LOGIN_DEADLINE_MS).catch(() => {});
    longestMs = Math.max(longestMs, performance.now() - began);
    await sleep(BETWEEN_WARNINGS_MS);
  }
  const unaccounted = (): number => {
    let rest = sent;
    for (const line of output.read())
      rest -= line['msg'] === LINES_DROPPED ? Number(line['count']) : Number(line['user'] === UNKNOWN_USER);
    return Math.max(0, rest);
  };
  await eventually(() => unaccounted() === 0, { timeoutMs: 5000, pollMs: 20 }).catch(() => {});
  connection.close();
  return {
    'warnings not reached': WARNINGS - sent,
    'longest warning and put, ms': longestMs,
    'lines lost in silence': unaccounted(),
  };
}

export const log: Situation = {
  name: 'log',
  bounds: [
    { figure: 'warnings not reached', max: 0 },
    { figure: 'lines lost in silence', max: 0 },
  ],
  prepare:
    async ({ program, path }) =>
    async () => {
      const output = new UnreadOutput();
      const member = await MemberProcess.launch(program, {
        path,
        launcher: output.launcher,
        flags: ['--log-outputs=stdout'],
      });
      return play(member, output).finally(async () => {
        await member.kill9();
        output.close();
        removeDir(member.dataDir);
      });
    },
};
