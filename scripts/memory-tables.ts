/** Fills the manual's tables of memory limits from the plan, for `npm run reference`. Their headings name the sizes. */
import { heapWantedFor, type MemoryPlan, memoryPlan } from '../src/base/memory/index.ts';
import { systemClock } from '../src/host/node/clock.ts';
import { PLAIN_BYTES, SECURE_BYTES } from '../src/host/node/net/open-connections.ts';
import { Traffic } from '../src/member/api/index.ts';
import { snapshotStreamsFor } from '../src/member/api/v3/maintenance/snapshot.ts';
import { LEASE_BYTES } from '../src/member/server/maintenance/memory-budget.ts';

export const PAGES = ['docs/reference/memory.md', 'docs/design/memory.md'];

const MIB = 2 ** 20;
const GIB = 2 ** 30;
/** An estimate for a key of 35 bytes, with the memory to delete it. */
const KEY_BYTES = 178;

const size = (bytes: number): string =>
  bytes >= GIB ? `${Number((bytes / GIB).toFixed(1))} GiB` : `${Math.round(bytes / MIB)} MiB`;
const exact = (count: number): string => Math.floor(count).toLocaleString('en-US');
const about = (count: number): string =>
  count >= 1e6 ? `${Number((count / 1e6).toPrecision(2))} million` : exact(Number(count.toPrecision(2)));

interface Column {
  /** The plans of an empty member, of a full one, and of one that has kept the heap that Node.js chooses. */
  readonly plan: MemoryPlan;
  readonly full: MemoryPlan;
  readonly unsized: MemoryPlan;
  readonly traffic: Traffic;
}

const leasesOf = ({ dataBytes, leaseBytes }: MemoryPlan): string =>
  about(Math.min(dataBytes, leaseBytes) / LEASE_BYTES);

/** By the first words of each row. */
const ROWS: Readonly<Record<string, (column: Column) => string>> = {
  'The data limit': ({ plan }) => size(plan.dataBytes),
  'Keys of 35 bytes': ({ plan }) => about(plan.dataBytes / KEY_BYTES),
  'Leases without keys': ({ plan }) => leasesOf(plan),
  'Leases that fit with the default heap': ({ unsized }) => leasesOf(unsized),
  'Memory that only watchers': ({ plan }) => size(plan.burstBytes),
  'Idle connections without TLS': ({ plan }) => about(plan.burstBytes / PLAIN_BYTES),
  'Idle connections with TLS': ({ plan }) => about(plan.burstBytes / SECURE_BYTES),
  'The heap that the member asks for': ({ plan }) => size(plan.heapBytes),
  'All responses in memory, when': ({ full }) => size(full.responseBytes),
  'All responses in memory': ({ plan }) => size(plan.responseBytes),
  'All responses in files': ({ plan }) => size(plan.responseFileBytes),
  'One response in a file': ({ traffic }) => size(traffic.fileBytesMax),
  'A range or one revision in memory': ({ traffic }) => size(traffic.rangeBytesMax),
  'A transaction or a delete in memory': ({ traffic }) => size(traffic.txnBytesMax),
  'Values that a transaction keeps': ({ traffic }) => size(traffic.txnBytesMax / 2),
  'Compares and operations': ({ traffic }) => exact(traffic.txnItemsMax),
  'Large requests that are being received': ({ plan }) => size(plan.intakeBytes),
  'Large requests that borrow': ({ plan }) => size(plan.loanBytes),
  'Parts of requests that were sent': ({ plan }) => size(plan.waitingBytes),
  'Snapshots that are being downloaded': ({ plan }) =>
    exact(Math.ceil(snapshotStreamsFor(plan.responseBytes))),
  'A defragmentation': ({ plan }) => size(plan.defragmentationBytes),
  'Writes that other members have forwarded': ({ plan }) => size(plan.forwardedBytes),
  'Writes that a follower holds': ({ plan }) => size(plan.stallBytes),
  'The log that a leader keeps': ({ plan }) => size(plan.followerLogBytes),
};

function columnOf(heading: string): Column | undefined {
  const [, number, unit] = /^(\d+) ([MG])iB$/.exec(heading) ?? [];
  if (number === undefined) return undefined;
  const bytes = Number(number) * (unit === 'M' ? MIB : GIB);
  const memory = { bytes, heapBytes: heapWantedFor(bytes), source: 'cgroup' } as const;
  const plan = memoryPlan(memory);
  const disk = { open: () => undefined, freeBytes: () => 0 };
  return {
    plan,
    full: memoryPlan(memory, { heldBytes: plan.dataBytes, heapBytes: 0, logBytes: 0 }),
    // Node.js takes half of the memory, and between 4 and 16 GiB it stays at 2 GiB.
    unsized: memoryPlan({ ...memory, heapBytes: Math.min(2 * GIB, Math.max(256 * MIB, bytes / 2)) }),
    traffic: new Traffic({ clock: systemClock, hasLeader: true }, () => plan, disk),
  };
}

/** Throws if the manual has lost a row, or has one that the plan does not give. */
export function withMemoryTables(pages: readonly string[]): string[] {
  const unused = new Set(Object.keys(ROWS));
  const fillTable = (table: string): string => {
    const [heading, rule, ...rows] = table
      .trimEnd()
      .split('\n')
      .map((line) => line.slice(2, -2).split(' | '));
    const columns = heading!.map(columnOf);
    const fill = (cells: string[]): string[] => {
      const name = Object.keys(ROWS).find((each) => cells[0]!.startsWith(each));
      if (name === undefined) throw new Error(`the plan has no figure for "${cells[0]}"`);
      unused.delete(name);
      return cells.map((cell, i) => (columns[i] === undefined ? cell : ROWS[name]!(columns[i])));
    };
    return [heading!, rule!, ...rows.map(fill)].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
  };
  const filled = pages.map((page) =>
    page.replace(/^\|.*\| 256 MiB \| 512 MiB \|.*\n\| ---.*\n(?:\|.*\n)+/gm, fillTable),
  );
  if (unused.size > 0) throw new Error(`the manual has no row for ${[...unused].join('; ')}`);
  return filled;
}
