/** All cases, in the order in which they are played. */
import type { Case } from '../case.ts';
import { AUTH_CASES } from './auth.ts';
import { CLUSTER_CASES } from './cluster.ts';
import { LEASE_CASES } from './lease.ts';
import { LOCK_CASES } from './locks.ts';
import { MAINTENANCE_CASES } from './maintenance.ts';
import { PERMISSION_CASES } from './permissions.ts';
import { PROTOCOL_CASES } from './protocol.ts';
import { PUT_CASES } from './put.ts';
import { RANGE_CASES } from './range.ts';
import { TXN_CASES } from './txn.ts';
import { WATCH_CASES } from './watch.ts';

export const CASES: readonly Case[] = [
  ...RANGE_CASES,
  ...[...PUT_CASES, ...TXN_CASES].flatMap(({ cases }) => cases),
  ...WATCH_CASES,
  ...LEASE_CASES,
  ...LOCK_CASES.flatMap(({ cases }) => cases),
  ...AUTH_CASES,
  ...[...PERMISSION_CASES, ...MAINTENANCE_CASES, ...PROTOCOL_CASES, ...CLUSTER_CASES].flatMap(
    ({ cases }) => cases,
  ),
];
