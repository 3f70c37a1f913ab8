/** The service Auth by its messages. */
import type { CallOptions } from '../call-options.ts';
import type {
  IAuthDisableResponse,
  IAuthEnableResponse,
  IAuthenticateRequest,
  IAuthenticateResponse,
  IAuthRoleAddRequest,
  IAuthRoleAddResponse,
  IAuthRoleDeleteRequest,
  IAuthRoleDeleteResponse,
  IAuthRoleGetRequest,
  IAuthRoleGetResponse,
  IAuthRoleGrantPermissionRequest,
  IAuthRoleGrantPermissionResponse,
  IAuthRoleListResponse,
  IAuthRoleRevokePermissionRequest,
  IAuthRoleRevokePermissionResponse,
  IAuthStatusResponse,
  IAuthUserAddRequest,
  IAuthUserAddResponse,
  IAuthUserChangePasswordRequest,
  IAuthUserChangePasswordResponse,
  IAuthUserDeleteRequest,
  IAuthUserDeleteResponse,
  IAuthUserGetRequest,
  IAuthUserGetResponse,
  IAuthUserGrantRoleRequest,
  IAuthUserGrantRoleResponse,
  IAuthUserListResponse,
  IAuthUserRevokeRoleRequest,
  IAuthUserRevokeRoleResponse,
} from '../messages/auth.ts';
import type { ICallable } from './connections.ts';

export class AuthClient {
  readonly #client: ICallable;

  constructor(client: ICallable) {
    this.#client = client;
  }

  authEnable(options?: CallOptions): Promise<IAuthEnableResponse> {
    return this.#client.exec('Auth', 'authEnable', {}, options);
  }

  authDisable(options?: CallOptions): Promise<IAuthDisableResponse> {
    return this.#client.exec('Auth', 'authDisable', {}, options);
  }

  authStatus(options?: CallOptions): Promise<IAuthStatusResponse> {
    return this.#client.exec('Auth', 'authStatus', {}, options);
  }

  authenticate(req: IAuthenticateRequest, options?: CallOptions): Promise<IAuthenticateResponse> {
    return this.#client.exec('Auth', 'authenticate', req, options);
  }

  userAdd(req: IAuthUserAddRequest, options?: CallOptions): Promise<IAuthUserAddResponse> {
    return this.#client.exec('Auth', 'userAdd', req, options);
  }

  userGet(req: IAuthUserGetRequest, options?: CallOptions): Promise<IAuthUserGetResponse> {
    return this.#client.exec('Auth', 'userGet', req, options);
  }

  userList(options?: CallOptions): Promise<IAuthUserListResponse> {
    return this.#client.exec('Auth', 'userList', {}, options);
  }

  userDelete(req: IAuthUserDeleteRequest, options?: CallOptions): Promise<IAuthUserDeleteResponse> {
    return this.#client.exec('Auth', 'userDelete', req, options);
  }

  userChangePassword(
    req: IAuthUserChangePasswordRequest,
    options?: CallOptions,
  ): Promise<IAuthUserChangePasswordResponse> {
    return this.#client.exec('Auth', 'userChangePassword', req, options);
  }

  userGrantRole(req: IAuthUserGrantRoleRequest, options?: CallOptions): Promise<IAuthUserGrantRoleResponse> {
    return this.#client.exec('Auth', 'userGrantRole', req, options);
  }

  userRevokeRole(
    req: IAuthUserRevokeRoleRequest,
    options?: CallOptions,
  ): Promise<IAuthUserRevokeRoleResponse> {
    return this.#client.exec('Auth', 'userRevokeRole', req, options);
  }

  roleAdd(req: IAuthRoleAddRequest, options?: CallOptions): Promise<IAuthRoleAddResponse> {
    return this.#client.exec('Auth', 'roleAdd', req, options);
  }

  roleGet(req: IAuthRoleGetRequest, options?: CallOptions): Promise<IAuthRoleGetResponse> {
    return this.#client.exec('Auth', 'roleGet', req, options);
  }

  roleList(options?: CallOptions): Promise<IAuthRoleListResponse> {
    return this.#client.exec('Auth', 'roleList', {}, options);
  }

  roleDelete(req: IAuthRoleDeleteRequest, options?: CallOptions): Promise<IAuthRoleDeleteResponse> {
    return this.#client.exec('Auth', 'roleDelete', req, options);
  }

  roleGrantPermission(
    req: IAuthRoleGrantPermissionRequest,
    options?: CallOptions,
  ): Promise<IAuthRoleGrantPermissionResponse> {
    return this.#client.exec('Auth', 'roleGrantPermission', req, options);
  }

  roleRevokePermission(
    req: IAuthRoleRevokePermissionRequest,
    options?: CallOptions,
  ): Promise<IAuthRoleRevokePermissionResponse> {
    return this.#client.exec('Auth', 'roleRevokePermission', req, options);
  }
}
