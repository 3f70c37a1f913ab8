/** Many TLS connections to a cluster with the settings of deploy/quoin.yml. */
import assert from 'node:assert/strict';
import { contextOf, visit } from './chains.ts';
import { repeat } from './kind.ts';
import { takeReading } from './reading.ts';
import { type Setup, Site } from './site.ts';

const LEFT_BYTES_MAX = 100;
const PARTS = 10;
/** The backup has work only while there are writes. */
const CONNECTIONS_PER_PUT = 200;

/** Unlike the tutorial's, the client port demands a certificate too. Otherwise clients would send no chain. */
const TUTORIAL: Setup = {
  size: 3,
  tls: ['clients', 'peers'],
  hasAuth: true,
  hasDefaultCaches: true,
  flags: (site) => [
    ...[
      '--memory-limit=1GiB',
      '--autopilot',
      '--auto-compaction-retention=24h',
      '--backup-verify-interval=24h',
    ],
    ...[`--backup-url=${site.bucket.url}`, `--backup-key-file=${site.file('backup.key', 'ab'.repeat(32))}`],
  ],
};

/** Resolves with whether the second half of the connections has left little enough, in all members together. */
export async function serveConnections(count: number, checkout: string): Promise<boolean> {
  const site = await Site.prepare(TUTORIAL, checkout);
  await site.start();
  const { members } = site.cluster;
  const ports = members.flatMap(({ clientPort, peerPort }) => [clientPort, peerPort]);
  const context = contextOf(site.chain);
  const event = async (n: number): Promise<void> => {
    if (n % CONNECTIONS_PER_PUT === 0) await site.client.put('key', 'v');
    assert.ok(await visit(ports[n % ports.length], context), 'a connection was refused');
  };
  const perPart = Math.ceil(count / PARTS);
  const totals = [0];
  for (let part = 1; part <= PARTS; part++) {
    await repeat(event, perPart, 4 * ports.length).catch((cause) => {
      throw new Error(site.cluster.describe(), { cause });
    });
    const readings = await Promise.all(members.map(takeReading));
    const [heap, buffers, malloc] = (['heap', 'buffers', 'malloc'] as const).map((measure) =>
      readings.reduce((sum, reading) => sum + reading[measure], 0),
    );
    totals.push(heap + buffers + malloc);
    console.log(`${part * perPart} connections: heap ${heap}, buffers ${buffers}, malloc ${malloc} bytes`);
  }
  await site.close();
  assert.ok(site.bucket.counts.PUT > 0, 'the backup has uploaded nothing');
  const left = (totals[PARTS] - totals[PARTS / 2]) / ((perPart * PARTS) / 2);
  console.log(
    `each connection of the second half left ${left.toFixed(1)} bytes; the limit is ${LEFT_BYTES_MAX}`,
  );
  return left < LEFT_BYTES_MAX;
}
