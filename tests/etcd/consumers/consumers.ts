import { COREDNS, TRAEFIK } from './changed-keys.js';
import type { Consumer } from './consumer.js';
import { GO_CLIENT } from './go-client/consumer.js';
import { INTERMEDIARIES } from './intermediaries/consumer.js';
import { KUBE_APISERVER } from './kube-apiserver/consumer.js';
import { KUBERNETES_STORAGE } from './kubernetes-storage/consumer.js';
import { JETCD, RUST_ETCD_CLIENT, TOOZ } from './libraries/libraries.js';
import { PATRONI, PATRONI_4_0_7 } from './patroni/patroni.js';

export const CONSUMERS: readonly Consumer[] = [
  KUBERNETES_STORAGE,
  KUBE_APISERVER,
  GO_CLIENT,
  PATRONI_4_0_7,
  PATRONI,
  JETCD,
  RUST_ETCD_CLIENT,
  TOOZ,
  COREDNS,
  TRAEFIK,
  INTERMEDIARIES,
];
