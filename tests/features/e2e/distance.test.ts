/** Members in different regions: every exchange takes a round trip that loopback does not have. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  eventually,
  freePort,
  get,
  httpGet,
  MemberProcess,
  metricSum,
  parseMetrics,
  put,
  RawClient,
  skipWithoutServer,
  TcpRelay,
  withLatency,
} from '../../support/harness/index.ts';

const skip = skipWithoutServer('quoin');
const SIZE = 3;
/** A busy machine needs long to start three programs; without a fault the links stand two seconds later. */
const DEADLINE_MS = 120_000;

class FarCluster {
  readonly members: MemberProcess[] = [];
  readonly #proxies: TcpRelay[] = [];

  static async launch(roundTripMs: number, flags: readonly string[]): Promise<FarCluster> {
    const cluster = new FarCluster();
    const ports: number[] = [];
    for (let i = 0; i < SIZE; i++) {
      ports.push(await freePort());
      cluster.#proxies.push(await TcpRelay.open(ports[i]!, withLatency(roundTripMs)));
    }
    const urls = cluster.#proxies.map(({ port }) => `https://127.0.0.1:${port}`);
    const initialCluster = urls.map((url, i) => `m${i + 1}=${url}`).join();
    for (const [i, peerPort] of ports.entries()) {
      const member = await MemberProcess.prepare('quoin', {
        name: `m${i + 1}`,
        peerPort,
        initialCluster,
        tls: { peers: true },
        flags: ['--peer-auto-tls', `--initial-advertise-peer-urls=${urls[i]}`, ...flags],
        readyTimeoutMs: DEADLINE_MS,
      });
      cluster.members.push(member);
      member.spawn();
    }
    return cluster;
  }

  /** Links that stand, of each member to each other one. */
  async links(): Promise<number> {
    const counts = this.members.map(async (member) => {
      const { body } = await httpGet(`${member.clientUrl}/metrics`, 3000);
      return metricSum(parseMetrics(body), 'etcd_network_active_peers');
    });
    return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
  }

  async close(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill9()));
    for (const proxy of this.#proxies) proxy.close();
  }
}

test('three members 200 ms apart connect by TLS', { skip }, async () => {
  const cluster = await FarCluster.launch(200, []);
  try {
    await eventually(async () => assert.equal(await cluster.links(), SIZE * (SIZE - 1)));
  } finally {
    await cluster.close();
  }
});

test('members that are almost a second apart serve linearizable reads', { skip }, async () => {
  const cluster = await FarCluster.launch(700, ['--heartbeat-interval=700', '--election-timeout=7000']);
  const clients = cluster.members.map((member) => new RawClient(member.endpoint));
  try {
    for (const member of cluster.members) await member.waitReady();
    await put(clients[0]!, 'key', 'value');
    assert.deepEqual(await Promise.all(clients.map((client) => get(client, 'key'))), [
      'value',
      'value',
      'value',
    ]);
  } finally {
    for (const client of clients) client.close();
    await cluster.close();
  }
});
