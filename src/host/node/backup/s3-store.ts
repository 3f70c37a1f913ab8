/** An archive in a bucket. It needs only PutObject, GetObject, ListObjectsV2 and DeleteObject, without conditions. */
import { BackupError, type ObjectStore, type StoredObject } from '../../../member/backup/index.js';
import type { BucketLocation } from './location.js';
import { S3Client } from './s3-client.js';
import { REAL_TIMING, type RetryOptions } from './s3-retries.js';
import { textOf } from './s3-xml.js';

/** Amazon never returns more names at once, and some servers refuse a request for more. */
const PAGE_SIZE_MAX = 1000;

export class S3Store implements ObjectStore {
  readonly url: string;
  readonly #prefix: string;
  readonly #uploadHeaders: Readonly<Record<string, string>>;
  readonly #client: S3Client;

  private constructor({ bucket, prefix, encryption, kmsKeyId }: BucketLocation, client: S3Client) {
    this.url = `s3://${bucket}/${prefix}`.slice(0, -1);
    this.#prefix = prefix;
    this.#uploadHeaders = {
      ...(encryption && { 'x-amz-server-side-encryption': encryption }),
      ...(kmsKeyId && { 'x-amz-server-side-encryption-aws-kms-key-id': kmsKeyId }),
    };
    this.#client = client;
  }

  /** Makes no request. Rejects with a BackupError. */
  static async open(location: BucketLocation, options: RetryOptions, timing = REAL_TIMING): Promise<S3Store> {
    return new S3Store(location, await S3Client.open(location, options, timing));
  }

  get clockOffsetMs(): number | undefined {
    return this.#client.clockOffsetMs;
  }

  get isVersioned(): boolean {
    return this.#client.isVersioned;
  }

  async put(name: string, body: Uint8Array): Promise<void> {
    const [key, headers] = [this.#prefix + name, this.#uploadHeaders];
    await this.#client.call(`cannot write to ${this.url}`, { method: 'PUT', key, headers, body });
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#client.call(`cannot read ${this.url}`, { method: 'GET', key: this.#prefix + name });
  }

  async *list(folder: string, after = '', pageSize?: number): AsyncGenerator<string> {
    for await (const { name } of this.sizes(folder, after, pageSize)) yield name;
  }

  async *sizes(folder: string, after = '', pageSize = PAGE_SIZE_MAX): AsyncGenerator<StoredObject> {
    const prefix = this.#prefix + folder;
    const common = {
      'list-type': '2',
      prefix,
      ...(pageSize < PAGE_SIZE_MAX && { 'max-keys': String(pageSize) }),
    };
    const start = after === '' ? '' : this.#prefix + after;
    let position: Record<string, string> = start === '' ? {} : { 'start-after': start };
    let last = start;
    for (;;) {
      const { objects, token } = await this.#page({ ...common, ...position });
      // Keys that end with a slash stand for folders. It does no harm if a server repeats the name to start after.
      const page = objects.filter(({ name }) => !name.endsWith('/') && name !== start);
      // The whole page is checked first, because a caller may stop at its first name.
      for (const { name } of page) {
        if (!name.startsWith(prefix)) throw this.#unusable('ignores the prefix of a listing');
        if (!isBefore(start, name)) throw this.#unusable('ignores start-after, which a restore depends on');
        if (!isBefore(last, name))
          throw this.#unusable('does not list names in order, which a restore depends on');
        last = name;
      }
      for (const { name, bytes } of page) yield { name: name.slice(this.#prefix.length), bytes };
      if (token === undefined) return;
      if (token === '' || token === position['continuation-token'])
        throw this.#unusable('does not continue a listing as ListObjectsV2 requires');
      // Some gateways refuse start-after beside a token.
      position = { 'continuation-token': token };
    }
  }

  async delete(name: string): Promise<void> {
    await this.#client.call(`cannot delete from ${this.url}`, { method: 'DELETE', key: this.#prefix + name });
  }

  close(): void {
    this.#client.close();
  }

  /** The names include the archive's prefix. `token` is undefined on the last page. */
  async #page(
    query: Record<string, string>,
  ): Promise<{ objects: StoredObject[]; token: string | undefined }> {
    const xml = String(await this.#client.call(`cannot list ${this.url}`, { method: 'GET', key: '', query }));
    // Any other page, or a part of one, would look like an archive with fewer objects.
    if (!/<\/ListBucketResult>|<ListBucketResult[^>]*\/>/.test(xml))
      throw this.#unusable('does not respond like an S3 server');
    const objects = xml
      .split(/<Contents[\s>]/)
      .slice(1)
      .map((entry) => ({ name: textOf(entry, 'Key') ?? '', bytes: Number(textOf(entry, 'Size') ?? 0) }));
    const isTruncated = textOf(xml, 'IsTruncated') === 'true';
    return { objects, token: isTruncated ? (textOf(xml, 'NextContinuationToken') ?? '') : undefined };
  }

  #unusable(problem: string): BackupError {
    return new BackupError(`cannot list ${this.url}: ${this.#client.origin} ${problem}`);
  }
}

/**
 * S3 sorts by the bytes of UTF-8, which differs from JavaScript's order only beyond ASCII. SeaweedFS sorts folder by
 * folder, so it puts `a/b` before `a.b`. A restore depends on neither difference.
 */
function isBefore(first: string, second: string): boolean {
  return (
    first < second ||
    Buffer.compare(Buffer.from(first), Buffer.from(second)) < 0 ||
    first.replaceAll('/', '\0') < second.replaceAll('/', '\0')
  );
}
