/**
 * Maps etcd's buckets to Quoin's tables. Keys, alarms, users and roles are stored in etcd's encoding, so they are copied
 * unchanged. `lease-records.ts` and `etcd-records.ts` have the records that are converted.
 */

import { encodeUtf8 } from '../../../base/stdx/index.ts';
import type { Table } from '../../mvcc/index.ts';
import { LONG_ROLES_KEY, LONG_USERS_KEY } from '../../state-machine/index.ts';

/** A bucket that corresponds to a table, or to the keys of a table that begin with `prefix`. */
export interface CopiedBucket {
  readonly name: string;
  readonly table: Table;
  /** The table's keys have this letter before the bucket's. */
  readonly prefix: string;
  /** The table key that holds all records whose names are too long for a key. */
  readonly longKey?: Uint8Array;
}

export const KEY_BUCKET = encodeUtf8('key');

/** etcd has separate buckets for users, roles and the auth settings. Quoin keeps them in one table. */
export const COPIED_BUCKETS: readonly CopiedBucket[] = [
  { name: 'alarm', table: 'alarm', prefix: '' },
  { name: 'auth', table: 'auth', prefix: 'e' },
  { name: 'authRoles', table: 'auth', prefix: 'r', longKey: LONG_ROLES_KEY },
  { name: 'authUsers', table: 'auth', prefix: 'u', longKey: LONG_USERS_KEY },
  { name: 'key', table: 'key', prefix: '' },
  { name: 'lease', table: 'lease', prefix: '' },
];

/** Kept in the table `meta` as etcd keeps them in the bucket. */
export const SCHEDULED_COMPACTION = 'scheduledCompactRev';
export const FINISHED_COMPACTION = 'finishedCompactRev';

/** The etcd buckets that hold no keys or users, or that every member writes for itself. */
export const OTHER_BUCKETS: readonly string[] = ['cluster', 'members', 'members_removed', 'meta'];

/** In the bucket `auth` until users or roles change. Quoin's table has no record for it. */
export const FIRST_AUTH_REVISION = { key: 'authRevision', value: Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 1) };
