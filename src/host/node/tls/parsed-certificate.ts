/**
 * The fields of a certificate by which a chain is verified and which `node:crypto` leaves out (RFC 5280,
 * section 4). Certificates that Go's parser refuses are refused here, too, so that both sides agree.
 */
import type { X509Certificate } from 'node:crypto';
import {
  checkAuthorityAccess,
  checkName,
  checkPublicKeyInfo,
  checkRevocationPoints,
} from './certificate-syntax.ts';
import { DerReader, DerTag, explicitTag, implicitTag } from './der-reader.ts';
import { type GeneralNames, readGeneralNames } from './general-names.ts';
import { type NameConstraints, readNameConstraints } from './name-constraints.ts';
import {
  type Policies,
  readInhibitAnyPolicy,
  readPolicies,
  readPolicyConstraints,
  readPolicyMappings,
} from './policies.ts';
import { signatureProblem } from './signature-algorithm.ts';

/** Content of object identifiers, in hexadecimal. */
const Extension = {
  SUBJECT_KEY_ID: '551d0e',
  KEY_USAGE: '551d0f',
  ALTERNATIVE_NAMES: '551d11',
  BASIC_CONSTRAINTS: '551d13',
  NAME_CONSTRAINTS: '551d1e',
  REVOCATION_POINTS: '551d1f',
  POLICIES: '551d20',
  POLICY_MAPPINGS: '551d21',
  AUTHORITY_KEY_ID: '551d23',
  POLICY_CONSTRAINTS: '551d24',
  EXTENDED_KEY_USAGE: '551d25',
  INHIBIT_ANY_POLICY: '551d36',
  AUTHORITY_ACCESS: '2b06010505070101',
} as const;

const NEVER_CRITICAL: ReadonlySet<string> = new Set([
  Extension.SUBJECT_KEY_ID,
  Extension.AUTHORITY_KEY_ID,
  Extension.AUTHORITY_ACCESS,
]);

/** `keyCertSign`, the sixth bit of the key usage. */
const MAY_SIGN_CERTIFICATES = 0x04;

export interface BasicConstraints {
  readonly isAuthority: boolean;
  /** The greatest number of authorities between this one and the certificate that is shown. */
  readonly pathLength: number | undefined;
}

interface Extensions extends Policies {
  basicConstraints?: BasicConstraints;
  /** False if the key usage is there and does not say so. */
  maySignCertificates: boolean;
  /** Object identifiers in hexadecimal; empty for any. */
  extendedUsages: readonly string[];
  names: GeneralNames | undefined;
  nameConstraints?: NameConstraints;
  /** True if the certificate has a critical extension that we do not understand. */
  hasUnknownCritical: boolean;
}

export interface ParsedCertificate extends Readonly<Extensions> {
  readonly source: X509Certificate;
  readonly version: number;
  /** DER as text, to be compared: names count as equal only byte by byte. */
  readonly subject: string;
  readonly issuer: string;
  readonly publicKeyInfo: string;
  readonly validFromMs: number;
  readonly validToMs: number;
  /** The reason not to rely on the signature; undefined if its algorithm is a good one. */
  readonly signatureProblem: string | undefined;
}

/** Throws for what Go cannot read. */
export function parseCertificate(source: X509Certificate): ParsedCertificate {
  const outer = DerReader.ofSequence(source.raw);
  const signed = new DerReader(outer.take(DerTag.SEQUENCE));
  const versionField = signed.takeIf(explicitTag(0));
  const version = versionField === undefined ? 1 : new DerReader(versionField).takeInteger() + 1;
  if (version < 1 || version > 3) throw new Error('x509: invalid version');
  if (signed.takeBigInteger() < 0n) throw new Error('x509: negative serial number');
  const algorithm = signed.take(DerTag.SEQUENCE);
  if (!algorithm.equals(outer.take(DerTag.SEQUENCE))) {
    throw new Error("x509: inner and outer signature algorithm identifiers don't match");
  }
  outer.takeBits();
  const issuer = signed.next().whole;
  signed.take(DerTag.SEQUENCE); // validity, which Node.js provides
  const [validFromMs, validToMs] = [Date.parse(source.validFrom), Date.parse(source.validTo)];
  if (Number.isNaN(validFromMs + validToMs)) throw new Error('x509: malformed validity');
  const subject = signed.next().whole;
  const publicKeyInfo = signed.next().whole;
  for (const name of [issuer, subject]) checkName(name);
  checkPublicKeyInfo(publicKeyInfo);
  signed.takeIf(0x81); // obsolete unique ids
  signed.takeIf(0x82);
  const extensions = version === 3 ? signed.takeIf(explicitTag(3)) : undefined;
  return {
    source,
    version,
    subject: subject.toString('latin1'),
    issuer: issuer.toString('latin1'),
    publicKeyInfo: publicKeyInfo.toString('latin1'),
    validFromMs,
    validToMs,
    signatureProblem: signatureProblem(algorithm),
    ...readExtensions(extensions),
  };
}

