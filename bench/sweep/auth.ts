/** Logins, tokens, and the checks and changes of permissions. */
import { equal, ok } from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RANGE } from '../../src/clients/bench/index.ts';
import { AUTH_METHODS as AUTH } from '../../src/clients/client/index.ts';
import { PermissionType } from '../../src/rpc/wire/index.ts';
import { tempDir } from '../../tests/support/harness/index.ts';
import { type Client, inParallel } from './client.ts';
import { bytes, newNumber, padded, scaled, scattered, sizes, under } from './data.ts';
import {
  ALONE,
  type Group,
  oncePerServer,
  READERS,
  type Row,
  row,
  type Traits,
  WRITER,
  WRITERS,
} from './row.ts';

const password = 'secret';

const folderOf = (name: string, i: number): string => `/${name}/${padded(i)}/`;
const APP_KEY = `${folderOf('app', 0)}x`;

async function logIn(client: Client, name: string): Promise<Client> {
  return client.withToken((await client.call(AUTH.authenticate, { name, password })).token);
}

function permit(root: Client, name: string, i: number): Promise<unknown> {
  const perm = { permType: PermissionType.READWRITE, ...under(folderOf(name, i)) };
  return root.call(AUTH.roleGrantPermission, { name, perm });
}

/** A user, and a role of the same name that may use so many folders. */
async function addTenant(root: Client, name: string, folders: number): Promise<void> {
  await root.call(AUTH.userAdd, { name, password });
  await root.call(AUTH.roleAdd, { name });
  await root.call(AUTH.userGrantRole, { user: name, role: name });
  await inParallel(folders, 8, (i) => permit(root, name, i));
}

/** Resolves with the client of root. */
const enableAuth = oncePerServer(async ({ client }) => {
  await addTenant(client, 'app', 1);
  await addTenant(client, 'root', 0);
  await client.put(APP_KEY);
  await client.call(AUTH.authEnable, {});
  return logIn(client, 'root');
});

const logInAndGet: Row['prepare'] =
  ({ client }) =>
  async () =>
    (await logIn(client, 'app')).get(APP_KEY);

function permissionRows(count: number): Row[] {
  const name = `wide-${count}`;
  const add = oncePerServer(async (server) => addTenant(await enableAuth(server), name, count));
  const keyAt = (i: number): string => `${folderOf(name, scattered(i, count))}x`;
  type Step = (user: Client, i: number, root: Client) => Promise<unknown>;
  const wide = (title: string, traits: Traits, step: Step): Row =>
    row(`auth/${title}/${count}`, traits, async (server) => {
      await add(server);
      const [user, root] = [await logIn(server.client, name), await enableAuth(server)];
      return (i) => step(user, i, root);
    });
  const get: Step = (user, i) => user.call(RANGE, { key: bytes(keyAt(i)) });
  return [
    wide('get-with-permissions', READERS, get),
    wide('put-with-permissions', WRITERS, (user, i) => user.put(keyAt(i))),
    wide('role-get', READERS, (_user, _i, root) =>
      root.checked(AUTH.roleGet, { role: name }, ({ perm }) => equal(perm.length, count)),
    ),
    wide('grant-permission-and-get', WRITER, async (user, i, root) => {
      await permit(root, name, i % count);
      await get(user, i, root);
    }),
  ];
}

function userRows(count: number): Row[] {
  const crowded = (title: string, traits: Traits, step: (root: Client) => Promise<unknown>): Row =>
    row(`auth/${title}/${count}`, traits, async (server) => {
      const root = await enableAuth(server);
      const { users } = await root.call(AUTH.userList, {});
      for (let i = users.filter((name) => name.startsWith('member-')).length; i < count; i++) {
        await root.call(AUTH.userAdd, { name: `member-${i}`, options: { noPassword: true } });
        await root.call(AUTH.userGrantRole, { user: `member-${i}`, role: 'app' });
      }
      return () => step(root);
    });
  return [
    crowded('user-list', READERS, (root) =>
      root.checked(AUTH.userList, {}, ({ users }) => ok(users.length > count)),
    ),
    crowded('add-and-delete-role-beside-users', WRITER, async (root) => {
      await root.call(AUTH.roleAdd, { name: 'brief' });
      await root.call(AUTH.roleDelete, { role: 'brief' });
    }),
  ];
}

/** Such a put needs the permission for every key of the lease. */
function leasedPut(count: number): Row {
  const keyAt = (i: number): string => `${folderOf('app', 0)}leased-${i % count}`;
  return row(`auth/put-with-lease-of-keys/${count}`, WRITER, async (server) => {
    const root = await enableAuth(server);
    const lease = await root.grant();
    await root.fill(count, (i) => [keyAt(i), bytes('x')], { lease });
    const user = await logIn(server.client, 'app');
    return (i) => user.put(keyAt(i), bytes('x'), { lease });
  });
}

function jwtGroup(method: string, privateKey: string | Buffer): Group {
  const file = join(tempDir('sweep'), 'key.pem');
  writeFileSync(file, privateKey);
  return {
    // At its usual cost, bcrypt would hide the signature.
    options: { flags: [`--auth-token=jwt,priv-key=${file},sign-method=${method},ttl=1h`, '--bcrypt-cost=4'] },
    fill: enableAuth,
    rows: [
      row(`jwt/${method}-login-and-get/1`, READERS, logInAndGet),
      row(`jwt/${method}-get/1`, READERS, async ({ client }) => {
        const user = await logIn(client, 'app');
        return () => user.get(APP_KEY);
      }),
    ],
  };
}

export function authGroups(): Group[] {
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
  const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  const rows = [
    row('auth/login/1', ALONE, logInAndGet),
    row('auth/add-user-with-password/1', ALONE, async (server) => {
      const root = await enableAuth(server);
      return () => root.call(AUTH.userAdd, { name: `user-${newNumber()}`, password });
    }),
    ...sizes(10, 1000).flatMap(permissionRows),
    ...sizes(10, 500).flatMap(userRows),
    leasedPut(scaled(20_000)),
  ];
  return [
    { fill: enableAuth, rows },
    jwtGroup('RS256', rsa.export({ format: 'pem', type: 'pkcs1' })),
    jwtGroup('ES256', ec.export({ format: 'pem', type: 'sec1' })),
  ];
}
