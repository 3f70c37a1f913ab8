/** The gRPC proxy. The CPU time is its own, without the member's. */
import { equal } from 'node:assert/strict';
import { RANGE } from '../../src/clients/bench/index.ts';
import type { Client } from './client.ts';
import { scaled, under } from './data.ts';
import { ALONE, oncePerServer, READERS, type Row, row, type Traits } from './row.ts';
import { Server } from './server.ts';
import { FEW, type KeySet, keyIn, MANY } from './store.ts';
import { replay } from './watches.ts';

const proxyOf = oncePerServer(async (member) => {
  const proxy = await Server.prepare(member.program);
  const { endpoint } = proxy.process;
  proxy.process.flags = () => [
    'grpc-proxy',
    'start',
    `--endpoints=${member.process.endpoint}`,
    `--listen-addr=${endpoint}`,
    `--advertise-client-url=${endpoint}`,
  ];
  await proxy.start();
  return proxy;
});

function proxied(name: string, traits: Traits, step: (client: Client, i: number) => Promise<unknown>): Row {
  return row(`proxy/${name}`, traits, async (member) => {
    const proxy = await proxyOf(member);
    return { step: (i) => step(proxy.client, i), cpuMs: () => proxy.cpuMs() };
  });
}

function range({ prefix }: KeySet, limit: number): Row {
  return proxied(`range/${limit}`, ALONE, (client) =>
    client.checked(RANGE, { ...under(prefix), limit }, ({ kvs }) => equal(kvs.length, limit)),
  );
}

export const proxyRows = [
  proxied('get/1', READERS, (client, i) => client.get(keyIn(FEW, i % FEW.count))),
  range(FEW, FEW.count),
  // This stays below the 4 MiB to which etcd's proxy limits a response.
  range(MANY, Math.min(scaled(8000), 10_000, MANY.count)),
  proxied(`watch-history/${MANY.count}`, ALONE, (client) =>
    replay(client, [{ ...under(MANY.prefix), startRevision: 1 }], MANY.count + MANY.rewritten),
  ),
];
