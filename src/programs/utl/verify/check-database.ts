/**
 * Checks a database: the file's structure, the encoding of each record, and the index that startup builds
 * from them.
 */

import { existsSync } from 'node:fs';
import type { Progress } from '../../../base/platform/index.ts';
import {
  DamageError,
  decodeUtf8,
  EMPTY_BYTES,
  equalBytes,
  MalformedError,
} from '../../../base/stdx/index.ts';
import { CorruptBackendError } from '../../../host/node/lmdb/check.ts';
import { LmdbFileReader } from '../../../host/node/lmdb/reader.ts';
import { AlarmMember, LeaseRecord, Member, Role, User } from '../../../rpc/wire/index.ts';
import { Cluster } from '../../../store/membership/index.ts';
import {
  type BackendReader,
  Store,
  type StoreBuilder,
  TABLES,
  type Table,
} from '../../../store/mvcc/index.ts';
import {
  LONG_ROLES_KEY,
  LONG_USERS_KEY,
  Persisted,
  readIdentity,
  readStampedState,
  readStatePoint,
  unpackRecords,
} from '../../../store/state-machine/index.ts';
import { OverlayBackend } from '../../../store/storage/index.ts';
import { recordsOf } from '../data-dir/verified-records.ts';
import { DAMAGES_MAX, type Damage } from './damage.ts';

export interface DatabaseReport {
  readonly damages: readonly Damage[];
  /** Set only if the database is intact. */
  readonly state: DatabaseState | undefined;
  /** True if there is a file. */
  readonly exists: boolean;
}

export interface DatabaseState {
  readonly appliedIndex: number;
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly revision: number;
  /** HashKV at that revision: the same on all members. */
  readonly hash: number;
  readonly keys: number;
  readonly memberCount: number;
  readonly stamped: ReturnType<typeof readStampedState>;
}

const RECORDS_PER_STEP = 10_000;

export function checkDatabase(path: string, progress?: Progress): DatabaseReport {
  if (!existsSync(path)) return { damages: [], state: undefined, exists: false };
  let reader: LmdbFileReader | undefined;
  try {
    progress?.show('checking the pages of the database');
    reader = new LmdbFileReader(path);
    return { ...new DatabaseCheck(reader, path, progress).run(), exists: true };
  } catch (error) {
    if (!(error instanceof DamageError)) throw error;
    const offset = error instanceof CorruptBackendError ? error.offset : reader?.offset;
    const damage = {
      part: 'database',
      file: path,
      offset,
      record: '',
      problem: problemOf(error, path),
    } as const;
    return { damages: [damage], state: undefined, exists: true };
  } finally {
    reader?.close();
  }
}

/** The report names the file by itself. */
function problemOf(error: Error, path: string): string {
  return error instanceof CorruptBackendError
    ? error.reason
    : error.message.replace(`database is damaged: ${path}: `, '');
}

class DatabaseCheck {
  readonly #file: LmdbFileReader;
  readonly #reader: BackendReader;
  readonly #path: string;
  readonly #store: Store;
  readonly #builder: StoreBuilder;
  readonly #damages: Damage[] = [];
  readonly #progress: Progress | undefined;
  #recordCount = 0;

  constructor(reader: LmdbFileReader, path: string, progress: Progress | undefined) {
    this.#progress = progress;
    this.#file = reader;
    this.#reader = recordsOf(reader);
    this.#path = path;
    this.#store = new Store(new OverlayBackend(this.#reader), { hashSeed: 1 });
    this.#builder = this.#store.builder();
  }

  run(): Omit<DatabaseReport, 'exists'> {
    for (const table of TABLES) this.#checkTable(table);
    if (this.#damages.length > 0) return { damages: this.#damages, state: undefined };
    const state = this.#attempt('index', () => this.#stateOf(this.#reader));
    return { damages: this.#damages, state };
  }

  #checkTable(table: Table): void {
    const check = (key: Uint8Array, value: Uint8Array): boolean => {
      this.#recordCount++;
      this.#progress?.show('checking the database', `record ${this.#recordCount}`);
      this.#attempt('database', () => this.#checkRecord(table, key, value), `${table} ${nameOf(key)}`);
      return this.#damages.length < DAMAGES_MAX;
    };
    // Bytes that cannot be read as a list of records end the list.
    this.#attempt('database', () => this.#reader.scan(table, EMPTY_BYTES, undefined, check), table);
  }

  #checkRecord(table: Table, key: Uint8Array, value: Uint8Array): void {
    if (table === 'key') this.#builder.add(key, value);
    else checkOther(table, key, value);
  }

