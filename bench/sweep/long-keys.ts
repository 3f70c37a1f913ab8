/** Long keys, which differ either from their start or only at their end. */
import { equal } from 'node:assert/strict';
import { RANGE } from '../../src/clients/bench/index.ts';
import type { Client } from './client.ts';
import { newNumber, padded, scaled, scattered, under, valueAt, varied } from './data.ts';
import { ALONE, oncePerServer, READERS, type Row, row, type Traits, WRITERS } from './row.ts';

const SHAPES = {
  'long-keys': (i: number, length: number) => `${valueAt(i, length)}${i}`,
  'common-prefix': (i: number, length: number) => `${'folder/'.repeat(length / 7)}${padded(i)}`,
};

function rowsOf(shape: keyof typeof SHAPES, length: number, count: number): Row[] {
  const prefix = `/${shape}-${length}/`;
  const keyAt = (i: number): string => prefix + SHAPES[shape](i, length);
  // A transaction must stay below the limit of a request.
  const batch = Math.min(128, Math.floor(1e6 / length));
  const fill = oncePerServer(({ client }) =>
    client.fill(count, (i) => [keyAt(i), valueAt(i, 32)], { batch }),
  );
  const filled = (name: string, traits: Traits, step: (client: Client, i: number) => Promise<unknown>): Row =>
    row(`${shape}/${name}/${length}`, traits, async (server) => {
      await fill(server);
      return (i) => step(server.client, i);
    });
  return [
    filled('get', READERS, (client, i) => client.get(keyAt(scattered(i, count)))),
    filled(`list-of-${count}`, ALONE, (client) =>
      client.checked(RANGE, { ...under(prefix), keysOnly: true }, ({ kvs }) => equal(kvs.length, count)),
    ),
    filled('put-new', WRITERS, (client, i) => client.put(keyAt(count + newNumber()), valueAt(i, 32))),
  ];
}

export const longKeyRows = [
  ...rowsOf('long-keys', varied(1000), scaled(5000)),
  ...rowsOf('long-keys', varied(30_000), scaled(500)),
  ...rowsOf('common-prefix', varied(200), scaled(20_000)),
  ...rowsOf('common-prefix', varied(2000), scaled(10_000)),
];
