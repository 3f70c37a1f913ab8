export { EtcdSnapshots } from './etcd-snapshots.js';
export { MemorySpool, type OpenSpool, type Spool } from './spool.js';
