/**
 * Verifies that a certificate chains to a trusted authority, with the rules and error texts of Go's
 * `crypto/x509`.
 *
 * OpenSSL, which Node.js uses, has different rules: it requires a root at the end, treats a certificate with
 * its issuer's name as self-signed, and checks the leaf's key usage. `docs/decisions` explains why we verify
 * chains ourselves.
 */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { AuthorityPool } from './authority-pool.ts';
import { hostMismatchText, isForHost } from './certificate-names.ts';
import { SIGNATURE_CHECKS_MAX } from './limits.ts';
import { constraintProblem } from './name-constraints.ts';
import type { ParsedCertificate } from './parsed-certificate.ts';
import { arePoliciesValid } from './policies.ts';

/** The purpose for which a certificate is shown. */
export type Purpose = 'client' | 'server';

/** Object identifiers of extended key usages, in hexadecimal. */
const ANY_USAGE = '551d2500';
const USAGES: Readonly<Record<Purpose, string>> = {
  server: '2b06010505070301',
  client: '2b06010505070302',
};

const CURVES: ReadonlySet<string | undefined> = new Set([
  'secp224r1',
  'prime256v1',
  'secp384r1',
  'secp521r1',
]);
const RSA_BITS_MIN = 1024;

const UNKNOWN_AUTHORITY = 'x509: certificate signed by unknown authority';

/** Ordered from the leaf to a trusted certificate. */
type Chain = readonly ParsedCertificate[];

/** Returns why Go would reject the certificate's key, or undefined if it would accept it. */
export function keyProblem(certificate: X509Certificate): string | undefined {
  let key: KeyObject;
  try {
    key = certificate.publicKey;
  } catch {
    return 'x509: unsupported public key';
  }
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = key;
  if (type === 'ed25519' || (type === 'ec' && CURVES.has(details?.namedCurve))) return undefined;
  if (type !== 'rsa') return `x509: unsupported public key (${details?.namedCurve ?? type})`;
  const bits = details?.modulusLength ?? 0;
  return bits >= RSA_BITS_MIN ? undefined : `crypto/rsa: ${bits}-bit keys are insecure`;
}

function timeText(ms: number): string {
  return Number.isNaN(ms) ? 'an unknown time' : new Date(ms).toISOString().replace(/\.\d+/, '');
}

function nameOf({ source }: ParsedCertificate): string {
  const part = (key: string): string | undefined =>
    new RegExp(`^${key}=(.*)$`, 'm').exec(source.subject ?? '')?.[1];
  return part('CN') ?? part('O') ?? `serial:${BigInt(`0x${source.serialNumber}`)}`;
}

class ChainBuilder {
  readonly #authorities: AuthorityPool;
  readonly #shown: AuthorityPool;
  readonly #nowMs: number;
  #checks = 0;
  /** Why the last otherwise matching authority was rejected. */
  problem: string | undefined;

  constructor(authorities: AuthorityPool, shown: AuthorityPool, nowMs: number) {
    this.#authorities = authorities;
    this.#shown = shown;
    this.#nowMs = nowMs;
  }

  /** Yields every chain that begins with `chain`. */
  *build(chain: Chain): Generator<Chain> {
    const last = chain.at(-1)!;
    let hint = '';
    for (const isTrusted of [true, false]) {
      const pool = isTrusted ? this.#authorities : this.#shown;
      for (const issuer of pool.issuersOf(last)) {
        if (++this.#checks > SIGNATURE_CHECKS_MAX) {
          this.problem = 'x509: signature check attempts limit reached while verifying certificate chain';
          return;
        }
        if (isIn(chain, issuer)) continue;
        const unsigned = signingProblem(last, issuer);
        const problem = unsigned ?? this.validityProblem(issuer, chain, isTrusted);
        if (problem === undefined) {
          const longer = [...chain, issuer];
          if (isTrusted) yield longer;
          else yield* this.build(longer);
          continue;
        }
        if (unsigned === undefined) this.problem = problem;
        hint ||= ` (possibly because of ${JSON.stringify(problem)} while trying to verify candidate authority certificate ${JSON.stringify(nameOf(issuer))})`;
      }
    }
    this.problem ??= `${UNKNOWN_AUTHORITY}${hint}`;
  }

