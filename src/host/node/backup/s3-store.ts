/** An archive in a bucket. It needs only PutObject, GetObject, ListObjectsV2 and DeleteObject, without conditions. */
import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  type ListObjectsV2CommandInput,
  PutObjectCommand,
  type PutObjectCommandInput,
  type ServerSideEncryption,
} from '@aws-sdk/client-s3';
import {
  BackupError,
  ColdObjectError,
  type ObjectStore,
  type StoredObject,
} from '../../../member/backup/index.ts';
import type { BucketLocation } from './location.ts';
import { checksumsOf } from './s3-checksums.ts';
import { S3Client } from './s3-client.ts';
import { REAL_TIMING, type RetryOptions } from './s3-retries.ts';
import { ANY_BUCKET } from './s3-sdk.ts';
import { isBeingSent } from './s3-transfer.ts';

/** Amazon never returns more names at once, and some servers refuse a request for more. */
const PAGE_SIZE_MAX = 1000;

/**
 * Amazon's classes that can always be read at once. Only a read tells for the others: a listing shows neither the archive tiers
 * of `INTELLIGENT_TIERING` nor a restored copy of a `GLACIER` object, and other services have other names.
 */
const WARM_CLASS = /^(STANDARD|REDUCED_REDUNDANCY|STANDARD_IA|ONEZONE_IA|GLACIER_IR)$/;

interface ListedObject extends StoredObject {
  readonly mayBeCold: boolean;
}

export class S3Store implements ObjectStore {
  readonly url: string;
  readonly #prefix: string;
  readonly #encryption: Partial<PutObjectCommandInput>;
  readonly #client: S3Client;

  private constructor({ bucket, prefix, encryption, kmsKeyId }: BucketLocation, client: S3Client) {
    this.url = `s3://${bucket}/${prefix}`.slice(0, -1);
    this.#prefix = prefix;
    this.#encryption = { ServerSideEncryption: encryption as ServerSideEncryption, SSEKMSKeyId: kmsKeyId };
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
    const [key, { sha256, input }] = [this.#prefix + name, await checksumsOf(body)];
    const upload = { ...ANY_BUCKET, ...this.#encryption, ...input, Key: key, Body: body };
    await this.#client.call(`cannot write to ${this.url}`, {
      method: 'PUT',
      key,
      sha256,
      send: (sdk) => sdk.send(new PutObjectCommand(upload)),
    });
  }

  isDoneWith(body: Uint8Array): boolean {
    return !isBeingSent(body);
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#get(name);
  }

