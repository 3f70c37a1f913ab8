/**
 * Users, roles and their permissions (etcd's auth store). Only committed entries change them, so every member decides
 * identically. Each change raises the auth revision, which identifies requests prepared against an older state.
 *
 * Names are compared as strings of code points decoded from UTF-8, and are listed in byte order.
 */
import {
  assert,
  clipSpans,
  compareBytes,
  encodeLossless,
  equalBytes,
  type KeySpan,
} from '../../base/stdx/index.ts';
import { addAsEtcd } from './permission-order.ts';
import { isGrantable, PermissionSet } from './permission-set.ts';

/** The user who must exist to enable auth, and the role that may do everything. */
export const ROOT = 'root';

/** `none`: a type that this version does not know; it grants nothing. */
export type Access = 'read' | 'write' | 'readwrite' | 'none';

export interface Permission {
  readonly access: Access;
  readonly key: Uint8Array;
  /** Empty for a single key, or one zero byte for an open end. */
  readonly rangeEnd: Uint8Array;
}

export interface User {
  readonly name: string;
  /** A bcrypt hash; opaque here. Empty for a user who can log in by certificate only. */
  readonly passwordHash: Uint8Array;
  readonly noPassword: boolean;
  /** Sorted. */
  readonly roles: readonly string[];
}

export interface Role {
  readonly name: string;
  /** Sorted by key. */
  readonly permissions: readonly Permission[];
}

/** A caller: its user, and the auth revision of its token. */
export interface Credentials {
  readonly user: string;
  readonly revision: number;
  /** True if `revision` follows that of the store for as long as the caller's certificate counts. */
  readonly isRenewed?: boolean;
}

/** Why a change or an access is rejected. The API provides the error texts. */
export type AuthRefusal =
  | 'root-user-missing'
  | 'root-role-missing'
  | 'user-exists'
  | 'user-empty'
  | 'user-not-found'
  | 'role-exists'
  | 'role-empty'
  | 'role-not-found'
  | 'role-not-granted'
  | 'permission-not-granted'
  | 'invalid-management'
  | 'permission-denied'
  | 'old-revision';

interface Granted {
  /** Has the role that may do everything. */
  readonly isRoot: boolean;
  readonly read: PermissionSet;
  readonly write: PermissionSet;
}

function compareNames(a: string, b: string): number {
  return compareBytes(encodeLossless(a), encodeLossless(b));
}

export class AuthStore {
  readonly #users = new Map<string, User>();
  readonly #roles = new Map<string, Role>();
  /** The merged permissions of each user, computed on first use. */
  readonly #granted = new Map<string, Granted>();
  /** See {@link serialOf}. */
  readonly #serials = new Map<string, number>();
  #enabled = false;
  #revision = 1;
  #switchCount = 0;
  /** Grows whenever a permission may have changed. Unlike the revision, it also counts enabling and restoring. */
  changeCount = 0;
  /** They are called, in the middle of applying an entry, when a user or a role has changed. */
  readonly listeners = new Set<{ onAuthChange(): void }>();

  /** How often auth was enabled or disabled in this process. */
  get switchCount(): number {
    return this.#switchCount;
  }

  get enabled(): boolean {
    return this.#enabled;
  }

  get revision(): number {
    return this.#revision;
  }

