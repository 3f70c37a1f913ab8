/** The two files without a secret that the tools take in place of the cluster file. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { certificateBlocks } from '../node/tls/pem.ts';
import { type ClusterFile, clusterFileFrom } from './cluster-file.ts';
import { backupKeysOf } from './derived.ts';
import { Fields, fieldsText, keyText } from './fields.ts';

/** What one user needs to connect. The certificates and the key are in PEM. */
export interface Access {
  readonly endpoints: readonly string[];
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface BackupAccess {
  readonly url: string | undefined;
  /** The first key encrypts, and all of them decrypt. */
  readonly keys: readonly Buffer[];
}

/** What a file for `--cluster-file` gives. A cluster file gives the backup too. */
export interface ToolFile {
  readonly cluster?: ClusterFile;
  readonly access?: Access;
  readonly backup?: BackupAccess;
}

const PKCS8 = { type: 'pkcs8', format: 'der' } as const;

export function accessFileText({ endpoints, ca, cert, key }: Access): string {
  const oneLine = (pem: string): string => new X509Certificate(pem).raw.toBase64();
  return fieldsText('A Quoin access file. Whoever has it can log in, until its certificate is withdrawn.', {
    endpoints: endpoints.join(),
    ca: certificateBlocks(Buffer.from(ca)).map(oneLine).join(),
    certificate: oneLine(cert),
    key: createPrivateKey(key).export(PKCS8).toBase64(),
  });
}

export function backupFileText({ url, keys: [first, ...others] }: BackupAccess): string {
  return fieldsText("A Quoin backup file. With the bucket's credentials, it reads all data in the backup.", {
    'backup-url': url,
    'old-backup-keys': others.map(keyText).join(),
    'backup-key': keyText(first!),
  });
}

function accessFrom(fields: Fields): Access {
  const endpoints = fields.urls('endpoints');
  const [, certificate, key] = ['ca', 'certificate', 'key'].map((name) =>
    Buffer.from(fields.required(name), 'base64'),
  );
  try {
    const [cert, privateKey] = [new X509Certificate(certificate!), createPrivateKey({ key: key!, ...PKCS8 })];
    const ca = fields.items('ca').map((line) => new X509Certificate(Buffer.from(line, 'base64')));
    if (!cert.checkPrivateKey(privateKey)) throw new Error('the key is of another certificate');
    return {
      endpoints,
      ca: ca.join(''),
      cert: `${cert}`,
      key: `${privateKey.export({ ...PKCS8, format: 'pem' })}`,
    };
  } catch {
    return fields.damaged('a certificate or the key is mistyped or incomplete');
  }
}

/** The path `-` is standard input. Throws ClusterFileError. */
export function readToolFile(path: string): ToolFile {
  const fields = Fields.read(path);
  if (fields.optional('ca') !== undefined) return { access: accessFrom(fields) };
  const digits = fields.optional('backup-key');
  if (digits !== undefined) {
    const keys = [fields.key(digits, 'the backup key'), ...fields.oldBackupKeys()];
    return { backup: { url: fields.optional('backup-url'), keys } };
  }
  const cluster = clusterFileFrom(fields);
  return { cluster, backup: { url: cluster.backupUrl, keys: backupKeysOf(cluster) } };
}