  /** Checks that the records, each of them valid, form a consistent state. */
  #stateOf(reader: BackendReader): DatabaseState | undefined {
    const point = readStatePoint(reader);
    const identity = readIdentity(reader);
    if (point === undefined || identity === undefined) {
      if (this.#isEmpty()) return undefined;
      throw new MalformedError("the record of the applied index or of the member's identity is missing");
    }
    const persisted = new Persisted(new Cluster());
    persisted.restore(reader);
    // A member list that is ahead of Raft may have removed a voter already.
    const isAhead = persisted.ahead?.includesMembers === true;
    const members = new Set<string>();
    reader.scan('members', EMPTY_BYTES, undefined, (key, value) => {
      if (value.length > 0 || isAhead) members.add(BigInt(`0x${key.toHex()}`).toString(16));
      return true;
    });
    for (const id of [...point.confState.voters, ...point.confState.learners]) {
      if (!members.has(id.toString(16)))
        throw new MalformedError(`${id.toString(16)} is a voter, but not a member`);
    }
    const store = this.#store;
    this.#progress?.show('checking the index');
    store.replace(this.#builder);
    store.validate();
    const run = store.hashKv(0);
    while (!run.step(RECORDS_PER_STEP)) this.#progress?.show('hashing the keys', run.share);
    const { revision, keyCount: keys } = store;
    return {
      appliedIndex: point.index,
      ...identity,
      revision,
      hash: run.hash,
      keys,
      memberCount: members.size,
      stamped: readStampedState(reader),
    };
  }

  #isEmpty(): boolean {
    let count = 0;
    for (const table of TABLES) this.#reader.scan(table, EMPTY_BYTES, undefined, () => ++count === 0);
    return count === 0;
  }

  #attempt<T>(part: Damage['part'], check: () => T, record = ''): T | undefined {
    try {
      return check();
    } catch (error) {
      // A damaged file may trip any assertion, so everything but a system error counts as damage.
      if ((error as NodeJS.ErrnoException).syscall !== undefined) throw error;
      const problem = problemOf(error as Error, this.#path);
      const place = part === 'index' ? undefined : this.#file.offset;
      this.#damages.push({ part, file: this.#path, offset: place, record, problem });
      return undefined;
    }
  }
}

const META_KEYS = [
  'applied',
  'identity',
  'conf_state',
  'cluster_version',
  'protocol_changed_at',
  'downgrade',
  'etcd_peers',
  'scheduledCompactRev',
  'finishedCompactRev',
];

function checkOther(table: Exclude<Table, 'key'>, key: Uint8Array, value: Uint8Array): void {
  switch (table) {
    case 'meta':
      return must(META_KEYS.includes(decodeUtf8(key, 0, key.length)), 'unknown record');
    case 'lease':
      return must(
        BigInt.asUintN(64, LeaseRecord.decode(value).id) === numberOf(key),
        "the lease's ID does not match its key",
      );
    case 'members':
      return must(
        value.length === 0 || Member.decode(value).id === numberOf(key),
        "the member's ID does not match its key",
      );
    case 'alarm':
      return void AlarmMember.decode(key);
    case 'auth':
      return checkAuth(key, value);
  }
}

function checkAuth(key: Uint8Array, value: Uint8Array): void {
  const letter = String.fromCharCode(key[0]!);
  const name = key.subarray(1);
  if (letter === 'u')
    must(equalBytes(User.decodeUnchecked(value).name, name), "the user's name does not match its key");
  else if (letter === 'r')
    must(equalBytes(Role.decode(value).name, name), "the role's name does not match its key");
  else if (equalBytes(key, LONG_USERS_KEY))
    for (const user of unpackRecords(value)) User.decodeUnchecked(user);
  else if (equalBytes(key, LONG_ROLES_KEY)) for (const role of unpackRecords(value)) Role.decode(role);
  else must(letter === 'e', 'unknown record');
}

function must(condition: boolean, problem: string): void {
  if (!condition) throw new MalformedError(problem);
}

function numberOf(key: Uint8Array): bigint {
  return BigInt(`0x${key.toHex()}`);
}

function nameOf(key: Uint8Array): string {
  const text = decodeUtf8(key, 0, key.length);
  return /^[\x20-\x7e]+$/.test(text) ? text : key.toHex();
}
