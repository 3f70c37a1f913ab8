/** The file of `--backup-key-file`: one 256-bit key per line. The first encrypts, and all of them decrypt. */
import { readFileSync } from 'node:fs';
import { BackupError } from '../../../member/backup/index.js';
import { decodeText } from '../text.js';

const KEY_BYTES = 32;
const ADVICE = 'create one with `openssl rand -hex 32`';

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
  let lines: string[];
  try {
    lines = decodeText(content).split(/\r\n?|\n/);
  } catch {
    throw new BackupError(`the key file ${path} is neither text nor ${KEY_BYTES} bytes long; ${ADVICE}`);
  }
  const keys = lines.flatMap((line, i) => {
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
