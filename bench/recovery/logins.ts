/** 200 users log in at once and retry after their deadline. Then a larger crowd begins to log in and leaves. */
import { call } from '../../src/clients/bench/index.ts';
import { AUTH_METHODS } from '../../src/clients/client/index.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import { MemberProcess, removeDir, sleep } from '../../tests/support/harness/index.ts';
import type { Figures } from '../paired-loads.ts';
import type { Situation } from './situation.ts';
import { enableAuth, logIn, PASSWORD } from './users.ts';

const USERS = Array.from({ length: 200 }, (_, i) => `user-${i}`);
const ALL_IN_MS_MAX = 60_000;
/** A round ends early if nobody has got in for this long. */
const STANDSTILL_MS = 15_000;
const ABANDONED_LOGINS = 1000;

const connectTo = ({ clientPort }: MemberProcess) => connectForLoad({ host: '127.0.0.1', port: clientPort });

async function addUsers(member: MemberProcess): Promise<void> {
  const connection = await connectTo(member);
  const waiting = USERS.values();
  const add = async (): Promise<void> => {
    for (const name of waiting) await call(connection, AUTH_METHODS.userAdd, { name, password: PASSWORD });
  };
  await Promise.all([add(), add(), add(), add()]);
  await enableAuth(connection);
  connection.close();
}

async function play(member: MemberProcess): Promise<Figures> {
  const connection = await connectTo(member);
  const began = performance.now();
  let lastInAt = began;
  const getsIn = async (name: string): Promise<boolean> => {
    while (performance.now() < Math.min(began + ALL_IN_MS_MAX, lastInAt + STANDSTILL_MS)) {
      if ((await logIn(connection, name)) !== undefined) {
        lastInAt = performance.now();
        return true;
      }
      await sleep(100);
    }
    return false;
  };
  const leftOut = (await Promise.all(USERS.map(getsIn))).filter((isIn) => !isIn).length;
  const s = (performance.now() - began) / 1000;
  const crowd = await connectTo(member);
  for (let i = 0; i < ABANDONED_LOGINS; i++) void logIn(crowd, USERS[i % USERS.length]!);
  await sleep(1000);
  crowd.close();
  const askedAt = performance.now();
  await logIn(connection, 'root');
  connection.close();
  return { 'users left out': leftOut, s, 'login after an abandoned storm, ms': performance.now() - askedAt };
}

export const logins: Situation = {
  name: 'logins',
  bounds: [
    { figure: 'users left out', max: 0 },
    { figure: 's', max: ALL_IN_MS_MAX / 1000 },
    { figure: 'login after an abandoned storm, ms', max: 2000 },
  ],
  async prepare({ program, path }, after) {
    const member = await MemberProcess.launch(program, { path });
    after(() => member.kill9().then(() => removeDir(member.dataDir)));
    await addUsers(member);
    await member.stop();
    // etcd would go on hashing for those who have left, so it runs only during its round.
    return async () => {
      await member.start();
      return play(member).finally(() => member.kill9());
    };
  },
};
