/** Trusted or intermediate certificate authorities, indexed by subject. */
import { X509Certificate } from 'node:crypto';
import { type ParsedCertificate, parseCertificate } from './parsed-certificate.ts';

export class AuthorityPool {
  readonly #bySubject = new Map<string, ParsedCertificate[]>();
  readonly #known = new Set<string>();

  constructor(certificates: Iterable<ParsedCertificate> = []) {
    for (const certificate of certificates) this.add(certificate);
  }

  add(certificate: ParsedCertificate): void {
    const { fingerprint256 } = certificate.source;
    if (this.#known.has(fingerprint256)) return;
    this.#known.add(fingerprint256);
    const same = this.#bySubject.get(certificate.subject);
    if (same === undefined) this.#bySubject.set(certificate.subject, [certificate]);
    else same.push(certificate);
  }

  has(certificate: ParsedCertificate): boolean {
    return this.#known.has(certificate.source.fingerprint256);
  }

  /** True if one of the other pool's authorities is also here, even as a renewed certificate, or was signed by one here. */
  vouchesForAny(other: AuthorityPool): boolean {
    return [...other.#bySubject.values()].flat().some((authority) => {
      const { source, subject } = authority;
      const namesakes = this.#bySubject.get(subject) ?? [];
      return (
        namesakes.some((each) => each.source.publicKey.equals(source.publicKey)) ||
        this.issuersOf(authority).some((issuer) => source.verify(issuer.source.publicKey))
      );
    });
  }

  /**
   * All authorities with the certificate's issuer name. There may be one with an old key and one with a new
   * key.
   */
  issuersOf(certificate: ParsedCertificate): readonly ParsedCertificate[] {
    return this.#bySubject.get(certificate.issuer) ?? [];
  }
}

/** Builds a pool from PEM certificates. Throws if one cannot be parsed. */
export function poolOf(blocks: readonly string[]): AuthorityPool {
  return new AuthorityPool(blocks.map((block) => parseCertificate(new X509Certificate(block))));
}
