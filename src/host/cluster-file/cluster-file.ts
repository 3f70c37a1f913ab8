/** Reads and writes the cluster file. No error quotes its content, because a damaged line may hold the secret. */
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { getSystemErrorMap } from 'node:util';
import { fileText, NOT_TEXT } from '../../base/stdx/index.ts';

export interface ClusterFile {
  readonly secret: Buffer;
  /** Tells a restored cluster from the one before it, which may have the same secret. */
  readonly token: string;
  /** The client URLs of some members. */
  readonly endpoints: readonly string[];
  /** The peer URLs of some members. */
  readonly peerUrls: readonly string[];
  readonly backupUrl: string | undefined;
  /** The backup keys of former secrets, newest first. They only decrypt. */
  readonly oldBackupKeys: readonly Buffer[];
}

export class ClusterFileError extends Error {
  override readonly name = 'ClusterFileError';
}

const FORMAT = '1';
const KEY_BYTES = 32;
const TOKEN_BYTES = 16;
const CHECKSUM_DIGITS = 8;
const FIELDS = ['format', 'token', 'endpoints', 'peer-urls', 'backup-url', 'old-backup-keys', 'secret'];
const URL_FORM = /^(https?:\/\/[^\s/@]+:\d+|unixs?:\/\/\S+)$/i;
const COPY_AGAIN = 'Copy the file again from a host of the cluster';

export function newToken(): string {
  return randomBytes(TOKEN_BYTES).toString('hex');
}

/** Draws a secret and a token. */
export function newClusterFile(
  fields: Pick<ClusterFile, 'endpoints' | 'peerUrls'> &
    Partial<Pick<ClusterFile, 'backupUrl' | 'oldBackupKeys'>>,
): ClusterFile {
  const { endpoints, peerUrls, backupUrl, oldBackupKeys = [] } = fields;
  return { secret: randomBytes(KEY_BYTES), token: newToken(), endpoints, peerUrls, backupUrl, oldBackupKeys };
}

/** Without its checksum, a mistyped secret would look like that of another cluster. */
function keyText(key: Buffer): string {
  return key.toString('hex') + createHash('sha256').update(key).digest('hex').slice(0, CHECKSUM_DIGITS);
}

/** The secret comes last, so that a file that was cut short is never valid. */
export function clusterFileText(file: ClusterFile): string {
  return [
    '# A Quoin cluster file. Whoever has it owns the cluster and its backups.',
    `format: ${FORMAT}`,
    `token: ${file.token}`,
    `endpoints: ${file.endpoints.join()}`,
    `peer-urls: ${file.peerUrls.join()}`,
    ...(file.backupUrl === undefined ? [] : [`backup-url: ${file.backupUrl}`]),
    ...(file.oldBackupKeys.length === 0
      ? []
      : [`old-backup-keys: ${file.oldBackupKeys.map(keyText).join()}`]),
    `secret: ${keyText(file.secret)}\n`,
  ].join('\n');
}

function fieldsOf(text: string, name: string, damaged: (problem: string) => never): Map<string, string> {
  const lines = text.split('\n').flatMap((line, i) => {
    if (/^\s*(#|$)/.test(line)) return [];
    const [, field = '', value = ''] = /^\s*([\w-]+)\s*:(.*)$/.exec(line) ?? [];
    return { number: i + 1, field, value: value.trim() };
  });
  const format = lines.find(({ field }) => field === 'format')?.value;
  if (format === undefined) {
    const what = lines.length === 0 ? 'is empty' : 'is not a cluster file';
    throw new ClusterFileError(`${name} ${what}. Use the file cluster.quoin that "quoin init" has written`);
  }
  if (!/^\d{1,4}$/.test(format)) damaged('its format is not a number');
  if (format !== FORMAT) {
    throw new ClusterFileError(
      `${name} is a cluster file of format ${format}, but this release reads format ${FORMAT}. Upgrade Quoin`,
    );
  }
  const fields = new Map<string, string>();
  for (const { number, field, value } of lines) {
    if (!FIELDS.includes(field)) damaged(`line ${number} does not begin with a known name and a colon`);
    if (fields.has(field)) damaged(`line ${number} repeats "${field}"`);
    fields.set(field, value);
  }
  return fields;
}

/** `name` stands for the file in errors. Throws {@link ClusterFileError}. */
export function parseClusterFile(bytes: Uint8Array, name: string): ClusterFile {
  const damaged = (problem: string): never => {
    throw new ClusterFileError(`${name} is a damaged cluster file: ${problem}. ${COPY_AGAIN}`);
  };
  const text = fileText(bytes);
  if (text === undefined) throw new ClusterFileError(`${name} ${NOT_TEXT}`);
  const fields = fieldsOf(text, name, damaged);
  const required = (field: string): string => fields.get(field) || damaged(`it has no "${field}"`);
  const items = (list = ''): string[] => list.split(/[\s,]+/).filter(Boolean);
  const keyOf = (digits: string, what: string): Buffer => {
    const key = Buffer.from(digits.slice(0, 2 * KEY_BYTES), 'hex');
    const isIntact = key.length === KEY_BYTES && keyText(key) === digits.toLowerCase();
    return isIntact ? key : damaged(`${what} is mistyped or incomplete`);
  };
  const urlsOf = (field: string): string[] => {
    const urls = items(required(field));
    const isValid = urls.length > 0 && urls.every((url) => URL_FORM.test(url));
    return isValid ? urls : damaged(`"${field}" must list URLs such as https://HOST:PORT`);
  };
  const secret = keyOf(required('secret'), 'the secret');
  if (!/^[\w.-]+$/.test(required('token'))) damaged('the token has a character that no token has');
  return {
    secret,
    token: required('token'),
    endpoints: urlsOf('endpoints'),
    peerUrls: urlsOf('peer-urls'),
    backupUrl: fields.get('backup-url') || undefined,
    oldBackupKeys: items(fields.get('old-backup-keys')).map((key) => keyOf(key, 'an old backup key')),
  };
}

/** The path `-` is standard input. Throws {@link ClusterFileError}. */
export function readClusterFile(path: string): ClusterFile {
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
  return parseClusterFile(bytes, name);
}
