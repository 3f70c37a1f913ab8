import { COREDNS, TRAEFIK } from './changed-keys.js';
import type { Consumer } from './consumer.js';
import { JETCD, RUST_ETCD_CLIENT, TOOZ } from './libraries/libraries.js';
import { PATRONI, PATRONI_4_0_7 } from './patroni/patroni.js';

export const CONSUMERS: readonly Consumer[] = [
  PATRONI_4_0_7,
  PATRONI,
  JETCD,
  RUST_ETCD_CLIENT,
  TOOZ,
  COREDNS,
  TRAEFIK,
];
