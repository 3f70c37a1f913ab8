import { createHash } from 'node:crypto';
import { Archive, type ObjectStore } from '../../../member/backup/index.ts';
import { NodeEnvelope } from './envelope.ts';
import { FolderStore } from './folder-store.ts';
import { readKeyFile } from './key-file.ts';
import type { Location } from './location.ts';
import type { RetryOptions } from './s3-retries.ts';

const newSha256 = () => createHash('sha256');

type Keys = readonly Buffer[] | undefined;

/**
 * Makes no request yet. The keys are those of `keyFile`, unless that is empty, and then `keys`. The first encrypts, and
 * without any the archive is not encrypted. Rejects with a BackupError.
 */
export async function openArchive(
  location: Location,
  keyFile: string,
  { keys, ...options }: RetryOptions & { readonly keys?: Keys | (() => Keys) } = {},
): Promise<Archive> {
  const envelope = new NodeEnvelope(
    keyFile === '' ? [] : readKeyFile(keyFile),
    typeof keys === 'function' ? keys : () => keys,
  );
  const store =
    location.kind === 'folder'
      ? new FolderStore(location.path)
      : await (await import('./s3-store.ts')).S3Store.open(location, options);
  return new Archive(store, envelope, newSha256);
}

export function withKeys(store: ObjectStore, keys: readonly Buffer[]): Archive {
  return new Archive(store, new NodeEnvelope(keys), newSha256);
}
