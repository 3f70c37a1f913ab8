/**
 * Callers are identified by name, as with certificates, so there are no tokens to lose when a member crashes.
 */

import { type LoginOptions, Logins, type Member } from '../../member/server/index.js';
import type { Credentials } from '../../store/auth/index.js';

export class KnownCallers extends Logins {
  readonly #member: Member;

  constructor(member: Member, options: LoginOptions) {
    super(member, options);
    this.#member = member;
  }

  override known(token: string): Credentials {
    return { user: token, revision: this.#member.machine.auth.revision };
  }
}
