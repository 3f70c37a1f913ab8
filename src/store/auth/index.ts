/**
 * Users, roles, permissions and simple tokens, with the same behaviour as in etcd. The state machine applies committed
 * changes to them and persists the users and roles.
 *
 * Start with `auth-store.ts`. `permission-set.ts` decides whether a user may access a range of keys, and
 * `simple-tokens.ts` keeps the tokens of authenticated users in memory.
 */
export {
  type Access,
  type AuthRefusal,
  AuthStore,
  type Credentials,
  type Permission,
  ROOT,
  type Role,
  type User,
} from './auth-store.ts';
export { isGrantable, isOpenEnd, PermissionSet } from './permission-set.ts';
export { randomTokenPart, SIMPLE_TOKEN_BYTES, SimpleTokens, tokenIndex } from './simple-tokens.ts';
