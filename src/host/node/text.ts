/** Text as people's editors save it: UTF-8 with or without a byte order mark, and UTF-16, which PowerShell writes. */

/** The bytes are not valid text. `line` counts from 1. */
export class TextError extends Error {
  override readonly name = 'TextError';
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.line = line;
  }
}

const LINE_FEED = 0x0a;

function startsWith(bytes: Uint8Array, ...mark: readonly number[]): boolean {
  return mark.every((byte, i) => bytes[i] === byte);
}

function decodeUtf16(bytes: Uint8Array, isBigEndian: boolean): string {
  const even = Buffer.from(bytes.subarray(0, bytes.length & ~1));
  return (isBigEndian ? even.swap16() : even).toString('utf16le');
}

function decodeUtf8(bytes: Uint8Array): string {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  try {
    return decoder.decode(bytes);
  } catch {
    for (let start = 0, line = 1; ; line++) {
      const end = bytes.indexOf(LINE_FEED, start);
      const part = bytes.subarray(start, end < 0 ? undefined : end);
      try {
        decoder.decode(part);
      } catch {
        const byte = part
          .find((each) => each >= 0x80)!
          .toString(16)
          .toUpperCase();
        throw new TextError(
          `byte 0x${byte} is not UTF-8; the file may use a legacy code page: save it as UTF-8`,
          line,
        );
      }
      if (end < 0) throw new TextError('the file is not in UTF-8', line);
      start = end + 1;
    }
  }
}

function decode(bytes: Uint8Array): string {
  if (startsWith(bytes, 0xff, 0xfe)) return decodeUtf16(bytes.subarray(2), false);
  if (startsWith(bytes, 0xfe, 0xff)) return decodeUtf16(bytes.subarray(2), true);
  // Without a mark the zero half of the first character decides.
  if (bytes.length > 1 && bytes[0] === 0 && bytes[1] !== 0) return decodeUtf16(bytes, true);
  if (bytes.length > 1 && bytes[0] !== 0 && bytes[1] === 0) return decodeUtf16(bytes, false);
  return decodeUtf8(bytes);
}

/** Without the byte order mark, and with a line feed at the end of each line. Throws {@link TextError}. */
export function decodeText(bytes: Uint8Array): string {
  return decode(bytes).replaceAll(/\r\n?/g, '\n');
}

const PEM_BEGIN = '-----BEGIN ';

/**
 * A key, certificate or list as OpenSSL reads it. In PEM it may have been through an editor: as UTF-16, or with spaces before
 * the lines. Other bytes (DER) stay as they are.
 */
export function pemBytes(bytes: Buffer): Buffer {
  if (!bytes.toString('latin1').replaceAll('\0', '').includes(PEM_BEGIN)) return bytes;
  try {
    return Buffer.from(decodeText(bytes).replaceAll(/^[^\S\n]+|[^\S\n]+$/gm, ''), 'utf8');
  } catch {
    // Comments between the blocks may use a legacy code page. They are not read anyway.
    return bytes;
  }
}
