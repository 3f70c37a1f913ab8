/** Breaches of the rules for repeated writes and for relays (docs/decisions/0025-a-broken-link.md). */
import type { ClusterMutant } from './cluster-mutants.ts';
import { inIncident } from './failover-mutants.ts';

export const LINK_MUTANTS: readonly ClusterMutant[] = [
  {
    name: 'links: a repeated write is applied twice',
    patches: [{ file: 'member/server/failover/seen-batches', find: 'serial.number <=', replace: '-1 >' }],
    ...inIncident('a link of the leader works in one direction'),
  },
  {
    name: 'links: a lost write is not sent again',
    patches: [{ file: 'member/server/failover/failover', find: 'this.retries.noteLoss();', replace: ';' }],
    ...inIncident('a link of the leader drops all packets'),
  },
  {
    name: 'links: a write is sent again after its client has left',
    patches: [
      {
        file: 'member/server/failover/proposal-retries',
        find: '|| !proposals.isWanted(requestId, abandoned, now)',
        replace: '',
      },
    ],
    scenarios: 'detours',
  },
  {
    name: 'links: a relay passes requests on to another incarnation',
    patches: [
      {
        file: 'member/peer/etcd/detour/relay',
        find: 'const target = links.find(',
        replace: 'const target = [...this.#parts.links()].find(',
      },
    ],
    scenarios: 'detours',
  },
];
