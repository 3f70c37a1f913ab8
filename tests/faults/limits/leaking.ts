/** Leaks one kind of thing until Quoin refuses. It must then still accept peers, restart, and be cleaned up. */

import { type Leaked, leak, leakConnections, leakLeases, leakWatchers } from '../../../bench/leaks.ts';
import { COMPACT, type LoadConnection, RANGE } from '../../../src/clients/bench/index.ts';
import { KV_METHODS, LEASE_METHODS, MAINTENANCE_METHODS } from '../../../src/clients/client/index.ts';
import { AlarmAction, Reason } from '../../../src/rpc/wire/index.ts';
import { httpGet } from '../../support/harness/index.ts';
import type { Result } from './comparison.ts';
import { ALL_KEYS, callPatiently, KeySet, SMALL_VALUE_BYTES, TXNS_IN_FLIGHT } from './key-set.ts';
import { LimitedCluster, type Setting, WrongResponse } from './limited-cluster.ts';

const ENDLESS = Number.POSITIVE_INFINITY;
/** Long keys fill the memory with the fewest requests. */
const KEYS = new KeySet(4000, SMALL_VALUE_BYTES);
const WATCHERS_PER_STREAM = 1000;
/** A connection has a limit of its own, which is higher. */
const STREAMS_PER_CONNECTION = 50_000;
/** Revoking this share of the leases is enough to write again. */
const REVOKED_SHARE = 0.1;
const REVOCATIONS_IN_FLIGHT = 1000;

interface Leak {
  readonly name: string;
  /** How many items one step of `run` adds. Default: 1. */
  readonly step?: number;
  readonly isSecure?: boolean;
  /** What the client or the member's log must say. */
  readonly refusal: string;
  run(cluster: LimitedCluster, connection: LoadConnection): Promise<Leaked>;
  /** Removes what has outlived the restart. */
  remove?(connection: LoadConnection, count: number, cluster: LimitedCluster): Promise<void>;
}

export const LEAKS: readonly Leak[] = [
  {
    name: 'leak-keys',
    step: KEYS.putsPerTxn,
    refusal: Reason.NO_SPACE.message,
    run: (_, connection) =>
      leak(ENDLESS, TXNS_IN_FLIGHT, (n) =>
        KEYS.put(
          connection,
          Array.from({ length: KEYS.putsPerTxn }, (_, i) => n * KEYS.putsPerTxn + i),
        ),
      ),
    async remove(connection, count, cluster) {
      const kept = await callPatiently(connection, RANGE, { ...ALL_KEYS, countOnly: true });
      if (kept.count < count) throw new WrongResponse(`${kept.count} keys are left of ${count}`);
      // So large a delete can outlast the request timeout, and is applied nevertheless.
      const { header } = await cluster.retry(() =>
        callPatiently(connection, KV_METHODS.deleteRange, ALL_KEYS),
      );
      // The compaction waits until the backend has written the tombstones.
      await cluster.retry(() =>
        callPatiently(connection, COMPACT, { revision: header!.revision }).catch((error: Error) => {
          if (error.message !== Reason.COMPACTED.message) throw error;
        }),
      );
    },
  },
  {
    name: 'leak-leases',
    refusal: Reason.NO_SPACE.message,
    run: (_, connection) => leakLeases(connection, ENDLESS),
    async remove(connection, count) {
      const revoke = (n: number) => callPatiently(connection, LEASE_METHODS.revoke, { id: BigInt(n + 1) });
      const { refusal } = await leak(count * REVOKED_SHARE, REVOCATIONS_IN_FLIGHT, revoke);
      if (refusal !== undefined) throw new Error(`a lease was not revoked: ${refusal}`);
    },
  },
  {
    name: 'leak-watchers',
    step: WATCHERS_PER_STREAM,
    refusal: Reason.TOO_MANY_REQUESTS.message,
    run: (_, connection) => leakWatchers(connection, ENDLESS, WATCHERS_PER_STREAM),
  },
  {
    name: 'leak-streams',
    refusal: Reason.TOO_MANY_REQUESTS.message,
    async run(cluster) {
      for (let count = 0; ; count += STREAMS_PER_CONNECTION) {
        const leaked = await leakWatchers(
          await cluster.connect(cluster.processes.members[0]!),
          STREAMS_PER_CONNECTION,
          1,
        );
        if (leaked.refusal !== undefined) return { ...leaked, count: count + leaked.count };
      }
    },
  },
  {
    name: 'leak-tls-connections',
    isSecure: true,
    // A low limit of open files may come first.
    refusal: 'too many open connections for the',
    run: (cluster) => leakConnections(() => cluster.connect(cluster.processes.members[0]!), ENDLESS),
  },
];

async function play(cluster: LimitedCluster, kind: Leak, notes: string[]): Promise<void> {
  let began = performance.now();
  const note = (text: string): void => {
    notes.push(`${text} (${Math.round((performance.now() - began) / 1000)} s)`);
    began = performance.now();
  };
  const member = cluster.processes.members[0]!;
  const first = await cluster.connect(member);
  const leaked = await kind.run(cluster, first);
  const count = leaked.count * (kind.step ?? 1);
  note(`${count} accepted`);
  const logged = new RegExp(`${kind.refusal}[^"]*`);
  const refusal = leaked.refusal === kind.refusal ? kind.refusal : logged.exec(member.log)?.[0];
  if (refusal === undefined) throw new Error(`the leak has ended with "${leaked.refusal}"`);
  notes.push(`then "${refusal}"`);
  const { status } = await httpGet(`${member.peerUrl}/members`);
  if (status !== 200) throw new Error(`a peer has got status ${status}`);
  // Without an alarm, the clients that are connected must not notice.
  if (kind.remove === undefined) await KEYS.load(first, 0, 1);
  await cluster.restart();
  note('restarted');
  const connection = await cluster.connect(member);
  await kind.remove?.(connection, count, cluster);
  await cluster.retry(async () => {
    const { alarm } = MAINTENANCE_METHODS;
    for (const raised of (await callPatiently(connection, alarm, { action: AlarmAction.GET })).alarms)
      await callPatiently(connection, alarm, { ...raised, action: AlarmAction.DEACTIVATE });
    await KEYS.load(connection, 0, 1);
  });
  note('writes again');
}

export async function* leakEach(setting: Setting, kinds: RegExp): AsyncGenerator<Result> {
  for (const kind of LEAKS.filter(({ name }) => kinds.test(name))) {
    yield await LimitedCluster.with({ ...setting, isSecure: kind.isSecure === true }, async (cluster) => {
      const notes: string[] = [];
      const quoin = await cluster.observe(() => play(cluster, kind, notes));
      return {
        kind: kind.name,
        details: notes.join(', '),
        quoin,
        etcd: [],
        hasFailed: quoin.problem !== undefined,
      };
    });
  }
}
