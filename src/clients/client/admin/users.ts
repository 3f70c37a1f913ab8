/** Users, roles, and whether the cluster asks for them. */
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { type Permission, PermissionType } from '../../../rpc/wire/index.ts';
import type { CallOptions } from '../engine/call-options.ts';
import { invalidArgument } from '../errors.ts';
import { ALL_FOLLOWING, decodeKey, encodeKey, type Key, type KeyRange, rangeOfPrefix } from '../keys/key.ts';
import type { Rpcs } from '../rpc/rpc.ts';

/** The users of the cluster. */
export class Users {
  readonly #rpc: Rpcs;

  /** @internal */
  constructor(rpc: Rpcs) {
    this.#rpc = rpc;
  }

  async list(options?: CallOptions): Promise<readonly string[]> {
    return (await this.#rpc.auth.userList({}, options)).users;
  }

  /** The roles of a user. */
  async roles(name: string, options?: CallOptions): Promise<readonly string[]> {
    return (await this.#rpc.auth.userGet({ name }, options)).roles;
  }

  /** Adds a user. A user without a password can only authenticate by client certificate. */
  async add(name: string, password: string | undefined, options?: CallOptions): Promise<void> {
    const noPassword = password === undefined;
    await this.#rpc.auth.userAdd({ name, password: password ?? '', options: { noPassword } }, options);
  }

  async remove(name: string, options?: CallOptions): Promise<void> {
    await this.#rpc.auth.userDelete({ name }, options);
  }

  async changePassword(name: string, password: string, options?: CallOptions): Promise<void> {
    await this.#rpc.auth.userChangePassword({ name, password }, options);
  }

  async grant(name: string, role: string, options?: CallOptions): Promise<void> {
    await this.#rpc.auth.userGrantRole({ user: name, role }, options);
  }

  async revoke(name: string, role: string, options?: CallOptions): Promise<void> {
    await this.#rpc.auth.userRevokeRole({ name, role }, options);
  }
}

export type Access = 'read' | 'write' | 'readwrite';

/** One key, all keys with a prefix, or the keys from `from` up to but excluding `to`. */
export type KeySelection =
  { readonly key: Key } | { readonly prefix: Key } | { readonly from: Key; readonly to?: Key | undefined };

export interface RolePermission {
  readonly access: Access;
  readonly from: string;
  /** The end of the range, exclusive. Undefined for the single key `from`; `'\u0000'` for a range without an end. */
  readonly to: string | undefined;
}

const ACCESS_TYPES: Readonly<Record<Access, PermissionType>> = {
  read: PermissionType.READ,
  write: PermissionType.WRITE,
  readwrite: PermissionType.READWRITE,
};

/** The roles of the cluster and their permissions. */
export class Roles {
  readonly #rpc: Rpcs;

  /** @internal */
  constructor(rpc: Rpcs) {
    this.#rpc = rpc;
  }

  async list(options?: CallOptions): Promise<readonly string[]> {
    return (await this.#rpc.auth.roleList({}, options)).roles;
  }

  async permissions(role: string, options?: CallOptions): Promise<RolePermission[]> {
    return (await this.#rpc.auth.roleGet({ role }, options)).perm.map(permissionOf);
  }

  async add(name: string, options?: CallOptions): Promise<void> {
    await this.#rpc.auth.roleAdd({ name }, options);
  }

  async remove(role: string, options?: CallOptions): Promise<void> {
    await this.#rpc.auth.roleDelete({ role }, options);
  }

  async grant(name: string, access: Access, keys: KeySelection, options?: CallOptions): Promise<void> {
    const permType = ACCESS_TYPES[access] as PermissionType | undefined;
    if (permType === undefined)
      throw invalidArgument(
        `the access must be 'read', 'write' or 'readwrite', not ${JSON.stringify(access)}`,
      );
    await this.#rpc.auth.roleGrantPermission({ name, perm: { permType, ...rangeOf(keys) } }, options);
  }

  async revoke(role: string, keys: KeySelection, options?: CallOptions): Promise<void> {
    await this.#rpc.auth.roleRevokePermission({ role, ...rangeOf(keys) }, options);
  }
}

const SELECTIONS = ['key', 'prefix', 'from', 'from,to'];

function rangeOf(keys: KeySelection): KeyRange {
  // With an ignored name, a permission could cover more keys than were meant.
  const names = Object.keys(Object(keys)).sort().join();
  if (!SELECTIONS.includes(names)) {
    throw invalidArgument('the keys of a permission must be { key }, { prefix }, { from } or { from, to }');
  }
  if ('key' in keys) return { key: encodeKey(keys.key), rangeEnd: EMPTY_BYTES };
  if ('prefix' in keys) return rangeOfPrefix(encodeKey(keys.prefix));
  return { key: encodeKey(keys.from), rangeEnd: keys.to === undefined ? ALL_FOLLOWING : encodeKey(keys.to) };
}

function permissionOf({ permType, key, rangeEnd }: Permission): RolePermission {
  const access = (Object.keys(ACCESS_TYPES) as Access[]).find((name) => ACCESS_TYPES[name] === permType);
  return {
    access: access ?? 'read',
    from: decodeKey(key),
    to: rangeEnd.length === 0 ? undefined : decodeKey(rangeEnd),
  };
}

/** Turns authentication on and off. */
export class Auth {
  readonly #rpc: Rpcs;

  /** @internal */
  constructor(rpc: Rpcs) {
    this.#rpc = rpc;
  }

  /** Requires all clients to authenticate. A user `root` with the role `root` must exist. */
  async enable(options?: CallOptions): Promise<void> {
    await this.#rpc.auth.authEnable({}, options);
  }

  async disable(options?: CallOptions): Promise<void> {
    await this.#rpc.auth.authDisable({}, options);
  }

  async isEnabled(options?: CallOptions): Promise<boolean> {
    return (await this.#rpc.auth.authStatus({}, options)).enabled;
  }
}
