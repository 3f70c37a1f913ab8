import type { PasswordHasher } from '../../base/platform/index.ts';

/** Loads bcrypt, which is native code, only for the first password, because many stores have no users. */
export function passwordHasher(cost: number): PasswordHasher {
  let loading: Promise<PasswordHasher> | undefined;
  const hasher = (): Promise<PasswordHasher> => {
    loading ??= import('../node/password-hash.ts').then(({ bcryptHasher }) => bcryptHasher(cost));
    return loading;
  };
  return {
    hash: async (password) => (await hasher()).hash(password),
    matches: async (password, stored, hasLeft) => (await hasher()).matches(password, stored, hasLeft),
  };
}
