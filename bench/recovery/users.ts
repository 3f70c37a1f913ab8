import { call, callUnary, type LoadConnection } from '../../src/clients/bench/index.ts';
import { AUTH_METHODS } from '../../src/clients/client/index.ts';
import { AuthenticateRequest, AuthenticateResponse } from '../../src/rpc/wire/index.ts';

export const PASSWORD = 'made-up';
export const LOGIN_DEADLINE_MS = 5000;

/** Adds the user `root`, and turns authentication on. */
export async function enableAuth(connection: LoadConnection): Promise<void> {
  await call(connection, AUTH_METHODS.userAdd, { name: 'root', password: PASSWORD });
  await call(connection, AUTH_METHODS.roleAdd, { name: 'root' });
  await call(connection, AUTH_METHODS.userGrantRole, { user: 'root', role: 'root' });
  await call(connection, AUTH_METHODS.authEnable, {});
}

/** Resolves with the token, or with undefined if the login fails. */
export function logIn(connection: LoadConnection, name: string): Promise<string | undefined> {
  const request = AuthenticateRequest.toBytes({ name, password: PASSWORD });
  return callUnary(connection, AUTH_METHODS.authenticate.path, request, undefined, LOGIN_DEADLINE_MS).then(
    (response) => AuthenticateResponse.decode(response).token,
    () => undefined,
  );
}
