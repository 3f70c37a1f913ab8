/** An S3 server in this process, on loopback, that can be made to fail. It checks no signatures. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

/** `lost`: requests take effect, but the connection breaks before the response. `stalled`: they wait for the next mode. */
export type BucketMode = 'up' | 'error' | 'lost' | 'stalled' | 'denied';

export const TEST_CREDENTIALS = {
  AWS_ACCESS_KEY_ID: 'test-key-id',
  AWS_SECRET_ACCESS_KEY: 'test-secret-key',
};

/** Short pages, so that every long listing needs several. */
const PAGE_KEYS = 50;

export class FakeBucket {
  readonly objects = new Map<string, Buffer>();
  requests = 0;
  /** The `Authorization` header of the last request. */
  authorization = '';
  readonly #server: Server;
  #mode: BucketMode = 'up';
  #stalled: (() => void)[] = [];

  private constructor() {
    this.#server = createServer((request, response) => {
      this.requests++;
      this.authorization = request.headers.authorization ?? '';
      buffer(request).then(
        (body) => this.#handle(request, body, response),
        () => response.destroy(),
      );
    });
  }

  static async open(): Promise<FakeBucket> {
    const bucket = new FakeBucket();
    await new Promise<void>((resolve) => bucket.#server.listen(0, '127.0.0.1', resolve));
    return bucket;
  }

  get url(): string {
    return `s3://bucket/archive?endpoint=http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  set mode(mode: BucketMode) {
    this.#mode = mode;
    for (const resume of this.#stalled.splice(0)) resume();
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #handle(request: IncomingMessage, body: Buffer, response: ServerResponse): void {
    if (this.#mode === 'stalled') {
      this.#stalled.push(() => this.#handle(request, body, response));
      return;
    }
    const [status, content] = this.#answer(request, body);
    if (this.#mode === 'lost') response.destroy();
    else response.writeHead(status).end(content);
  }

  #answer({ method, url, headers }: IncomingMessage, body: Buffer): [number, string | Buffer] {
    if (this.#mode === 'error') return [503, '<Error><Code>SlowDown</Code></Error>'];
    if (this.#mode === 'denied') {
      return [403, `<Error><Code>AccessDenied</Code><Message>${headers.authorization}</Message></Error>`];
    }
    const { pathname, searchParams } = new URL(url!, 'http://127.0.0.1');
    const key = decodeURIComponent(pathname.slice('/bucket/'.length));
    if (key === '') return [200, this.#list(searchParams)];
    if (method === 'PUT') this.objects.set(key, body);
    else if (method === 'DELETE') this.objects.delete(key);
    else if (!this.objects.has(key)) return [404, '<Error><Code>NoSuchKey</Code></Error>'];
    return [200, method === 'GET' ? this.objects.get(key)! : ''];
  }

  #list(query: URLSearchParams): string {
    const after = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const keys = [...this.objects.keys()]
      .filter((key) => key.startsWith(query.get('prefix')!) && key > after)
      .sort();
    const page = keys.slice(0, PAGE_KEYS);
    const more = `<IsTruncated>${keys.length > page.length}</IsTruncated><NextContinuationToken>${page.at(-1)}</NextContinuationToken>`;
    return `<ListBucketResult>${more}${page.map((key) => `<Contents><Key>${key}</Key></Contents>`).join('')}</ListBucketResult>`;
  }
}
