/**
 * Stores users, roles and the enabled flag in the backend's `auth` table, with etcd's records. The keys are `e` plus a
 * setting, `u` plus a user name and `r` plus a role name. Records with long names share one value. Only changes are
 * written.
 */

import {
  concatBytes,
  decodeLossless,
  EMPTY_BYTES,
  encodeLossless,
  equalBytes,
} from '../../base/stdx/index.ts';
import { PermissionType, Role as WireRole, User as WireUser } from '../../rpc/wire/index.ts';
import type { Access, AuthStore, Permission, Role, User } from '../auth/index.ts';
import type { BackendReader, BackendTransaction } from '../mvcc/index.ts';
import { accessOf } from './apply-auth.ts';
import { isLongName, LONG_ROLES_KEY, LONG_USERS_KEY, packRecords, unpackRecords } from './long-names.ts';

const TABLE = 'auth';
const SETTING = 0x65;
const USER = 0x75;
const ROLE = 0x72;
const ENABLED_KEY = keyOf(SETTING, 'authEnabled');
const REVISION_KEY = keyOf(SETTING, 'authRevision');
/** A value outside etcd's permission type enum. */
const UNKNOWN_PERMISSION_TYPE = 3;

const PERMISSION_TYPES: Record<Access, number> = {
  read: PermissionType.READ,
  write: PermissionType.WRITE,
  readwrite: PermissionType.READWRITE,
  none: UNKNOWN_PERMISSION_TYPE,
};

function keyOf(letter: number, name: string): Uint8Array {
  return concatBytes([Uint8Array.of(letter), encodeLossless(name)]);
}

function bigEndian(value: number): Uint8Array {
  const out = new Uint8Array(8);
  new DataView(out.buffer).setBigUint64(0, BigInt(value));
  return out;
}

export function wirePermission(permission: Permission) {
  const { access, key, rangeEnd } = permission;
  return { permType: PERMISSION_TYPES[access], key, rangeEnd };
}

function encodeUser(user: User): Uint8Array {
  return WireUser.toBytes({
    name: encodeLossless(user.name),
    password: user.passwordHash,
    roles: user.roles,
    options: { noPassword: user.noPassword },
  });
}

function decodeUser(bytes: Uint8Array): User {
  const { name, password, roles, options } = WireUser.decodeUnchecked(bytes);
  return {
    name: decodeLossless(name, 0, name.length),
    passwordHash: password,
    noPassword: options?.noPassword === true,
    roles,
  };
}

function encodeRole(role: Role): Uint8Array {
  return WireRole.toBytes({
    name: encodeLossless(role.name),
    keyPermission: role.permissions.map(wirePermission),
  });
}

function decodeRole(bytes: Uint8Array): Role {
  const { name, keyPermission } = WireRole.decodeUnchecked(bytes);
  return {
    name: decodeLossless(name, 0, name.length),
    permissions: keyPermission.map(({ permType, key, rangeEnd }) => ({
      access: accessOf(permType),
      key,
      rangeEnd,
    })),
  };
}

/** Records are immutable, so one that is the same object as at the last write need not be written again. */
class WrittenRecords<T> {
  readonly #letter: number;
  readonly #longKey: Uint8Array;
  readonly #encode: (record: T) => Uint8Array;
  #written = new Map<string, T>();
  /** The total length of the encoded records. */
  bytes = 0;

  constructor(letter: number, longKey: Uint8Array, encode: (record: T) => Uint8Array) {
    this.#letter = letter;
    this.#longKey = longKey;
    this.#encode = encode;
  }

  take(records: ReadonlyMap<string, T>): void {
    this.#written = new Map(records);
    this.bytes = 0;
    for (const record of records.values()) this.bytes += this.#bytesOf(record);
  }

  #bytesOf(record: T | undefined): number {
    return record === undefined ? 0 : this.#encode(record).length;
  }

  write(tx: BackendTransaction, records: ReadonlyMap<string, T>): void {
    let hasLongChange = false;
    for (const [name, record] of records) {
      const before = this.#written.get(name);
      if (before === record) continue;
      this.bytes += this.#bytesOf(record) - this.#bytesOf(before);
      if (isLongName(name)) hasLongChange = true;
      else tx.put(TABLE, keyOf(this.#letter, name), this.#encode(record));
    }
    for (const [name, record] of this.#written) {
      if (records.has(name)) continue;
      this.bytes -= this.#bytesOf(record);
      if (isLongName(name)) hasLongChange = true;
      else tx.delete(TABLE, keyOf(this.#letter, name));
    }
    if (hasLongChange) this.#writeLong(tx, records);
    this.#written = new Map(records);
  }

  #writeLong(tx: BackendTransaction, records: ReadonlyMap<string, T>): void {
    const long = [...records].filter(([name]) => isLongName(name));
    if (long.length === 0) tx.delete(TABLE, this.#longKey);
    else tx.put(TABLE, this.#longKey, packRecords(long.map(([, record]) => this.#encode(record))));
  }
}

export class PersistedAuth {
  readonly #auth: AuthStore;
  readonly #users = new WrittenRecords<User>(USER, LONG_USERS_KEY, encodeUser);
  readonly #roles = new WrittenRecords<Role>(ROLE, LONG_ROLES_KEY, encodeRole);
  #revision = 1;
  #switchCount = 0;

  constructor(auth: AuthStore) {
    this.#auth = auth;
  }

  /** The bytes of the users and roles that were last written or restored. */
  get bytes(): number {
    return this.#users.bytes + this.#roles.bytes;
  }

  /** Replaces the content of the auth store with that of the backend. */
  restore(backend: BackendReader): void {
    const users = new Map<string, User>();
    const roles = new Map<string, Role>();
    const addUser = (bytes: Uint8Array): void => {
      const user = decodeUser(bytes);
      users.set(user.name, user);
    };
    const addRole = (bytes: Uint8Array): void => {
      const role = decodeRole(bytes);
      roles.set(role.name, role);
    };
    backend.scan(TABLE, EMPTY_BYTES, undefined, (key, value) => {
      // The backend owns the bytes of the view, so they are copied.
      if (key[0] === USER) addUser(value.slice());
      else if (key[0] === ROLE) addRole(value.slice());
      else if (equalBytes(key, LONG_USERS_KEY)) unpackRecords(value.slice()).forEach(addUser);
      else if (equalBytes(key, LONG_ROLES_KEY)) unpackRecords(value.slice()).forEach(addRole);
      return true;
    });
    // Each value is a view that the next read overwrites.
    const isEnabled = backend.get(TABLE, ENABLED_KEY)?.[0] === 1;
    this.#revision = readRevision(backend.get(TABLE, REVISION_KEY));
    this.#auth.restore(isEnabled, this.#revision, users.values(), roles.values());
    this.#switchCount = this.#auth.switchCount;
    this.#users.take(users);
    this.#roles.take(roles);
  }

  write(tx: BackendTransaction): void {
    const auth = this.#auth;
    // Written even if the value is unchanged, so that all members have the same records whenever they commit.
    if (auth.switchCount !== this.#switchCount) {
      this.#switchCount = auth.switchCount;
      tx.put(TABLE, ENABLED_KEY, Uint8Array.of(auth.enabled ? 1 : 0));
    }
    if (auth.revision === this.#revision) return;
    this.#revision = auth.revision;
    tx.put(TABLE, REVISION_KEY, bigEndian(auth.revision));
    this.#users.write(tx, auth.users());
    this.#roles.write(tx, auth.roles());
  }
}

function readRevision(bytes: Uint8Array | undefined): number {
  return bytes === undefined ? 1 : Number(bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n));
}
