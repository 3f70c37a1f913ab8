/** Callers that log in by a certificate. */
import type { ClientCertificate } from '../../../../base/platform/index.ts';
import { type ServerCall, Status } from '../../../../rpc/transport/index.ts';
import type { Refusal } from '../../../../rpc/wire/index.ts';
import type { AuthStore, Credentials } from '../../../../store/auth/index.ts';

/** As in etcd, this excludes calls marked as coming from a gateway, whose certificate is the gateway's. */
function certificateOf(call: ServerCall): ClientCertificate | undefined {
  const { certificate } = call;
  return certificate === undefined || call.metadata('grpcgateway-accept') !== undefined
    ? undefined
    : certificate;
}

function counts(auth: AuthStore, { name, role }: ClientCertificate): boolean {
  return role === undefined || auth.user(name)?.roles.includes(role) === true;
}

/**
 * A token grows old with each change of a user or a role, and its client logs in again. A certificate is instead checked
 * again whenever its revision is asked for, so only its withdrawal makes it old.
 */
class CertifiedCaller implements Credentials {
  readonly user: string;
  readonly isRenewed = true;
  readonly #auth: AuthStore;
  readonly #certificate: ClientCertificate;
  #checkedAt: number;

  constructor(auth: AuthStore, certificate: ClientCertificate) {
    this.user = certificate.name;
    this.#auth = auth;
    this.#certificate = certificate;
    this.#checkedAt = auth.revision;
  }

  get revision(): number {
    const auth = this.#auth;
    if (this.#checkedAt !== auth.revision && counts(auth, this.#certificate)) this.#checkedAt = auth.revision;
    return this.#checkedAt;
  }
}

/** Returns the user that the call's certificate names, if the certificate counts. */
export function certifiedCaller(auth: AuthStore, call: ServerCall): Credentials | undefined {
  const certificate = certificateOf(call);
  return certificate && counts(auth, certificate) ? new CertifiedCaller(auth, certificate) : undefined;
}

/** Returns an error if the call has a certificate that the store does not list. Its code keeps clients from trying again. */
export function unlistedRefusal(auth: AuthStore, call: ServerCall): Refusal | undefined {
  const certificate = certificateOf(call);
  if (certificate === undefined || counts(auth, certificate)) return undefined;
  return {
    code: Status.PERMISSION_DENIED,
    message: `etcdserver: permission denied: the certificate has been withdrawn: ${certificate.name} lacks the role ${certificate.role}`,
  };
}
