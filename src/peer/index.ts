export { ChangingPeerNetwork, type ChangingPeerNetworkOptions } from './changing-peer-network.js';
export type { PeerConnector, SnapshotChecksum } from './environment.js';
export type { ClusterView } from './etcd/answers.js';
export { EtcdPeerNetwork, type EtcdPeerNetworkOptions } from './etcd/etcd-peer-network.js';
export type { Answer, IncomingRequest, Respond } from './etcd/incoming-request.js';
export { GrpcPeerNetwork, type PeerNetworkOptions } from './grpc-peer-network.js';
export type { Self } from './handshake.js';
export { PeerCounters, PeerCounterTable, SnapshotCounters } from './peer-counters.js';
export { readRaftMessage, writeRaftMessage } from './raft-message.js';
