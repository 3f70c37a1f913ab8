import { COREDNS, TRAEFIK } from './changed-keys.ts';
import type { Consumer } from './consumer.ts';
import { GO_CLIENT } from './go-client/consumer.ts';
import { INTERMEDIARIES } from './intermediaries/consumer.ts';
import { KUBE_APISERVER } from './kube-apiserver/consumer.ts';
import { KUBERNETES_STORAGE } from './kubernetes-storage/consumer.ts';
import { JETCD, RUST_ETCD_CLIENT, TOOZ } from './libraries/libraries.ts';
import { PATRONI, PATRONI_4_0_7 } from './patroni/patroni.ts';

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
