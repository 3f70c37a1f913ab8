/** Reads and writes the cluster file. */
import { randomBytes } from 'node:crypto';
import { ClusterFileError, Fields, fieldsText, KEY_BYTES, keyText } from './fields.ts';

/** During a rotation there is a second secret, which is trusted but not presented. */
export interface Secrets {
  readonly secret: Buffer;
  readonly nextSecret?: Buffer | undefined;
  readonly formerSecret?: Buffer | undefined;
}

export interface ClusterFile extends Secrets {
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

const TOKEN_BYTES = 16;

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

export function clusterFileText(file: ClusterFile): string {
  return fieldsText('A Quoin cluster file. Whoever has it owns the cluster and its backups.', {
    token: file.token,
    endpoints: file.endpoints.join(),
    'peer-urls': file.peerUrls.join(),
    'backup-url': file.backupUrl,
    'old-backup-keys': file.oldBackupKeys.map(keyText).join(),
    'next-secret': file.nextSecret && keyText(file.nextSecret),
    'former-secret': file.formerSecret && keyText(file.formerSecret),
    secret: keyText(file.secret),
  });
}

/** Throws {@link ClusterFileError}. */
export function clusterFileFrom(fields: Fields): ClusterFile {
  if (fields.optional('certificate') ?? fields.optional('backup-key')) {
    throw new ClusterFileError(
      `${fields.name} has no secret, because it is an access file or a backup file. Use the file cluster.quoin of a host`,
    );
  }
  const secret = fields.key(fields.required('secret'), 'the secret');
  const token = fields.required('token');
  if (!/^[\w.-]+$/.test(token)) fields.damaged('the token has a character that no token has');
  const [next, former] = [fields.optional('next-secret'), fields.optional('former-secret')];
  if (next && former) fields.damaged('it has both a next and a former secret');
  return {
    secret,
    ...(next && { nextSecret: fields.key(next, 'the next secret') }),
    ...(former && { formerSecret: fields.key(former, 'the former secret') }),
    token,
    endpoints: fields.urls('endpoints'),
    peerUrls: fields.urls('peer-urls'),
    backupUrl: fields.optional('backup-url'),
    oldBackupKeys: fields.oldBackupKeys(),
  };
}

/** `name` stands for the file in errors. Throws {@link ClusterFileError}. */
export function parseClusterFile(bytes: Uint8Array, name: string): ClusterFile {
  return clusterFileFrom(new Fields(bytes, name));
}

/** The path `-` is standard input. Throws {@link ClusterFileError}. */
export function readClusterFile(path: string): ClusterFile {
  return clusterFileFrom(Fields.read(path));
}
