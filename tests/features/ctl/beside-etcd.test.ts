/** The command lines through quoinctl against an installed etcd, and through the installed etcdctl against Quoin. */
import { SCRIPTS } from './scripts.ts';
import { besideEtcd } from './suites.ts';

besideEtcd(SCRIPTS);
