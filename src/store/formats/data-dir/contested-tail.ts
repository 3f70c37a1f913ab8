/**
 * A killed etcd leaves log entries that its database does not have yet. If one of them is contested, the outcome that its
 * client saw depends on etcd's patch release, which the files do not record. Only that etcd can apply it.
 */

import { ByteReader, copyOf, encodeUtf8 } from '../../../base/stdx/index.ts';
import { type Entry, EntryKind } from '../../../raft/index.ts';
import { HeaderEncoder, ReplicatedRequestView, RequestKind } from '../../../rpc/wire/index.ts';
import type { BoltFile } from '../../bolt/index.ts';
import { Cluster, OLDEST_RELEASE } from '../../membership/index.ts';
import { KeyValueFields, Store, type Table } from '../../mvcc/index.ts';
import { Persisted, StateMachine } from '../../state-machine/index.ts';
import { MemoryBackend } from '../../storage/index.ts';
import { EtcdEntries } from '../entry/etcd-entries.ts';
import { copyRecords } from '../snapshot/snapshot-import.ts';
import { EtcdDataError } from './errors.ts';
import type { EtcdDatabase } from './etcd-database.ts';

/** Throws {@link EtcdDataError} if an entry after the database's last one is contested. */
export async function refuseContestedTail(
  file: BoltFile,
  database: EtcdDatabase,
  entries: readonly Entry[],
  path: string,
): Promise<void> {
  const format = new EtcdEntries({ memberId: 0n, leaseTtlMin: 0, learnersMax: () => 1 });
  const request = new ReplicatedRequestView();
  const isRequest = (entry: Entry): boolean =>
    entry.kind === EntryKind.NORMAL && entry.data.length > 0 && format.decodeRequest(entry, request);
  const tail = entries.filter(({ index }) => index > database.index);
  const kinds = new Set(tail.filter(isRequest).map((entry) => isRequest(entry) && request.kind));
  const hasRecords = (bucket: string): boolean => file.bucket(encodeUtf8(bucket))?.next() === true;
  const hasAlarm = kinds.has(RequestKind.ALARM) || hasRecords('alarm');
  const hasUsers = kinds.has(RequestKind.AUTH_USER_ADD) || hasRecords('authUsers');
  if (kinds.size === 0 || !(hasAlarm || (hasUsers && kinds.has(RequestKind.TXN)))) return;

  const machine = await machineForChecks(file, database);
  machine.etcdPeers.noteFormer(OLDEST_RELEASE);
  for (const entry of tail) {
    if (isRequest(entry)) machine.apply(entry, request, undefined);
    else machine.applyEmpty(entry);
    while (machine.isBusy) machine.resume(undefined);
    if (machine.etcdPeers.contestedCount === 0) continue;
    throw new EtcdDataError(
      path,
      `entry ${entry.index} is not in the database yet, and etcd's releases apply it differently: start etcd once more, and stop it with SIGTERM`,
    );
  }
}

/** A state machine with what the checks of alarms and permissions read: users, roles, alarms, leases and keys with a lease. */
async function machineForChecks(file: BoltFile, { index, term }: EtcdDatabase): Promise<StateMachine> {
  const records: [Table, Uint8Array, Uint8Array][] = [];
  const fields = new KeyValueFields();
  const add = (table: Table, key: Uint8Array, value: Uint8Array): void => {
    if (table === 'key') fields.read(new ByteReader(value));
    const isNeeded = table === 'key' ? fields.leaseLow !== 0 || fields.leaseHigh !== 0 : table !== 'meta';
    if (isNeeded) records.push([table, key, copyOf(value)]);
  };
  await copyRecords(file, { add, isFull: false, flush: () => Promise.resolve() }, {});
  const backend = new MemoryBackend();
  await backend.commit((tx) => {
    for (const record of records) tx.put(...record);
    new Persisted(new Cluster()).write(tx, index, term);
  });
  const store = new Store(backend, { hashSeed: 1 });
  store.restore();
  const machine = new StateMachine(store, new Cluster(), new HeaderEncoder(0n, 0n));
  machine.restore(backend);
  return machine;
}
