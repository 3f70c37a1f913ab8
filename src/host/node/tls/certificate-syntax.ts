/** Parts of a certificate that nothing here depends on, but for which Go refuses it if they are malformed. Each check throws. */
import { isUtf8 } from 'node:buffer';
import { DerReader, DerTag, explicitTag, implicitTag } from './der-reader.ts';

const URI = implicitTag(6);
const UNCOMPRESSED_POINT = 4;

const KeyAlgorithm = { RSA: '2a864886f70d010101', ECDSA: '2a8648ce3d0201', ED25519: '2b6570' } as const;

/** P-224, P-256, P-384 and P-521. */
const CURVES = ['2b81040021', '2a8648ce3d030107', '2b81040022', '2b81040023'];

const matches = (pattern: RegExp) => (bytes: Buffer) => pattern.test(bytes.toString('latin1'));

/** By tag: UTF8String, NumericString, PrintableString (with `*` and `&`), T61String, IA5String and BMPString. */
const STRING_CHECKS: Readonly<Record<number, (bytes: Buffer) => boolean>> = {
  12: isUtf8,
  18: matches(/^[0-9 ]*$/),
  19: matches(/^[a-zA-Z0-9&-/ :=?]*$/),
  20: () => true,
  22: matches(/^[\0-\x7f]*$/),
  30: (bytes) =>
    bytes.length % 2 === 0 &&
    !/[\ud800-\udfff\ufdd0-\ufdef\ufffe\uffff]/.test(Buffer.from(bytes).swap16().toString('utf16le')),
};

/** An issuer or a subject. */
export function checkName(name: Buffer): void {
  for (const sets = DerReader.ofSequence(name); !sets.isAtEnd;) {
    for (const attribute of new DerReader(sets.take(DerTag.SET)).sequences()) {
      attribute.takeIdentifier();
      const { tag, content } = attribute.next();
      if (STRING_CHECKS[tag]?.(content) !== true)
        throw new Error('x509: invalid RDNSequence: invalid attribute value');
    }
  }
}

export function checkPublicKeyInfo(info: Buffer): void {
  const reader = DerReader.ofSequence(info);
  const algorithm = new DerReader(reader.take(DerTag.SEQUENCE));
  const id = algorithm.takeIdentifier();
  const parameters = algorithm.isAtEnd ? undefined : algorithm.next().whole;
  const key = reader.takeBits();
  if (id === KeyAlgorithm.RSA) {
    if (parameters?.toString('hex') !== '0500') throw new Error('x509: RSA key missing NULL parameters');
    const numbers = DerReader.ofSequence(key);
    if (numbers.takeBigInteger() <= 0n || numbers.takeInteger() <= 0)
      throw new Error('x509: invalid RSA public key');
  } else if (id === KeyAlgorithm.ECDSA) {
    const curve = new DerReader(parameters ?? Buffer.alloc(0)).takeIdentifier();
    if (!CURVES.includes(curve)) throw new Error('x509: unsupported elliptic curve');
    if (key[0] !== UNCOMPRESSED_POINT) throw new Error('x509: invalid uncompressed public key');
  } else if (id === KeyAlgorithm.ED25519 && (parameters !== undefined || key.length !== 32)) {
    throw new Error('x509: invalid Ed25519 public key');
  }
}

export function checkRevocationPoints(value: Buffer): void {
  for (const point of DerReader.ofSequence(value).sequences()) {
    const name = point.takeIf(explicitTag(0));
    if (name === undefined) continue;
    for (const names = new DerReader(new DerReader(name).take(explicitTag(0))); names.tag === URI;)
      names.next();
  }
}

export function checkAuthorityAccess(value: Buffer): void {
  for (const description of DerReader.ofSequence(value).sequences()) {
    description.takeIdentifier();
    description.takeIf(URI);
  }
}

const URI_PARTS = /^(?:([a-z][a-z0-9+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?[^#]*)?(?:#(.*))?$/is;
const BAD_ESCAPE = /%(?![0-9a-f]{2})/i;
const AUTHORITY = /^(?:[\w.~!$&'()*+,;=%@:-]*@)?((?:\[[0-9a-f:.]+\]|[\w.~!$&'()*+,;=<>"-]*)(?::\d*)?)$/i;

/** A URI among the alternative names, as far as Go's `url.Parse` looks at it. */
export function checkUri(uri: string): void {
  const [, scheme, authority, path, fragment = ''] = URI_PARTS.exec(uri)!;
  const host = authority === undefined ? '' : AUTHORITY.exec(authority)?.[1];
  const isOpaque = scheme !== undefined && authority === undefined && !path!.startsWith('/');
  const isSound =
    !/^[^#]*[^ -~]/.test(uri) &&
    host !== undefined &&
    !/^\.|\.\.|\.$/.test(host) &&
    !(scheme === undefined && /^[^/]*:/.test(path!)) &&
    ![authority ?? '', isOpaque ? '' : path!, fragment].some((part) => BAD_ESCAPE.test(part));
  if (!isSound) throw new Error(`x509: cannot parse URI ${JSON.stringify(uri)}`);
}
