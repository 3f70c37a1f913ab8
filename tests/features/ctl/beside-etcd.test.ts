/** The command lines through quoinctl against an installed etcd, and through the installed etcdctl against Quoin. */
import { SCRIPTS } from './scripts.js';
import { besideEtcd } from './suites.js';

besideEtcd(SCRIPTS);
