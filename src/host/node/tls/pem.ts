/** Certificates and keys in PEM (RFC 7468). They are bytes, because comments between the blocks may have any encoding. */
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g;

export function certificateBlocks(content: Buffer): readonly string[] {
  return content.toString('latin1').match(CERTIFICATE) ?? [];
}

/**
 * Removes what editors add and OpenSSL does not skip: all but visible ASCII at the ends of lines, such as indentation or
 * a byte order mark, and the zero bytes of UTF-16. DER stays as it is.
 */
export function pemBytes(bytes: Buffer): Buffer {
  const lines = bytes
    .toString('latin1')
    .replaceAll('\0', '')
    .split(/\r\n?|\n/);
  const trimmed = lines.map((line) => /[!-~](?:.*[!-~])?/.exec(line)?.[0] ?? '');
  const isPem = trimmed.some((line) => line.startsWith('-----BEGIN '));
  return isPem ? Buffer.from(trimmed.join('\n'), 'latin1') : bytes;
}
