/** The lines of a cluster file, an access file or a backup file. No error quotes one, because it may hold a secret. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { getSystemErrorMap } from 'node:util';
import { fileText, NOT_TEXT } from '../../base/stdx/index.ts';

export class ClusterFileError extends Error {
  override readonly name = 'ClusterFileError';
}

export const KEY_BYTES = 32;
const CHECKSUM_DIGITS = 8;
const URL_FORM = /^(https?:\/\/[^\s/@]+:\d+|unixs?:\/\/\S+)$/i;
const COPY_AGAIN = 'Copy the file again from a host of the cluster';

/** A file has format 2 only if it needs more than these, so that release 0.10 reads all others. */
const FORMAT_1 = ['format', 'token', 'endpoints', 'peer-urls', 'backup-url', 'old-backup-keys', 'secret'];
const FORMATS: Readonly<Record<string, readonly string[]>> = {
  1: FORMAT_1,
  2: [...FORMAT_1, 'next-secret', 'former-secret', 'backup-key', 'ca', 'certificate', 'key'],
};

/** Without its checksum, a mistyped secret would look like that of another cluster. */
export function keyText(key: Buffer): string {
  return key.toString('hex') + createHash('sha256').update(key).digest('hex').slice(0, CHECKSUM_DIGITS);
}

/** Leaves out the fields without a value. The last field must be one that is invalid if the file is cut short. */
export function fieldsText(comment: string, fields: Readonly<Record<string, string | undefined>>): string {
  const given = Object.entries(fields).filter(([, value]) => value);
  const format = given.every(([name]) => FORMAT_1.includes(name)) ? 1 : 2;
  return [`# ${comment}`, `format: ${format}`, ...given.map((field) => field.join(': ')), ''].join('\n');
}

/** As in YAML, a `#` after a space begins a comment. But it can also be in the name of the backup's directory. */
function withoutComment(field: string, value: string): string {
  const isDirectory = (path: string): boolean => field === 'backup-url' && existsSync(path);
  const starts = [...value.matchAll(/\s+#/g)].map(({ index }) => index);
  const candidates = [...starts, value.length].map((end) => value.slice(0, end).trim());
  return (starts.length > 0 && candidates.findLast(isDirectory)) || candidates[0]!;
}

export class Fields {
  /** Stands for the file in errors. */
  readonly name: string;
  readonly #values = new Map<string, string>();

  /** The path `-` is standard input. Throws {@link ClusterFileError}. */
  static read(path: string): Fields {
    // As in `--cluster-file "$(cat cluster.quoin)"`. The usual error would print the path.
    if (/\n|secret:|[\da-f]{72}/i.test(path))
      throw new ClusterFileError('the cluster file must be given by its path, and not by its content');
    if (path === '') throw new ClusterFileError('the path of the cluster file is empty');
    const name = path === '-' ? 'standard input' : path;
    let bytes: Buffer;
    try {
      bytes = readFileSync(path === '-' ? 0 : path);
    } catch (error) {
      const { code, errno = 0, message } = error as NodeJS.ErrnoException;
      const advice = code === 'EACCES' ? '. It is private, so run the command as its owner or with sudo' : '';
      const cause = getSystemErrorMap().get(errno)?.[1] ?? message;
      throw new ClusterFileError(`cannot read the cluster file from ${name}: ${cause}${advice}`);
    }
    return new Fields(bytes, name);
  }

  /** Throws {@link ClusterFileError}, as all methods do. */
  constructor(bytes: Uint8Array, name: string) {
    this.name = name;
    const text = fileText(bytes);
    if (text === undefined) throw new ClusterFileError(`${name} ${NOT_TEXT}`);
    const lines = text.split('\n').flatMap((line, i) => {
      if (/^\s*(---|\.\.\.)?\s*(#|$)/.test(line)) return [];
      const [, field = '', value = ''] = /^\s*([\w-]+)\s*:(.*)$/.exec(line) ?? [];
      return { number: i + 1, field, value: withoutComment(field, value) };
    });
    const format = lines.find(({ field }) => field === 'format')?.value;
    if (format === undefined) {
      const what = lines.length === 0 ? 'is empty' : 'is not a cluster file';
      throw new ClusterFileError(`${name} ${what}. Use the file cluster.quoin that "quoin init" has written`);
    }
    if (!/^\d{1,4}$/.test(format)) this.damaged('its format is not a number');
    const known = FORMATS[format];
    if (known === undefined) {
      throw new ClusterFileError(
        `${name} is a cluster file of format ${format}, but this release reads formats 1 and 2. Upgrade Quoin`,
      );
    }
    for (const { number, field, value } of lines) {
      if (!known.includes(field)) this.damaged(`line ${number} does not begin with a known name and a colon`);
      if (this.#values.has(field)) this.damaged(`line ${number} repeats "${field}"`);
      this.#values.set(field, value);
    }
  }

  damaged(problem: string): never {
    throw new ClusterFileError(`${this.name} is a damaged cluster file: ${problem}. ${COPY_AGAIN}`);
  }

  optional(field: string): string | undefined {
    return this.#values.get(field) || undefined;
  }

  required(field: string): string {
    return this.optional(field) ?? this.damaged(`it has no "${field}"`);
  }

  items(field: string): string[] {
    return (this.optional(field) ?? '').split(/[\s,]+/).filter(Boolean);
  }

  urls(field: string): string[] {
    this.required(field);
    const urls = this.items(field);
    const isValid = urls.length > 0 && urls.every((url) => URL_FORM.test(url));
    return isValid ? urls : this.damaged(`"${field}" must list URLs such as https://HOST:PORT`);
  }

  /** `what` names the key in the error. */
  key(digits: string, what: string): Buffer {
    const key = Buffer.from(digits.slice(0, 2 * KEY_BYTES), 'hex');
    const isIntact = key.length === KEY_BYTES && keyText(key) === digits.toLowerCase();
    return isIntact ? key : this.damaged(`${what} is mistyped or incomplete`);
  }

  oldBackupKeys(): Buffer[] {
    return this.items('old-backup-keys').map((digits) => this.key(digits, 'an old backup key'));
  }
}
