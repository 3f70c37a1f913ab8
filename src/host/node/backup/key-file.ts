/** The file of `--backup-key-file`: one 256-bit key per line. The first encrypts, and all of them decrypt. */
import { readFileSync } from 'node:fs';
import { BackupError } from '../../../member/backup/index.ts';

const KEY_BYTES = 32;
const ADVICE = 'create one with `openssl rand -hex 32`';

/**
 * A key that is refused locks its backups, and a misread one cannot pass for a key. So this is not as strict as `fileText`:
 * comments may have any bytes, and UTF-16 needs neither a byte order mark nor a whole last character.
 */
function linesOf(content: Buffer): string[] {
  const [first, second] = content;
  const encoding =
    first === 0xfe || first === 0 ? 'utf-16be' : first === 0xff || second === 0 ? 'utf-16le' : 'utf-8';
  return new TextDecoder(encoding).decode(content, { stream: true }).split(/\r\n?|\n/);
}

/** Throws a BackupError, which never shows the file's content. */
export function readKeyFile(path: string): Buffer[] {
  let content: Buffer;
  try {
    content = readFileSync(path);
  } catch (error) {
    throw new BackupError(`cannot read the key file ${path}: ${(error as NodeJS.ErrnoException).code}`);
  }
  // 32 printable characters are a password or half a key, and not 32 random bytes.
  if (content.length === KEY_BYTES && !/^[\s\x20-\x7e]*$/.test(content.toString('latin1'))) return [content];
  const keys = linesOf(content).flatMap((line, i) => {
    const text = line.replace(/#.*/, '').trim();
    if (text === '') return [];
    if (/^[0-9a-f]{64}$/i.test(text)) return Buffer.from(text, 'hex');
    if (/^[\w+/-]{43}=?$/.test(text)) return Buffer.from(text, 'base64');
    throw new BackupError(
      `line ${i + 1} of the key file ${path} is not a key of 64 hexadecimal digits or 44 characters of base64; ${ADVICE}`,
    );
  });
  if (keys.length === 0) throw new BackupError(`the key file ${path} has no key; ${ADVICE}`);
  return keys;
}
