export { FROZEN_LEGACY_PROTOCOL, LEGACY_PROTOCOL } from './legacy-protocol.js';
export { QuoinEntries } from './log/quoin-entries.js';
export { type Changeable, ChangingEntries } from './migration/changing-entries.js';
export { ChangingPeerNetwork } from './migration/changing-peer-network.js';
export { isProtocolChange } from './migration/legacy-transcoder.js';
export { ProtocolMonitor } from './migration/protocol-monitor.js';
export { GrpcPeerNetwork } from './peer/grpc-peer-network.js';