function readExtensions(list: Buffer | undefined): Extensions {
  const found: Extensions = {
    maySignCertificates: true,
    extendedUsages: [],
    names: undefined,
    hasUnknownCritical: false,
  };
  if (list === undefined) return found;
  const seen = new Set<string>();
  for (const extension of DerReader.ofSequence(list).sequences()) {
    const id = extension.takeIdentifier();
    const isCritical = extension.takeOptionalBoolean();
    if (seen.has(id)) throw new Error('x509: certificate contains duplicate extensions');
    seen.add(id);
    if (isCritical && NEVER_CRITICAL.has(id)) throw new Error('x509: extension incorrectly marked critical');
    const isUnderstood = readExtension(found, id, extension.take(DerTag.OCTET_STRING));
    if (isCritical && !isUnderstood) found.hasUnknownCritical = true;
  }
  return found;
}

/** False if a part of it is not understood. */
function readExtension(found: Extensions, id: string, value: Buffer): boolean {
  switch (id) {
    case Extension.BASIC_CONSTRAINTS:
      found.basicConstraints = readBasicConstraints(value);
      return true;
    case Extension.KEY_USAGE: {
      const [bits = 0, more = 0] = new DerReader(value).takeBits();
      // As in Go, a key usage with no bits set is treated as absent.
      found.maySignCertificates = (bits | (more & 0x80)) === 0 || (bits & MAY_SIGN_CERTIFICATES) !== 0;
      return true;
    }
    case Extension.EXTENDED_KEY_USAGE:
      found.extendedUsages = readIdentifiers(value);
      return true;
    case Extension.ALTERNATIVE_NAMES:
      found.names = readGeneralNames(value);
      return !found.names.isEmpty;
    case Extension.NAME_CONSTRAINTS:
      found.nameConstraints = readNameConstraints(value);
      return !found.nameConstraints.hasUnknown;
    default: {
      const read = OTHER_READERS[id];
      Object.assign(found, read?.(value));
      return read !== undefined;
    }
  }
}

/** Those that return nothing only check the syntax. */
const OTHER_READERS: Readonly<Record<string, (value: Buffer) => unknown>> = {
  [Extension.POLICIES]: readPolicies,
  [Extension.POLICY_MAPPINGS]: readPolicyMappings,
  [Extension.POLICY_CONSTRAINTS]: readPolicyConstraints,
  [Extension.INHIBIT_ANY_POLICY]: readInhibitAnyPolicy,
  [Extension.REVOCATION_POINTS]: checkRevocationPoints,
  [Extension.AUTHORITY_ACCESS]: checkAuthorityAccess,
  [Extension.SUBJECT_KEY_ID]: (value) => void new DerReader(value).take(DerTag.OCTET_STRING),
  [Extension.AUTHORITY_KEY_ID]: (value) => void DerReader.ofSequence(value).takeIf(implicitTag(0)),
};

function readBasicConstraints(value: Buffer): BasicConstraints {
  const reader = DerReader.ofSequence(value);
  const isAuthority = reader.takeOptionalBoolean();
  const pathLength = reader.tag === DerTag.INTEGER ? reader.takeInteger() : undefined;
  if (pathLength !== undefined && pathLength < 0) throw new Error('x509: invalid basic constraints');
  return { isAuthority, pathLength };
}

function readIdentifiers(value: Buffer): string[] {
  const reader = DerReader.ofSequence(value);
  const ids: string[] = [];
  while (!reader.isAtEnd) ids.push(reader.takeIdentifier());
  return ids;
}
