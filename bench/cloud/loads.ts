/** The loads of `--cloud`, by name. */
import type { Figures } from '../paired-loads.ts';
import type { Layout } from './cluster.ts';
import * as events from './events.ts';
import { holdLeases } from './leases.ts';

export interface Load extends Layout {
  readonly name: string;
  readonly group: 'plain' | 'events' | 'light';
  readonly warmUpSeconds: number;
  /** The least time that is measured. A longer event extends it. */
  readonly seconds: number;
  /** The clients of a closed loop. Without them the open loop runs. */
  readonly clients?: number;
  /** The share of the open loop's requests that is sent. Default: all. */
  readonly share?: number;
  /** Whether requests may fail with any program, because their member ends while they are under way. */
  readonly losesRequests?: boolean;
  /** Runs before the load begins. */
  prepare?(scene: events.Scene): Promise<unknown>;
  /** Runs when the warm-up ends. */
  play?(scene: events.Scene): Promise<Figures>;
}

const THREE = ['contender', 'contender', 'contender'] as const;
const PLAIN = { group: 'plain', members: THREE, warmUpSeconds: 5, seconds: 10 } as const;
/** There are many events, so they are shorter. */
const EVENT = { group: 'events', members: THREE, warmUpSeconds: 3, seconds: 6 } as const;

export const LOADS: readonly Load[] = [
  { ...PLAIN, name: 'open-loop' },
  { ...PLAIN, name: '60-clients', clients: 60 },
  { ...PLAIN, name: '600-clients', clients: 600 },
  { ...PLAIN, name: 'light', group: 'light', share: 0.1, warmUpSeconds: 3, seconds: 6 },
  { ...EVENT, name: 'compaction', prepare: events.fillStore, play: events.compact },
  {
    ...EVENT,
    name: 'defragmentation',
    prepare: (scene) => events.fillStore(scene).then(() => events.compact(scene)),
    play: events.defragment,
  },
  {
    ...EVENT,
    name: 'join',
    hasJoiner: true,
    flags: [`--snapshot-count=${events.SNAPSHOT_COUNT}`],
    prepare: events.fillLog,
    play: events.join,
  },
  { ...EVENT, name: 'backup', prepare: events.fillStore, play: events.backUp },
  { ...EVENT, name: 'killed-leader', losesRequests: true, play: events.killLeader },
  { ...EVENT, name: 'rolling-restart', play: events.restartAll },
  { ...EVENT, name: 'leases', play: holdLeases },
  { ...EVENT, name: 'locks', play: events.contendForLock },
  { ...EVENT, name: 'transactions', play: events.transact },
  { ...EVENT, name: 'five-members', members: [...THREE, 'contender', 'contender'] },
  { ...EVENT, name: 'etcd-leader', members: ['etcd', 'contender', 'contender'] },
  { ...EVENT, name: 'etcd-followers', members: ['contender', 'etcd', 'etcd'] },
];

/** `name` is that of a load or of a group. */
export function loadsOf(name: string): Load[] {
  const loads = LOADS.filter((load) => load.name === name || load.group === name);
  if (loads.length > 0) return loads;
  throw new Error(`--loads ${name}: want plain, events, ${LOADS.map((load) => load.name).join(', ')}`);
}
