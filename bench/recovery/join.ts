/** A learner joins a member that serves 20 puts per second, and gets a snapshot. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { encodeUtf8 } from '../../src/base/stdx/index.js';
import { call, PUT, RANGE } from '../../src/clients/bench/index.js';
import { CLUSTER_METHODS } from '../../src/clients/client/index.js';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.js';
import { eventually, freePort, MemberProcess, removeDir, sleep } from '../../tests/support/harness/index.js';
import { cpuSeconds } from '../process-usage.js';
import { fill } from './fill.js';
import type { Situation } from './situation.js';
import { steadyCalls } from './steady-calls.js';

const VALUE_BYTES = 3900;
/** Both programs keep the last 5,000 entries, so there must be more for a snapshot to be needed. */
const PUTS_PER_TRANSACTION = 16;
const FLAGS = ['--snapshot-count=500', '--quota-backend-bytes=16000000000'];
const JOIN_MS_MAX = 600_000;
const LAST = encodeUtf8('last');

const connectTo = ({ clientPort }: MemberProcess) => connectForLoad({ host: '127.0.0.1', port: clientPort });

function writtenBytes(pid: number): number {
  return Number(/^write_bytes: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))![1]);
}

async function hasLastKey(member: MemberProcess): Promise<boolean> {
  const connection = await connectTo(member);
  const { kvs } = await call(connection, RANGE, { key: LAST, serializable: true }).finally(() =>
    connection.close(),
  );
  return kvs.length > 0;
}

export function join(megabytes: number): Situation {
  return {
    name: 'join',
    bounds: [
      { figure: 's', isRatio: true, max: 3 },
      { figure: 'p99 of puts, ms', isRatio: true, max: 1 },
      // Both members convert the database, which etcd does not. Release 0.7 took 1.5 to 2.3 times etcd's CPU time.
      { figure: 'CPU s of both', isRatio: true, max: 2.8 },
      { figure: "receiver's writes, MB", isRatio: true, max: 1.3 },
    ],
    async prepare({ program, path }, after) {
      const leader = await MemberProcess.launch(program, { path, flags: FLAGS });
      after(() => leader.kill9());
      const connection = await connectTo(leader);
      const value = randomBytes(VALUE_BYTES);
      await fill(connection, megabytes * 250, PUTS_PER_TRANSACTION, (i) => ({
        key: encodeUtf8(`key/${i}`),
        value,
      }));
      await call(connection, PUT, { key: LAST });
      const put = { key: encodeUtf8('steady'), value: value.subarray(0, 256) };
      return async () => {
        const peerPort = await freePort();
        const peerUrl = `http://127.0.0.1:${peerPort}`;
        const initialCluster = `${leader.initialCluster},m2=${peerUrl}`;
        const flags = [...FLAGS, '--initial-cluster-state=existing'];
        const joiner = await MemberProcess.prepare(program, {
          path,
          name: 'm2',
          peerPort,
          initialCluster,
          flags,
        });
        const added = await call(connection, CLUSTER_METHODS.memberAdd, {
          peerUrls: [peerUrl],
          isLearner: true,
        });
        const usual = steadyCalls(20, () => call(connection, PUT, put));
        await sleep(2000);
        await usual();
        const puts = steadyCalls(20, () => call(connection, PUT, put));
        const [began, leaderCpu] = [performance.now(), cpuSeconds([leader.pid])];
        joiner.spawn();
        await eventually(() => hasLastKey(joiner), JOIN_MS_MAX);
        const [sender, receiver] = [cpuSeconds([leader.pid]) - leaderCpu, cpuSeconds([joiner.pid])];
        const figures = {
          s: (performance.now() - began) / 1000,
          "sender's CPU s": sender,
          "receiver's CPU s": receiver,
          'CPU s of both': sender + receiver,
          "receiver's writes, MB": writtenBytes(joiner.pid) / 1e6,
          'p99 of puts, ms': (await puts()).percentileMs(99),
        };
        await joiner.kill9();
        await call(connection, CLUSTER_METHODS.memberRemove, { id: added.member!.id });
        removeDir(joiner.dataDir);
        return figures;
      };
    },
  };
}
