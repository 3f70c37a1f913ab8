import { createRequire } from 'node:module';

/** bcrypt on the main thread, for the rare log entry with a password in plain text. The native module is loaded only then. */
export function hashPasswordSync(password: string, cost = 10): Uint8Array {
  const { hashSync } = createRequire(import.meta.url)('bcrypt') as typeof import('bcrypt');
  return new TextEncoder().encode(hashSync(password, cost));
}