  /** Lifecycle rules take the oldest objects first. Intelligent-Tiering takes those that nobody reads, so each gets its turn. */
  async checkWarm(folder: string, after = '', turn = 0): Promise<void> {
    const position = after === '' ? {} : { StartAfter: this.#prefix + after };
    const { objects } = await this.#page({ ...ANY_BUCKET, Prefix: this.#prefix + folder, ...position });
    const suspects = objects.filter(({ mayBeCold, bytes }) => mayBeCold && bytes > 0);
    if (suspects.length === 0) return;
    for (const { name } of new Set([suspects[0]!, suspects.at(-1)!, suspects[turn % suspects.length]!]))
      await this.#get(name.slice(this.#prefix.length), 'bytes=0-0');
  }

  async storedAt(name: string): Promise<number | undefined> {
    const key = this.#prefix + name;
    const { objects, xml } = await this.#page({ ...ANY_BUCKET, Prefix: key, MaxKeys: 1 });
    if (objects[0]?.name !== key) return undefined;
    // The SDK is not given the times, because it refuses a whole listing for one in an unusual format.
    return Date.parse(/<LastModified>([^<]*)/.exec(xml.toString())?.[1] ?? '') || 0;
  }

  /** Without `s3:ListBucket` for the whole bucket, a missing object may be denied. A listing of its name tells which it is. */
  async #get(name: string, range?: string): Promise<Uint8Array | undefined> {
    const key = this.#prefix + name;
    try {
      return await this.#download(name, range);
    } catch (error) {
      if (!isDenial(error)) throw error;
      const { objects, token } = await this.#page({ ...ANY_BUCKET, Prefix: key, MaxKeys: 1 }).catch(
        (other: unknown) => Promise.reject(isDenial(other) ? error : other),
      );
      if (objects.length === 0 && token !== undefined) throw error;
      // The object may have been written between the two requests.
      return objects.some((each) => each.name === key) ? this.#download(name, range) : undefined;
    }
  }

  async #download(name: string, range: string | undefined): Promise<Uint8Array | undefined> {
    const key = this.#prefix + name;
    try {
      const found = await this.#client.call(`cannot read ${this.url}`, {
        method: 'GET',
        key,
        send: (sdk) => sdk.send(new GetObjectCommand({ ...ANY_BUCKET, Key: key, Range: range })),
      });
      return found?.response.body;
    } catch (error) {
      throw error instanceof BackupError && error.fault?.cause === 'cold' ? new ColdObjectError(name) : error;
    }
  }

  async *list(folder: string, after = '', pageSize?: number): AsyncGenerator<string> {
    for await (const { name } of this.sizes(folder, after, pageSize)) yield name;
  }

  async *sizes(folder: string, after = '', pageSize = PAGE_SIZE_MAX): AsyncGenerator<StoredObject> {
    const prefix = this.#prefix + folder;
    const common = { ...ANY_BUCKET, Prefix: prefix, ...(pageSize < PAGE_SIZE_MAX && { MaxKeys: pageSize }) };
    const start = after === '' ? '' : this.#prefix + after;
    let position: Partial<ListObjectsV2CommandInput> = start === '' ? {} : { StartAfter: start };
    let last = start;
    for (;;) {
      const { objects, token } = await this.#page({ ...common, ...position });
      // Keys that end with a slash stand for directories. It does no harm if a server repeats the name to start after.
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
      if (token === '' || token === position.ContinuationToken)
        throw this.#unusable('does not continue a listing as ListObjectsV2 requires');
      // Some gateways refuse start-after together with a continuation token.
      position = { ContinuationToken: token };
    }
  }

  async delete(name: string): Promise<void> {
    const key = this.#prefix + name;
    await this.#client.call(`cannot delete from ${this.url}`, {
      method: 'DELETE',
      key,
      send: (sdk) => sdk.send(new DeleteObjectCommand({ ...ANY_BUCKET, Key: key })),
    });
  }

  close(): void {
    this.#client.close();
  }

  /** The names include the archive's prefix. `token` is undefined on the last page. */
  async #page(
    input: ListObjectsV2CommandInput,
  ): Promise<{ objects: ListedObject[]; token: string | undefined; xml: Buffer }> {
    const page = await this.#client.call(`cannot list ${this.url}`, {
      method: 'GET',
      key: '',
      send: (sdk) => sdk.send(new ListObjectsV2Command(input)),
    });
    // The SDK takes any XML for a listing. Another page would look like an archive without objects.
    if (page?.output === undefined || !page.response.body.includes('<ListBucketResult'))
      throw this.#unusable('does not respond like an S3 server');
    const { Contents = [], IsTruncated, NextContinuationToken = '' } = page.output;
    const objects = Contents.map(({ Key = '', Size = 0, StorageClass = 'STANDARD' }) => ({
      name: Key,
      bytes: Size,
      mayBeCold: !WARM_CLASS.test(StorageClass),
    }));
    return {
      objects,
      token: IsTruncated === true ? NextContinuationToken : undefined,
      xml: page.response.body,
    };
  }

  #unusable(problem: string): BackupError {
    return new BackupError(`cannot list ${this.url}: ${this.#client.origin} ${problem}`, {
      cause: 'listing',
      detail: `the server ${problem}`,
    });
  }
}

const isDenial = (error: unknown): boolean =>
  error instanceof BackupError && error.fault?.detail === 'HTTP 403 AccessDenied';

/**
 * S3 sorts by the bytes of UTF-8, which differs from JavaScript's order only beyond ASCII. SeaweedFS sorts directory by
 * directory, so it puts `a/b` before `a.b`. A restore depends on neither difference.
 */
function isBefore(first: string, second: string): boolean {
  return (
    first < second ||
    Buffer.compare(Buffer.from(first), Buffer.from(second)) < 0 ||
    first.replaceAll('/', '\0') < second.replaceAll('/', '\0')
  );
}
