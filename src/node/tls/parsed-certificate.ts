/**
 * The fields of a certificate by which a chain is judged and which `node:crypto` leaves out (RFC 5280, section 4).
 * Certificates that Go's parser refuses are refused here, too: one that one side cannot read is none.
 */
import type { X509Certificate } from 'node:crypto';
import { DerReader, DerTag, explicitTag } from './der-reader.js';
import { type GeneralNames, readGeneralNames } from './general-names.js';
import { type NameConstraints, readNameConstraints } from './name-constraints.js';
import { signatureProblem } from './signature-algorithm.js';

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

/** Read, but nothing here depends on them. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set([
  Extension.REVOCATION_POINTS,
  Extension.POLICIES,
  Extension.POLICY_MAPPINGS,
  Extension.INHIBIT_ANY_POLICY,
]);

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

interface Extensions {
  basicConstraints?: BasicConstraints;
  /** False if the key usage is there and does not say so. */
  maySignCertificates: boolean;
  /** Object identifiers in hexadecimal; empty for any. */
  extendedUsages: readonly string[];
  names: GeneralNames | undefined;
  nameConstraints?: NameConstraints;
  requiresPolicy: boolean;
  /** It says something that must be understood, and is not. */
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
  const outer = new DerReader(new DerReader(source.raw).take(DerTag.SEQUENCE));
  const signed = new DerReader(outer.take(DerTag.SEQUENCE));
  const version = signed.takeIf(explicitTag(0));
  const serial = signed.take(DerTag.INTEGER);
  if ((serial[0]! & 0x80) !== 0) throw new Error('x509: negative serial number');
  const algorithm = signed.take(DerTag.SEQUENCE);
  const issuer = signed.next().whole;
  signed.take(DerTag.SEQUENCE); // validity, which Node.js tells
  const subject = signed.next().whole;
  const publicKeyInfo = signed.next().whole;
  signed.takeIf(0x81); // unique ids, of old
  signed.takeIf(0x82);
  const extensions = signed.takeIf(explicitTag(3));
  return {
    source,
    version: version === undefined ? 1 : new DerReader(version).take(DerTag.INTEGER)[0]! + 1,
    subject: subject.toString('latin1'),
    issuer: issuer.toString('latin1'),
    publicKeyInfo: publicKeyInfo.toString('latin1'),
    validFromMs: Date.parse(source.validFrom),
    validToMs: Date.parse(source.validTo),
    signatureProblem: signatureProblem(algorithm),
    ...readExtensions(extensions),
  };
}

function readExtensions(list: Buffer | undefined): Extensions {
  const found: Extensions = {
    maySignCertificates: true,
    extendedUsages: [],
    names: undefined,
    requiresPolicy: false,
    hasUnknownCritical: false,
  };
  if (list === undefined) return found;
  const seen = new Set<string>();
  const reader = new DerReader(new DerReader(list).take(DerTag.SEQUENCE));
  while (!reader.isAtEnd) {
    const extension = new DerReader(reader.take(DerTag.SEQUENCE));
    const id = extension.take(DerTag.OBJECT_IDENTIFIER).toString('hex');
    const isCritical = extension.takeIf(DerTag.BOOLEAN)?.[0] === 0xff;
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
      const [, bits = 0, more = 0] = new DerReader(value).take(DerTag.BIT_STRING);
      // As in Go, none at all is as good as no key usage.
      found.maySignCertificates = (bits | more) === 0 || (bits & MAY_SIGN_CERTIFICATES) !== 0;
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
    case Extension.POLICY_CONSTRAINTS:
      found.requiresPolicy = new DerReader(new DerReader(value).take(DerTag.SEQUENCE)).tag === 0x80;
      return true;
    default:
      return WITHOUT_EFFECT.has(id);
  }
}

function readBasicConstraints(value: Buffer): BasicConstraints {
  const reader = new DerReader(new DerReader(value).take(DerTag.SEQUENCE));
  const isAuthority = reader.takeIf(DerTag.BOOLEAN)?.[0] === 0xff;
  const length = reader.takeIf(DerTag.INTEGER);
  return {
    isAuthority,
    pathLength: length === undefined ? undefined : Number(`0x${length.toString('hex')}`),
  };
}

function readIdentifiers(value: Buffer): string[] {
  const reader = new DerReader(new DerReader(value).take(DerTag.SEQUENCE));
  const ids: string[] = [];
  while (!reader.isAtEnd) ids.push(reader.take(DerTag.OBJECT_IDENTIFIER).toString('hex'));
  return ids;
}
