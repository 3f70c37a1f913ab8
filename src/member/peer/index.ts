/**
 * The network between members. It implements etcd's peer protocol over HTTP/1.1, so that Quoin and etcd members can
 * form one cluster. It carries Raft messages, snapshots, and requests such as forwarded lease renewals.
 *
 * Start with `etcd/etcd-peer-network.ts`. `etcd/admission.ts` decides which requests are accepted, and
 * `etcd/etcd-link.ts` manages the connection to one peer. `etcd/detour` goes around a broken link. The files outside `etcd/`, such as the address book and the
 * counters, do not depend on that protocol.
 */

export { AddressBook } from './address-book.js';
export { announcedUrls } from './etcd/admission.js';
export { Routes } from './etcd/detour/routes.js';
export { EtcdPeerNetwork, type EtcdPeerNetworkOptions } from './etcd/etcd-peer-network.js';
export type { IncomingRequest, PeerResponse, PeerWriter, Respond } from './etcd/incoming-request.js';
export { DIAL_MS } from './etcd/limits.js';
export { OutsideClient } from './etcd/outside-client.js';
export { RepairPeerNetwork } from './etcd/repair-peer-network.js';
export type { ClusterView } from './etcd/request-handlers.js';
export { NO_RESPONSE, RESPONSE_TOO_LARGE, Requests, type WholeResponse } from './etcd/requests.js';
export {
  ANNOUNCED_URLS_MAX,
  CALL_RESPONSE_BYTES_MAX,
  CALL_TIMEOUT_FACTOR,
  REFUSED_RETRY_MS,
  RENEWALS_PER_BATCH_MAX,
  SNAPSHOT_FINISH_MS,
  SNAPSHOT_STALL_FACTOR,
} from './limits.js';
export { LostPeers } from './lost-peers.js';
export { PeerCounters, PeerCounterTable, SnapshotCounters } from './peer-counters.js';
export { PeerLog } from './peer-log.js';
export { readRaftMessage, writeRaftMessage } from './raft-message.js';
export { ReconnectDelay } from './reconnect-delay.js';
export { RenewalBatches } from './renewal-batches.js';