  /** Replaces all content with the persisted state. */
  restore(enabled: boolean, revision: number, users: Iterable<User>, roles: Iterable<Role>): void {
    assert(revision >= 1, 'the auth revision begins with 1');
    this.#enabled = enabled;
    this.#revision = revision;
    const before = new Map(this.#users);
    this.#users.clear();
    this.#roles.clear();
    this.#granted.clear();
    this.changeCount++;
    for (const user of users) {
      this.#users.set(user.name, user);
      const hash = before.get(user.name)?.passwordHash;
      if (hash === undefined || !equalBytes(hash, user.passwordHash))
        this.#serials.set(user.name, this.changeCount);
    }
    for (const name of before.keys()) if (!this.#users.has(name)) this.#serials.delete(name);
    for (const role of roles) this.#roles.set(role.name, role);
    for (const listener of this.listeners) listener.onAuthChange();
  }

  enable(): AuthRefusal | undefined {
    if (this.#enabled) return undefined;
    const root = this.#users.get(ROOT);
    if (root === undefined) return 'root-user-missing';
    if (!root.roles.includes(ROOT)) return 'root-role-missing';
    this.#enabled = true;
    this.changeCount++;
    this.#switchCount++;
    return undefined;
  }

  disable(): void {
    if (!this.#enabled) return;
    this.#enabled = false;
    this.#switchCount++;
    this.#changed();
  }

  user(name: string): User | undefined {
    return this.#users.get(name);
  }

  /** A number that changes when a user gets another password, or is deleted and created again. It is local to this process. */
  serialOf(name: string): number | undefined {
    return this.#serials.get(name);
  }

  role(name: string): Role | undefined {
    return this.#roles.get(name);
  }

  /** By name. */
  users(): ReadonlyMap<string, User> {
    return this.#users;
  }

  /** By name. */
  roles(): ReadonlyMap<string, Role> {
    return this.#roles;
  }

  userNames(): string[] {
    return [...this.#users.keys()].sort(compareNames);
  }

  roleNames(): string[] {
    return [...this.#roles.keys()].sort(compareNames);
  }

  addUser(name: string, passwordHash: Uint8Array, noPassword: boolean): AuthRefusal | undefined {
    if (name === '') return 'user-empty';
    if (this.#users.has(name)) return 'user-exists';
    this.#users.set(name, { name, passwordHash, noPassword, roles: [] });
    this.#changed();
    this.#serials.set(name, this.changeCount);
    return undefined;
  }

  deleteUser(name: string): AuthRefusal | undefined {
    if (this.#enabled && name === ROOT) return 'invalid-management';
    if (!this.#users.delete(name)) return 'user-not-found';
    this.#serials.delete(name);
    this.#changed();
    return undefined;
  }

  changePassword(name: string, passwordHash: Uint8Array): AuthRefusal | undefined {
    const user = this.#users.get(name);
    if (user === undefined) return 'user-not-found';
    this.#users.set(name, { ...user, passwordHash });
    if (!equalBytes(user.passwordHash, passwordHash)) this.#serials.set(name, ++this.changeCount);
    this.#changed();
    return undefined;
  }

  grantRole(name: string, role: string): AuthRefusal | undefined {
    const user = this.#users.get(name);
    if (user === undefined) return 'user-not-found';
    if (role !== ROOT && !this.#roles.has(role)) return 'role-not-found';
    if (user.roles.includes(role)) return undefined;
    this.#users.set(name, { ...user, roles: [...user.roles, role].sort(compareNames) });
    this.#changed();
    return undefined;
  }

  revokeRole(name: string, role: string): AuthRefusal | undefined {
    if (this.#enabled && name === ROOT && role === ROOT) return 'invalid-management';
    const user = this.#users.get(name);
    if (user === undefined) return 'user-not-found';
    if (!user.roles.includes(role)) return 'role-not-granted';
    this.#users.set(name, { ...user, roles: user.roles.filter((held) => held !== role) });
    this.#changed();
    return undefined;
  }

  addRole(name: string): AuthRefusal | undefined {
    if (name === '') return 'role-empty';
    if (this.#roles.has(name)) return 'role-exists';
    this.#roles.set(name, { name, permissions: [] });
    this.#changed();
    return undefined;
  }

  /** Also revokes the role from all its users. */
  deleteRole(name: string): AuthRefusal | undefined {
    if (this.#enabled && name === ROOT) return 'invalid-management';
    if (!this.#roles.delete(name)) return 'role-not-found';
    for (const user of this.#users.values()) {
      if (!user.roles.includes(name)) continue;
      this.#users.set(user.name, { ...user, roles: user.roles.filter((held) => held !== name) });
    }
    this.#changed();
    return undefined;
  }

  /**
   * Replaces the access of an equal interval only if that is the first permission with its key; otherwise the role has
   * both, and they add up, as in etcd.
   */
  grantPermission(name: string, permission: Permission): AuthRefusal | undefined {
    if (!isGrantable(permission.key, permission.rangeEnd)) return 'invalid-management';
    const role = this.#roles.get(name);
    if (role === undefined) return 'role-not-found';
    let permissions = [...role.permissions];
    const first = permissions.findIndex(({ key }) => compareBytes(key, permission.key) >= 0);
    const found = permissions[first];
    if (
      found !== undefined &&
      equalBytes(found.key, permission.key) &&
      equalBytes(found.rangeEnd, permission.rangeEnd)
    ) {
      permissions[first] = permission;
    } else {
      permissions = addAsEtcd(permissions, permission, (a, b) => compareBytes(a.key, b.key));
    }
    this.#roles.set(name, { name, permissions });
    this.#changed();
    return undefined;
  }

  /** Takes away all permissions for exactly this interval. */
  revokePermission(name: string, key: Uint8Array, rangeEnd: Uint8Array): AuthRefusal | undefined {
    const role = this.#roles.get(name);
    if (role === undefined) return 'role-not-found';
    const permissions = role.permissions.filter(
      (held) => !(equalBytes(held.key, key) && equalBytes(held.rangeEnd, rangeEnd)),
    );
    if (permissions.length === role.permissions.length) return 'permission-not-granted';
    this.#roles.set(name, { name, permissions });
    this.#changed();
    return undefined;
  }

  /** Returns an error unless the caller has root's rights. */
  checkAdmin(caller: Credentials | undefined): AuthRefusal | undefined {
    if (!this.#enabled) return undefined;
    // A certificate without a name belongs to no user.
    if (caller === undefined || caller.user === '') return 'user-empty';
    const user = this.#users.get(caller.user);
    if (user === undefined) return 'user-not-found';
    return user.roles.includes(ROOT) ? undefined : 'permission-denied';
  }

  /** Returns an error unless the caller may read, or write, all keys of the interval. */
  check(
    caller: Credentials | undefined,
    access: 'read' | 'write',
    key: Uint8Array,
    rangeEnd: Uint8Array,
  ): AuthRefusal | undefined {
    if (rangeEnd.length === 0) return this.checkKey(caller, access, key, 0, key.length);
    if (!this.#enabled) return undefined;
    if (caller === undefined) return 'user-empty';
    if (caller.revision < this.#revision) return 'old-revision';
    const granted = this.#grantedTo(caller.user);
    if (granted === undefined) return 'permission-denied';
    return granted.isRoot || granted[access].covers(key, rangeEnd) ? undefined : 'permission-denied';
  }

  /** Like {@link check}, for the single key `buf[start, end)`, which is what nearly every request needs. */
  checkKey(
    caller: Credentials | undefined,
    access: 'read' | 'write',
    buf: Uint8Array,
    start: number,
    end: number,
  ): AuthRefusal | undefined {
    if (!this.#enabled) return undefined;
    if (caller === undefined) return 'user-empty';
    if (caller.revision < this.#revision) return 'old-revision';
    const granted = this.#grantedTo(caller.user);
    if (granted === undefined) return 'permission-denied';
    return granted.isRoot || granted[access].coversKey(buf, start, end) ? undefined : 'permission-denied';
  }

  /** Returns the parts of a span that the caller may read, in order, or an error if the caller is not valid. */
  readable(caller: Credentials | undefined, span: KeySpan): KeySpan[] | AuthRefusal {
    if (!this.#enabled) return clipSpans([span], span);
    if (caller === undefined) return 'user-empty';
    if (caller.revision < this.#revision) return 'old-revision';
    const granted = this.#grantedTo(caller.user);
    if (granted === undefined) return 'permission-denied';
    return clipSpans(granted.isRoot ? [span] : granted.read.spans, span);
  }

  /** True if the user holds the role of root. */
  isRoot(name: string): boolean {
    return this.#users.get(name)?.roles.includes(ROOT) === true;
  }

  #grantedTo(name: string): Granted | undefined {
    const known = this.#granted.get(name);
    if (known !== undefined) return known;
    const user = this.#users.get(name);
    if (user === undefined) return undefined;
    const permissions = user.roles.flatMap((role) => this.#roles.get(role)?.permissions ?? []);
    const granted = {
      isRoot: user.roles.includes(ROOT),
      read: new PermissionSet(
        permissions.filter(({ access }) => access === 'read' || access === 'readwrite'),
      ),
      write: new PermissionSet(
        permissions.filter(({ access }) => access === 'write' || access === 'readwrite'),
      ),
    };
    this.#granted.set(name, granted);
    return granted;
  }

  #changed(): void {
    this.#revision++;
    this.changeCount++;
    this.#granted.clear();
    for (const listener of this.listeners) listener.onAuthChange();
  }
}
