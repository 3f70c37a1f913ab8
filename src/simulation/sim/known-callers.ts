/**
 * Callers are identified by name, as with certificates, so there are no tokens to lose when a member crashes.
 */

import { Logins } from '../../member/server/index.ts';
import type { AuthStore, Credentials } from '../../store/auth/index.ts';

export class KnownCallers extends Logins {
  readonly #auth: AuthStore;

  constructor(...[member, options]: ConstructorParameters<typeof Logins>) {
    super(member, options);
    this.#auth = member.machine.auth;
  }

  override known(token: string): Credentials {
    return { user: token, revision: this.#auth.revision };
  }
}
