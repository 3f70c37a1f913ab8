/**
 * The same command lines through the installed etcdctl and through quoinctl, against an installed etcd and against Quoin:
 * all four ways alike.
 */
import { SCRIPTS } from './scripts.js';
import { besideEtcd } from './suites.js';

besideEtcd(SCRIPTS);
