/**
 * The etcd records that Quoin stores differently. In etcd, the members and the voting configuration are JSON and the
 * applied index is big-endian.
 */

import { encodeUtf8 } from '../../../base/stdx/index.ts';
import type { ConfState } from '../../../raft/index.ts';
import type { DowngradeTarget } from '../../../rpc/wire/index.ts';
import type { Cluster } from '../../membership/index.ts';
import { encodeMemberJson } from '../entry/member-json.ts';

export type EtcdRecord = readonly [key: Uint8Array, value: Uint8Array];

function uint64(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  let rest = value;
  for (let i = 7; i >= 0; i--, rest = Math.floor(rest / 256)) bytes[i] = rest % 256;
  return bytes;
}

const record = (key: string, value: string | Uint8Array): EtcdRecord => [
  encodeUtf8(key),
  typeof value === 'string' ? encodeUtf8(value) : value,
];

/** Ids are JSON numbers beyond 2^53, which `JSON.stringify` cannot write. */
const idList = (ids: readonly bigint[]): string => `[${ids.join(',')}]`;

function encodeConfState(conf: ConfState): string {
  const fields: string[] = [];
  const add = (name: string, ids: readonly bigint[]): void => {
    if (ids.length > 0) fields.push(`"${name}":${idList(ids)}`);
  };
  add('voters', conf.voters);
  add('learners', conf.learners);
  add('voters_outgoing', conf.votersOutgoing);
  add('learners_next', conf.learnersNext);
  fields.push(`"auto_leave":${conf.autoLeave}`);
  return `{${fields.join(',')}}`;
}

/** Returns the records of the `meta` bucket in key order, except for the compaction marks. */
export function metaRecords(index: number, term: number, conf: ConfState): EtcdRecord[] {
  return [
    record('confState', encodeConfState(conf)),
    record('consistent_index', uint64(index)),
    record('term', uint64(term)),
  ];
}

export function clusterRecords(version: string, { enabled, version: target }: DowngradeTarget): EtcdRecord[] {
  const records = [record('clusterVersion', version)];
  if (enabled) records.push(record('downgrade', JSON.stringify({ 'target-version': target, enabled })));
  return records;
}

/** By ascending text of the id, which has no leading zeros. */
function byIdText(ids: readonly bigint[], value: (id: bigint) => string): EtcdRecord[] {
  const texts = ids.map((id) => [id.toString(16), id] as const);
  texts.sort((a, b) => (a[0] < b[0] ? -1 : 1));
  return texts.map(([text, id]) => record(text, value(id)));
}

export function memberRecords(cluster: Cluster): EtcdRecord[] {
  const ids = cluster.list().map((member) => member.id);
  return byIdText(ids, (id) => encodeMemberJson(cluster.get(id)!));
}

export function removedMemberRecords(cluster: Cluster): EtcdRecord[] {
  return byIdText(cluster.removedIds(), () => 'removed');
}
