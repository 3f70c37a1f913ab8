/** Rates between two samples. */
import type { Histogram, Labels, Metrics } from '../../../admin/doctor/index.ts';
import type { MemberSample, Sample } from './sample.ts';

export interface Rates {
  readonly members: readonly MemberRates[];
  /** All members together, the busiest first. */
  readonly requests: readonly RequestRates[];
  /** The heaviest first. */
  readonly clients: readonly ClientRates[];
}

export interface ClientRates {
  readonly address: string;
  readonly user: string;
  readonly member: string;
  /** The estimated share of the member's time. */
  readonly loadPart: number;
  readonly perSecond: number;
  readonly delayedPerSecond: number;
  readonly refusedPerSecond: number;
}

export interface MemberRates {
  readonly sample: MemberSample;
  /** Undefined if the member does not report it. */
  readonly requestsPerSecond: number | undefined;
  readonly sentBytesPerSecond: number | undefined;
  readonly watchers: number | undefined;
  /** CPU use as a fraction of one core. */
  readonly processorPart: number | undefined;
  readonly memoryBytes: number | undefined;
  readonly syncSeconds: number | undefined;
  readonly commitSeconds: number | undefined;
}

export interface RequestRates {
  readonly kind: string;
  readonly perSecond: number;
  readonly failedPerSecond: number;
  /** Only newer servers report this. */
  readonly slowestSeconds: number | undefined;
}

const CLIENTS_MAX = 5;
const HANDLED = 'grpc_server_handled_total';
/** One in a hundred takes longer. */
const SLOW_PART = 0.99;

type Pair = readonly [before: Metrics, after: Metrics];

export function ratesBetween(before: Sample, after: Sample): Rates {
  const seconds = Math.max(0.001, (after.atMs - before.atMs) / 1000);
  const pairs: Pair[] = [];
  const members = after.members.map((sample) => {
    const earlier = before.members.find(({ id }) => id === sample.id)?.metrics;
    const pair = pairOf(earlier, sample.metrics);
    if (pair !== undefined) pairs.push(pair);
    return memberRates(sample, pair, seconds);
  });
  const clients = after.members
    .flatMap((sample) =>
      clientRates(
        before.members.find(({ id }) => id === sample.id),
        sample,
        seconds,
      ),
    )
    .sort((a, b) => b.loadPart - a.loadPart)
    .slice(0, CLIENTS_MAX);
  return { members, requests: requestRates(pairs, seconds), clients };
}

function clientRates(before: MemberSample | undefined, after: MemberSample, seconds: number): ClientRates[] {
  if (before?.clients === undefined) return [];
  const earlier = new Map(before.clients.map((client) => [`${client.address} ${client.user}`, client]));
  return (after.clients ?? []).flatMap((client) => {
    const { address, user } = client;
    const known = earlier.get(`${address} ${user}`);
    const rate = (field: 'costMicroseconds' | 'requests' | 'delayed' | 'refused'): number =>
      Math.max(0, client[field] - (known?.[field] ?? 0)) / seconds;
    const loadPart = rate('costMicroseconds') / 1e6;
    const rates = {
      perSecond: rate('requests'),
      delayedPerSecond: rate('delayed'),
      refusedPerSecond: rate('refused'),
    };
    return loadPart === 0 ? [] : [{ address, user, member: after.name, loadPart, ...rates }];
  });
}

/** A member that restarted between the samples has reset its counters, so it is treated as new. */
function pairOf(before: Metrics | undefined, after: Metrics | undefined): Pair | undefined {
  if (before === undefined || after === undefined) return undefined;
  const start = 'process_start_time_seconds';
  return before.sum(start) === after.sum(start) ? [before, after] : undefined;
}

function memberRates(sample: MemberSample, pair: Pair | undefined, seconds: number): MemberRates {
  const perSecond = (name: string): number | undefined =>
    pair === undefined ? undefined : grown(pair, name) / seconds;
  const slow = (name: string): number | undefined =>
    pair === undefined ? undefined : newer(pair, name).quantile(SLOW_PART);
  return {
    sample,
    requestsPerSecond: perSecond(HANDLED),
    sentBytesPerSecond: perSecond('etcd_network_client_grpc_sent_bytes_total'),
    watchers: sample.metrics?.sum('etcd_debugging_mvcc_watcher_total'),
    processorPart: perSecond('process_cpu_seconds_total'),
    memoryBytes: sample.metrics?.sum('process_resident_memory_bytes'),
    syncSeconds: slow('etcd_disk_wal_fsync_duration_seconds'),
    commitSeconds: slow('etcd_disk_backend_commit_duration_seconds'),
  };
}

/** This command's own requests between two samples: the first of each member, the others of one. */
const OWN_REQUESTS: Readonly<Record<string, (members: number) => number>> = {
  Status: (members) => members,
  Clients: (members) => members,
  MemberList: () => 1,
  Watch: () => 1,
};

function requestRates(pairs: readonly Pair[], seconds: number): RequestRates[] {
  const kinds = new Set(pairs.flatMap(([, after]) => after.samples(HANDLED).map(kindOf)));
  const all = [...kinds].map((kind): RequestRates => {
    const count = (labels: Labels): number =>
      pairs.reduce((sum, pair) => sum + grown(pair, HANDLED, { grpc_method: kind, ...labels }), 0);
    const handled = Math.max(0, count({}) - (OWN_REQUESTS[kind]?.(pairs.length) ?? 0));
    // A call that its caller cancelled has not failed. Streams normally end that way.
    const fine = count({ grpc_code: 'OK' }) + count({ grpc_code: 'Canceled' });
    const times = pairs.map((pair) => newer(pair, 'etcd_server_request_duration_seconds', { type: kind }));
    const slowest = times.flatMap((each) => each.quantile(SLOW_PART) ?? []);
    return {
      kind,
      perSecond: handled / seconds,
      failedPerSecond: Math.max(0, count({}) - fine) / seconds,
      slowestSeconds: slowest.length === 0 ? undefined : Math.max(...slowest),
    };
  });
  return all.filter(({ perSecond }) => perSecond > 0).sort((a, b) => b.perSecond - a.perSecond);
}

function kindOf({ labels }: { readonly labels: Readonly<Record<string, string>> }): string {
  return labels['grpc_method'] ?? '';
}

function grown([before, after]: Pair, name: string, labels = {}): number {
  return Math.max(0, (after.sum(name, labels) ?? 0) - (before.sum(name, labels) ?? 0));
}

function newer([before, after]: Pair, name: string, labels = {}): Histogram {
  return after.histogram(name, labels).since(before.histogram(name, labels));
}
