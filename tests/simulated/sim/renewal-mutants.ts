/** One breach for each rule of forwarded renewals. */
import type { ClusterMutant } from './cluster-mutants.ts';

const ROWS: readonly (readonly [name: string, file: string, find: string, replace: string])[] = [
  [
    'a batch is confirmed without a quorum',
    'member/server/lease/lease-keeper',
    'this.#parts.readBarrier(',
    '(query.isForwarded ? (read) => read() : this.#parts.readBarrier)(',
  ],
  ['a client gets the result of another lease', 'member/peer/renewal-batches', 'ttls[at++]', 'ttls[0]'],
  [
    'a lease without a result counts as gone',
    'member/peer/etcd/renew-batch',
    'ids.map(() => NOT_RENEWED)',
    'ids.map(() => 0)',
  ],
  [
    'a batch waits for its slowest lease',
    'member/peer/etcd/renew-batch',
    'clock.setTimer(BATCH_REST_MS, finish)',
    'undefined',
  ],
  [
    'requests wait for the shared connections',
    'member/peer/etcd/lease-forwarding',
    'http: pool',
    'http: env.http',
  ],
];

export const RENEWAL_MUTANTS: readonly ClusterMutant[] = ROWS.map(([name, file, find, replace]) => ({
  name: `renewals: ${name}`,
  patches: [{ file, find, replace }],
  scenarios: 'renewals',
}));
