/** The store that the reads, the proxy and the tools share. */
import { padded, scaled, valueAt, varied } from './data.ts';
import { oncePerServer } from './row.ts';

export interface KeySet {
  readonly prefix: string;
  readonly count: number;
  /** So many keys have a second version. That makes the orders by key, revision and value differ. */
  readonly rewritten: number;
  readonly perTransaction: number;
}

function keySet(prefix: string, count: number, perTransaction: number): KeySet {
  return { prefix, count, rewritten: Math.floor(count / 4), perTransaction };
}

export const FEW = keySet('/registry/few/', varied(100), 1);
export const MANY = keySet('/registry/pods/', scaled(100_000), 100);
export const SINGLE = { key: 'single', value: valueAt(1) };

export const keyIn = ({ prefix }: KeySet, i: number): string =>
  `${prefix}namespace-${i % 50}/pod-${padded(i)}`;

/** Resolves with the last revision at which no key was rewritten. */
export const fillStore = oncePerServer(async ({ client }) => {
  const inOrder = (set: KeySet) => ({ batch: set.perTransaction, clients: 1 });
  for (const set of [FEW, MANY])
    await client.fill(set.count, (i) => [keyIn(set, i), valueAt(i)], inOrder(set));
  const revision = await client.revision();
  for (const set of [FEW, MANY])
    await client.fill(set.rewritten, (i) => [keyIn(set, 4 * i), valueAt(i + 7)], inOrder(set));
  await client.put(SINGLE.key, SINGLE.value);
  return revision;
});
