/**
 * Reads the metadata of etcd's database: its index, term and members. Keys, leases, users and alarms are copied
 * elsewhere.
 */

import { copyOf, decodeUtf8, encodeUtf8, MalformedError } from '../../../base/stdx/index.ts';
import { AlarmMember, AlarmType, type DowngradeTarget } from '../../../rpc/wire/index.ts';
import type { BoltCursor, BoltFile } from '../../bolt/index.ts';
import { Cluster } from '../../membership/index.ts';
import type { BackendTransaction } from '../../mvcc/index.ts';
import { AgreedVersion, Downgrade } from '../../state-machine/index.ts';
import { idOfText } from '../entry/effects.ts';
import { memberOf, parseMemberJson } from '../entry/member-json.ts';
import { EtcdDataError } from './errors.ts';

export interface EtcdDatabase {
  /** Index and term of the last entry that was applied. */
  readonly index: number;
  readonly term: number;
  /** The members as the database lists them. The list can be stale: see `membership.ts`. */
  readonly cluster: Cluster;
  /** Raft's voters as last saved. While etcd replays its log at a start, this is an older configuration. */
  readonly voters: readonly bigint[];
  /** The minor cluster version, or that of the files if it is higher. 7 means 3.7. */
  readonly minor: number;
  /** Empty in a new cluster. */
  readonly clusterVersion: string;
  readonly downgrade: DowngradeTarget;
}

export const MINOR_MIN = 5;
/** The newest minor version that the in-place migration has been tested with. */
const MINOR_MAX = 7;

/** Throws {@link EtcdDataError}, CorruptBoltError or MalformedError. */
export function readEtcdDatabase(file: BoltFile, path: string): EtcdDatabase {
  const meta = recordsOf(file, 'meta');
  // etcd commits its database every 100 ms. A new member that was killed earlier has everything in its log.
  const isNew = !meta.has('consistent_index') && cursorOf(file, 'key')?.next() !== true;
  const index = isNew ? 0 : numberOf(meta.get('consistent_index'));
  const term = isNew || index === 0 ? 0 : numberOf(meta.get('term'));
  if (index === undefined) throw new EtcdDataError(path, 'the database has keys, but no applied index');
  if (term === undefined) {
    throw new EtcdDataError(path, 'it was written by etcd 3.4 or older: start etcd 3.5 on it first');
  }
  const agreed = recordsOf(file, 'cluster');
  const version = textOf(agreed.get('clusterVersion'));
  const minor = Math.max(
    minorOf(version, path),
    minorOf(textOf(meta.get('storageVersion')), path),
    MINOR_MIN,
  );
  return {
    index,
    term,
    cluster: readCluster(file),
    voters: votersOf(textOf(meta.get('confState'))),
    minor,
    clusterVersion: version,
    downgrade: downgradeOf(agreed.get('downgrade')),
  };
}

/** The ids are JSON numbers that `JSON.parse` would round. */
function votersOf(confState: string): bigint[] {
  return (/"voters":\[([\d,]*)\]/.exec(confState)?.[1]?.match(/\d+/g) ?? []).map(BigInt);
}

function downgradeOf(json: Uint8Array | undefined): DowngradeTarget {
  const text = textOf(json);
  const { enabled, 'target-version': version }: Record<string, unknown> = text === '' ? {} : parse(text);
  return { enabled: enabled === true, version: typeof version === 'string' ? version : '' };
}

function parse(text: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(text)) as Record<string, unknown>;
  } catch {
    throw new MalformedError('the downgrade record is not valid JSON');
  }
}

/** Writes the cluster version and the downgrade state. `agreed` is the version in the v2 store, which takes precedence. */
export function writeAgreement(
  tx: BackendTransaction,
  { clusterVersion, downgrade }: Pick<EtcdDatabase, 'clusterVersion' | 'downgrade'>,
  agreed = '',
): void {
  const version = new AgreedVersion();
  version.apply(agreed || clusterVersion);
  version.write(tx);
  const state = new Downgrade();
  state.apply(downgrade);
  state.write(tx);
}

export function readCluster(file: BoltFile): Cluster {
  const cluster = new Cluster();
  for (const [id, json] of recordsOf(file, 'members')) {
    cluster.add(memberOf(idOfText(encodeUtf8(id)), parseMemberJson(json)));
  }
  for (const id of recordsOf(file, 'members_removed').keys()) cluster.remove(idOfText(encodeUtf8(id)));
  return cluster;
}

/** Throws {@link EtcdDataError}. */
export function refuseCorruptAlarm(file: BoltFile, path: string): void {
  const cursor = cursorOf(file, 'alarm');
  while (cursor?.next() === true) {
    const { alarm } = AlarmMember.decode(copyOf(cursor.buf, cursor.keyStart, cursor.keyEnd));
    if (alarm === AlarmType.CORRUPT) {
      throw new EtcdDataError(
        path,
        "the CORRUPT alarm is raised, so the members' data differs: restore a snapshot from a member with correct data",
      );
    }
  }
}

/** A new cluster has no version until its leader has polled the members. */
export function minorOf(version: string, path: string): number {
  if (version === '' || version === '3.0.0') return 0;
  const [, major, minor] = /^(\d+)\.(\d+)\./.exec(version) ?? [];
  if (major === '3' && Number(minor) <= MINOR_MAX) return Number(minor);
  throw new EtcdDataError(
    path,
    `it was written by etcd ${version}, and Quoin supports versions up to 3.${MINOR_MAX}`,
  );
}

function cursorOf(file: BoltFile, bucket: string): BoltCursor | undefined {
  return file.bucket(encodeUtf8(bucket));
}

/** Returns the records of a small bucket, indexed by the text of their keys. */
export function recordsOf(file: BoltFile, bucket: string): Map<string, Uint8Array> {
  const records = new Map<string, Uint8Array>();
  const cursor = cursorOf(file, bucket);
  while (cursor?.next() === true) {
    const { buf, keyStart, keyEnd, valueEnd } = cursor;
    records.set(decodeUtf8(buf, keyStart, keyEnd), copyOf(buf, keyEnd, valueEnd));
  }
  return records;
}

function textOf(bytes: Uint8Array | undefined): string {
  return bytes === undefined ? '' : decodeUtf8(bytes, 0, bytes.length);
}

/** Decodes an 8-byte big-endian number. */
function numberOf(bytes: Uint8Array | undefined): number | undefined {
  if (bytes === undefined) return undefined;
  if (bytes.length !== 8) throw new MalformedError('a number in the meta bucket is not eight bytes long');
  const value = new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0);
  if (value > BigInt(Number.MAX_SAFE_INTEGER)) throw new MalformedError('an index is out of range');
  return Number(value);
}
