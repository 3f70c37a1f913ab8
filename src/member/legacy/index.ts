/**
 * The peer protocol and the data formats of Quoin 0.1, and the migration from them to etcd's. This is a plug-in that is
 * needed only while a cluster still uses them. `layers.json` lists the few files that may import it.
 *
 * Start with `legacy-protocol.ts`. `peer/` is the old peer network over gRPC, `log/` and `snapshot/` are the old
 * formats, and `migration/` switches a running cluster to etcd's protocol.
 */

export { FROZEN_LEGACY_PROTOCOL, LEGACY_PROTOCOL } from './legacy-protocol.js';
export { QuoinEntries } from './log/quoin-entries.js';
export { type Changeable, ChangingEntries } from './migration/changing-entries.js';
export { ChangingPeerNetwork } from './migration/changing-peer-network.js';
export { isProtocolChange } from './migration/legacy-transcoder.js';
export { ProtocolMonitor } from './migration/protocol-monitor.js';
export { GrpcPeerNetwork } from './peer/grpc-peer-network.js';
