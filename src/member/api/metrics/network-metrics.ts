/** The metrics of the peer network. */
import type { PeerCounters, SnapshotCounters } from '../../peer/index.ts';
import type { Exposition, Labels } from './exposition.ts';

/** What the metrics need from the network. A member without peers has none. */
export interface MeasuredNetwork {
  readonly counters: { all(): Iterable<readonly [bigint, PeerCounters]> };
  connectedSince(peer: bigint): number | undefined;
  relayTo?(peer: bigint): bigint | undefined;
}

const idText = (id: bigint): string => id.toString(16);

export function writeNetworkMetrics(
  out: Exposition,
  network: MeasuredNetwork,
  local: bigint,
  peers: readonly bigint[],
): void {
  const toEach = (peer: bigint): Labels => ({ Local: idText(local), Remote: idText(peer) });
  out.series(
    'etcd_network_known_peers',
    'gauge',
    '1 for each member of the cluster, including this one.',
    [local, ...peers].map((peer) => [toEach(peer), 1]),
  );
  out.series(
    'etcd_network_active_peers',
    'gauge',
    '1 for each other member that is connected, else 0.',
    peers.map((peer) => [toEach(peer), network.connectedSince(peer) === undefined ? 0 : 1]),
  );
  out.series(
    'quoin_network_peer_detour',
    'gauge',
    '1 for each member that this one cannot reach directly, with the member that relays between them.',
    peers
      .filter((peer) => network.relayTo?.(peer) !== undefined)
      .map((peer) => [{ To: idText(peer), Via: idText(network.relayTo!(peer)!) }, 1]),
  );
  const all = [...network.counters.all()];
  out.series(
    'etcd_network_disconnected_peers_total',
    'counter',
    'Connections to other members that were lost.',
    all
      .filter(([, { disconnections }]) => disconnections > 0)
      .map(([peer, { disconnections }]) => [toEach(peer), disconnections]),
  );
  writeTraffic(out, all);
  out.histograms(
    'etcd_network_peer_round_trip_time_seconds',
    'Moving average of the round-trip time to another member, in seconds, recorded every 30 seconds.',
    all
      .filter(([, { roundTrips }]) => roundTrips.seconds.count > 0)
      .map(([peer, { roundTrips }]) => [{ To: idText(peer) }, roundTrips.seconds]),
  );
  out.gauge(
    'etcd_server_snapshot_apply_in_progress_total',
    '1 while this member is receiving and applying a snapshot, else 0.',
    all.some(([, { receivedSnapshots }]) => receivedSnapshots.underWay > 0) ? 1 : 0,
  );
  writeSnapshots(out, 'send', 'To', seen(all, 'sentSnapshots'));
  writeSnapshots(out, 'receive', 'From', seen(all, 'receivedSnapshots'));
}

type PeerEntries = readonly (readonly [bigint, PeerCounters])[];
type SnapshotEntries = readonly (readonly [bigint, SnapshotCounters])[];

/** Like all metrics with labels, those of a peer appear once they have a value. */
function writeTraffic(out: Exposition, all: PeerEntries): void {
  const each = (
    name: string,
    help: string,
    label: string,
    value: (counters: PeerCounters) => number,
  ): void => {
    const counted = all.filter(([, counters]) => value(counters) > 0);
    out.series(
      name,
      'counter',
      help,
      counted.map(([peer, counters]) => [{ [label]: idText(peer) }, value(counters)]),
    );
  };
  each('etcd_network_peer_sent_bytes_total', 'Bytes sent to another member.', 'To', (peer) => peer.sentBytes);
  each(
    'etcd_network_peer_received_bytes_total',
    'Bytes received from another member.',
    'From',
    (peer) => peer.receivedBytes,
  );
  each(
    'etcd_network_peer_sent_failures_total',
    'Messages and snapshots that could not be sent, and streams that broke.',
    'To',
    (peer) => peer.failedSends,
  );
  each(
    'etcd_network_peer_received_failures_total',
    'Number of streams closed because of invalid input.',
    'From',
    (peer) => peer.failedReceives,
  );
}

function seen(all: PeerEntries, which: 'sentSnapshots' | 'receivedSnapshots'): SnapshotEntries {
  return all
    .map(([peer, counters]) => [peer, counters[which]] as const)
    .filter(([, { underWay, succeeded, failed }]) => underWay + succeeded + failed > 0);
}

function writeSnapshots(
  out: Exposition,
  direction: 'send' | 'receive',
  label: string,
  entries: SnapshotEntries,
): void {
  const prefix = `etcd_network_snapshot_${direction}`;
  const each = (value: (counters: SnapshotCounters) => number): [Labels, number][] =>
    entries.map(([peer, counters]) => [{ [label]: idText(peer) }, value(counters)]);
  out.series(
    `${prefix}_inflights_total`,
    'gauge',
    'Number of snapshot transfers in progress.',
    each(({ underWay }) => underWay),
  );
  out.series(
    `${prefix}_success`,
    'counter',
    'Number of successful snapshot transfers.',
    each(({ succeeded }) => succeeded),
  );
  out.series(
    `${prefix}_failures`,
    'counter',
    'Number of failed snapshot transfers.',
    each(({ failed }) => failed),
  );
  out.histograms(
    `${prefix}_total_duration_seconds`,
    'Duration of snapshot transfers, in seconds.',
    entries.map(([peer, { seconds }]) => [{ [label]: idText(peer) }, seconds]),
  );
}
