/**
 * Certificate revocation lists (RFC 5280, section 5.1), in PEM or DER. As in etcd only the serial numbers are
 * checked.
 *
 * They are read here and not by the library that makes certificates: that one finds no entries in a list
 * without the optional `nextUpdate` field.
 */

import { DerReader, DerTag } from './der-reader.ts';

const PEM_BLOCK = /-----BEGIN (?:X509 )?CRL-----([A-Za-z0-9+/=\s]+)-----END (?:X509 )?CRL-----/g;

function serialsOf(der: Buffer): bigint[] {
  const list = new DerReader(new DerReader(der).take(DerTag.SEQUENCE));
  const signed = new DerReader(list.take(DerTag.SEQUENCE));
  if (signed.tag === DerTag.INTEGER) signed.take(DerTag.INTEGER); // version
  signed.take(DerTag.SEQUENCE); // algorithm
  signed.take(DerTag.SEQUENCE); // issuer
  signed.takeTime(); // this update
  if (signed.tag === DerTag.UTC_TIME || signed.tag === DerTag.GENERALIZED_TIME) signed.takeTime(); // next update
  const serials: bigint[] = [];
  if (signed.tag !== DerTag.SEQUENCE) return serials;
  const entries = new DerReader(signed.take(DerTag.SEQUENCE));
  while (!entries.isAtEnd) {
    const serial = new DerReader(entries.take(DerTag.SEQUENCE)).take(DerTag.INTEGER);
    serials.push(BigInt(`0x0${serial.toString('hex')}`));
  }
  return serials;
}

export class RevocationList {
  readonly #serials: ReadonlySet<bigint>;

  /** Throws if the content is not a revocation list. */
  constructor(content: Buffer) {
    const blocks = [...content.toString('latin1').matchAll(PEM_BLOCK)];
    const lists = blocks.length === 0 ? [content] : blocks.map(([, text]) => Buffer.from(text!, 'base64'));
    this.#serials = new Set(lists.flatMap(serialsOf));
  }

  /** @param serial in hexadecimal, as in Node.js. */
  has(serial: string): boolean {
    return this.#serials.has(BigInt(`0x${serial}`));
  }
}
