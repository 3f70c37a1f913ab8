/** A bucket in a thread of its own. In the client's, its checksums and collections would count as the members' latency. */
import { once } from 'node:events';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { FakeBucket } from '../../tests/features/backup/fake-bucket.ts';

export class Bucket {
  readonly url: string;
  readonly #worker: Worker;

  private constructor(worker: Worker, url: string) {
    this.#worker = worker;
    this.url = url;
  }

  static async open(): Promise<Bucket> {
    const worker = new Worker(new URL(import.meta.url));
    const [url] = await once(worker, 'message');
    return new Bucket(worker, url);
  }

  async countUploads(): Promise<number> {
    this.#worker.postMessage(undefined);
    const [count] = await once(this.#worker, 'message');
    return count;
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }
}

if (!isMainThread) {
  const bucket = await FakeBucket.open();
  bucket.pageKeys = 1000;
  parentPort!.on('message', () => parentPort!.postMessage(bucket.counts.PUT));
  parentPort!.postMessage(bucket.url);
}
