/**
 * The network between members. It implements etcd's peer protocol over HTTP/1.1, so that Quoin and etcd members can
 * form one cluster. It carries Raft messages, snapshots, and requests such as forwarded lease renewals.
 *
 * Start with `etcd/etcd-peer-network.ts`. `etcd/admission.ts` decides which requests are accepted, and
 * `etcd/etcd-link.ts` manages the connection to one peer. `etcd/detour` goes around a broken link. The files outside `etcd/`, such as the address book and the
 * counters, do not depend on that protocol.
 */

export { AddressBook } from './address-book.ts';
export { announcedUrls } from './etcd/admission.ts';
export { Routes } from './etcd/detour/routes.ts';
export { EtcdPeerNetwork, type EtcdPeerNetworkOptions } from './etcd/etcd-peer-network.ts';
export type { IncomingRequest, PeerResponse, PeerWriter, Respond } from './etcd/incoming-request.ts';
export { DIAL_MS } from './etcd/limits.ts';
export { OutsideClient } from './etcd/outside-client.ts';
export { RepairPeerNetwork } from './etcd/repair-peer-network.ts';
export type { ClusterView } from './etcd/request-handlers.ts';
export { isFailure, RESPONSE_TOO_LARGE, Requests, type WholeResponse } from './etcd/requests.ts';
export {
  ANNOUNCED_URLS_MAX,
  CALL_RESPONSE_BYTES_MAX,
  CALL_TIMEOUT_FACTOR,
  REFUSED_RETRY_MS,
  RENEWALS_PER_BATCH_MAX,
  SNAPSHOT_FINISH_MS,
  SNAPSHOT_STALL_FACTOR,
} from './limits.ts';
export { LostPeers } from './lost-peers.ts';
export { PeerCounters, PeerCounterTable, SnapshotCounters } from './peer-counters.ts';
export { PeerLog } from './peer-log.ts';
export { readRaftMessage, writeRaftMessage } from './raft-message.ts';
export { ReconnectDelay } from './reconnect-delay.ts';
export { RenewalBatches } from './renewal-batches.ts';
