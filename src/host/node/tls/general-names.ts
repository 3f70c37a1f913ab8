/** The names of a certificate's owner (subject alternative names, RFC 5280, section 4.2.1.6). */

import { canonicalAddress } from '../../../base/stdx/index.ts';
import { checkUri } from './certificate-syntax.ts';
import { DerReader, implicitTag } from './der-reader.ts';

export const NameKind = {
  EMAIL: implicitTag(1),
  HOST: implicitTag(2),
  URI: implicitTag(6),
  ADDRESS: implicitTag(7),
} as const;

export interface GeneralNames {
  readonly hosts: readonly string[];
  /** IP addresses, of 4 or 16 bytes. */
  readonly addresses: readonly Buffer[];
  readonly emails: readonly string[];
  readonly uris: readonly string[];
  /** True if there are no names of these kinds. */
  readonly isEmpty: boolean;
  /** The DER, to be compared. */
  readonly text: string;
}

/** Throws for what is not ASCII, as Go does. */
export function asciiText(bytes: Buffer): string {
  if (bytes.some((byte) => byte > 0x7f)) throw new Error('x509: a name is malformed');
  return bytes.toString('latin1');
}

export function readGeneralNames(value: Buffer): GeneralNames {
  const hosts: string[] = [];
  const addresses: Buffer[] = [];
  const emails: string[] = [];
  const uris: string[] = [];
  const reader = DerReader.ofSequence(value);
  while (!reader.isAtEnd) {
    const { tag, content } = reader.next();
    if (tag === NameKind.HOST) hosts.push(asciiText(content));
    else if (tag === NameKind.EMAIL) emails.push(asciiText(content));
    else if (tag === NameKind.URI) uris.push(asciiText(content));
    else if (tag === NameKind.ADDRESS) {
      if (content.length !== 4 && content.length !== 16) throw new Error('x509: cannot parse IP address');
      addresses.push(content);
    }
  }
  for (const uri of uris) checkUri(uri);
  const isEmpty = hosts.length + addresses.length + emails.length + uris.length === 0;
  return { hosts, addresses, emails, uris, isEmpty, text: value.toString('latin1') };
}

/** @param bytes 4 or 16 of them. */
export function addressText(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.');
  const groups = Array.from({ length: 8 }, (_, i) => bytes.readUInt16BE(2 * i).toString(16));
  return canonicalAddress(groups.join(':'));
}
