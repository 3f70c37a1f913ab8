/** Users, roles, and what roles may do. */
import type { CallOptions } from './call-options.ts';
import type { Permission } from './messages/enums.ts';
import { Range, toBuffer } from './range.ts';
import type { AuthClient } from './rpc/auth-client.ts';

export type IPermissionRequest =
  | { permission: keyof typeof Permission; range: Range }
  | { permission: keyof typeof Permission; key: Buffer | string };

export interface IPermissionResult {
  permission: keyof typeof Permission;
  range: Range;
}

function rangeOf(request: IPermissionRequest): { key: Buffer; range_end: Buffer } {
  const range = 'range' in request ? request.range : new Range(toBuffer(request.key));
  return { key: range.start, range_end: range.end };
}

function listOf<T>(value: T | T[]): T[] {
  return Array.isArray(value) ? value : [value];
}

export class Role {
  readonly name: string;
  readonly #client: AuthClient;

  constructor(client: AuthClient, name: string) {
    this.#client = client;
    this.name = name;
  }

  async create(options?: CallOptions): Promise<this> {
    await this.#client.roleAdd({ name: this.name }, options);
    return this;
  }

  async delete(options?: CallOptions): Promise<this> {
    await this.#client.roleDelete({ role: this.name }, options);
    return this;
  }

  /** Revokes the permissions for exactly these ranges. */
  async revoke(req: IPermissionRequest | IPermissionRequest[], options?: CallOptions): Promise<this> {
    const revoke = (one: IPermissionRequest) =>
      this.#client.roleRevokePermission({ role: this.name, ...rangeOf(one) }, options);
    await Promise.all(listOf(req).map(revoke));
    return this;
  }

  async grant(req: IPermissionRequest | IPermissionRequest[], options?: CallOptions): Promise<this> {
    const grant = (one: IPermissionRequest) => {
      const perm = { permType: one.permission, ...rangeOf(one) };
      return this.#client.roleGrantPermission({ name: this.name, perm }, options);
    };
    await Promise.all(listOf(req).map(grant));
    return this;
  }

  async permissions(options?: CallOptions): Promise<IPermissionResult[]> {
    const { perm } = await this.#client.roleGet({ role: this.name }, options);
    return perm.map(({ permType, key, range_end: end }) => ({
      permission: permType,
      range: new Range(key, end),
    }));
  }

  async addUser(user: string | User, options?: CallOptions): Promise<this> {
    await this.#client.userGrantRole({ user: nameOf(user), role: this.name }, options);
    return this;
  }

  async removeUser(user: string | User, options?: CallOptions): Promise<this> {
    await this.#client.userRevokeRole({ name: nameOf(user), role: this.name }, options);
    return this;
  }
}

export class User {
  readonly name: string;
  readonly #client: AuthClient;

  constructor(client: AuthClient, name: string) {
    this.#client = client;
    this.name = name;
  }

  async create(password: string, options?: CallOptions): Promise<this> {
    await this.#client.userAdd({ name: this.name, password }, options);
    return this;
  }

  async setPassword(password: string, options?: CallOptions): Promise<this> {
    await this.#client.userChangePassword({ name: this.name, password }, options);
    return this;
  }

  async delete(options?: CallOptions): Promise<this> {
    await this.#client.userDelete({ name: this.name }, options);
    return this;
  }

  async roles(options?: CallOptions): Promise<Role[]> {
    const { roles } = await this.#client.userGet({ name: this.name }, options);
    return roles.map((role) => new Role(this.#client, role));
  }

  async addRole(role: string | Role, options?: CallOptions): Promise<this> {
    await this.#client.userGrantRole({ user: this.name, role: nameOf(role) }, options);
    return this;
  }

  async removeRole(role: string | Role, options?: CallOptions): Promise<this> {
    await this.#client.userRevokeRole({ name: this.name, role: nameOf(role) }, options);
    return this;
  }
}

function nameOf(named: string | { readonly name: string }): string {
  return typeof named === 'string' ? named : named.name;
}