  /** Why the certificate may not come after the chain (or be its beginning). */
  validityProblem(certificate: ParsedCertificate, chain: Chain, isTrusted: boolean): string | undefined {
    const { basicConstraints, validFromMs, validToMs } = certificate;
    if (certificate.hasUnknownCritical) return 'x509: unhandled critical extension';
    const now = this.#nowMs;
    // The test is negated so that an unparsable time is invalid.
    if (!(now >= validFromMs && now <= validToMs)) {
      const limit = now < validFromMs ? `before ${timeText(validFromMs)}` : `after ${timeText(validToMs)}`;
      return `x509: certificate has expired or is not yet valid: current time ${timeText(now)} is ${limit}`;
    }
    if (chain.length > 0 && !isTrusted && basicConstraints?.isAuthority !== true) {
      return 'x509: certificate is not authorized to sign other certificates';
    }
    const between = chain.length - 1;
    if (basicConstraints?.pathLength !== undefined && between > basicConstraints.pathLength) {
      return 'x509: too many intermediates for path length constraint';
    }
    return undefined;
  }
}

/** Detects cycles of cross-signed certificates. */
function isIn(chain: Chain, issuer: ParsedCertificate): boolean {
  return chain.some(
    ({ subject, publicKeyInfo, names }) =>
      subject === issuer.subject &&
      publicKeyInfo === issuer.publicKeyInfo &&
      names?.text === issuer.names?.text,
  );
}

/** The issuer whose signature was last verified. Unlike trust and validity, a signature does not change. */
const signers = new WeakMap<ParsedCertificate, ParsedCertificate>();

function signingProblem(certificate: ParsedCertificate, issuer: ParsedCertificate): string | undefined {
  const { basicConstraints, version, maySignCertificates } = issuer;
  // Certificates before version 3 cannot say that they are an authority's.
  const isAuthority = basicConstraints === undefined ? version < 3 : basicConstraints.isAuthority;
  if (!isAuthority || !maySignCertificates) {
    return 'x509: invalid signature: parent certificate cannot sign this kind of certificate';
  }
  if (signers.get(certificate) === issuer) return undefined;
  const problem = certificate.signatureProblem ?? keyProblem(issuer.source);
  if (problem !== undefined) return problem;
  if (!certificate.source.verify(issuer.source.publicKey)) return 'x509: verification error';
  signers.set(certificate, issuer);
  return undefined;
}

/** Each authority that names usages allows no other one below it. */
function isFor(chain: Chain, purpose: Purpose): boolean {
  return chain.every(
    ({ extendedUsages }) =>
      extendedUsages.length === 0 ||
      extendedUsages.includes(ANY_USAGE) ||
      extendedUsages.includes(USAGES[purpose]),
  );
}

/** A certificate's name constraints apply to all certificates before it in the chain. */
function chainConstraintProblem(chain: Chain): string | undefined {
  for (const [i, { nameConstraints }] of chain.entries()) {
    if (nameConstraints === undefined) continue;
    for (const { names } of chain.slice(0, i)) {
      const problem = names === undefined ? undefined : constraintProblem(names, nameConstraints);
      if (problem !== undefined) return problem;
    }
  }
  return undefined;
}

function chainProblem(chain: Chain, purpose: Purpose): string | undefined {
  if (!arePoliciesValid(chain))
    return 'x509: no valid chains built: 1 candidate chains with invalid policies';
  if (!isFor(chain, purpose)) return 'x509: certificate specifies an incompatible key usage';
  const problem = chainConstraintProblem(chain);
  if (problem === undefined) return undefined;
  return `x509: a root or intermediate certificate is not authorized to sign for this name: ${problem}`;
}

export interface Expectation {
  readonly purpose: Purpose;
  /** The host whose certificate it must be; default: any. */
  readonly host?: string;
}

/**
 * Returns why the first presented certificate is not trusted, or undefined if it is. The others are
 * intermediates, in any order.
 */
export function verificationProblem(
  shown: Chain,
  authorities: AuthorityPool,
  { purpose, host }: Expectation,
  nowMs: number,
): string | undefined {
  const [leaf, ...others] = shown as [ParsedCertificate, ...ParsedCertificate[]];
  const builder = new ChainBuilder(authorities, new AuthorityPool(others), nowMs);
  const invalid = builder.validityProblem(leaf, [], false);
  if (invalid !== undefined) return invalid;
  if (host !== undefined && !isForHost(leaf, host)) return hostMismatchText(leaf, host);
  // A certificate in the pool is trusted regardless of its signature.
  if (authorities.has(leaf)) return chainProblem([leaf], purpose);
  let problem: string | undefined;
  for (const chain of builder.build([leaf])) {
    const found = chainProblem(chain, purpose);
    if (found === undefined) return undefined;
    problem ??= found;
  }
  return problem ?? builder.problem ?? UNKNOWN_AUTHORITY;
}
