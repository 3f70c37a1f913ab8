/** The streaming calls of the trials, with checks of what they deliver. */
import { createHash } from 'node:crypto';
import { CallError, type LoadConnection } from '../../../src/clients/bench/index.ts';
import { SNAPSHOT, WATCH } from '../../../src/clients/client/index.ts';
import {
  type Event,
  WatchCreateRequest,
  WatchRequest,
  type WatchResponse,
} from '../../../src/rpc/wire/index.ts';
import { eventually } from '../../support/harness/index.ts';
import { TRIAL_TIMEOUT_MS, WrongResponse } from './limited-cluster.ts';

/** Downloads a snapshot, and checks the SHA-256 hash with which it ends. */
export async function checkSnapshot(connection: LoadConnection): Promise<void> {
  const stream = connection.stream(SNAPSHOT.path);
  const hash = createHash('sha256');
  let tail = Buffer.alloc(0);
  let end: CallError | undefined;
  stream.onMessage = (message, start, stop) => {
    const bytes = Buffer.concat([tail, SNAPSHOT.answer.decode(message, start, stop).blob]);
    hash.update(bytes.subarray(0, -32));
    tail = bytes.subarray(-32);
  };
  stream.onStatus = (status, text) => (end = new CallError(status, text));
  stream.send(new Uint8Array(0), 0, 0);
  stream.halfClose();
  await eventually(() => end !== undefined, { timeoutMs: TRIAL_TIMEOUT_MS, pollMs: 20 });
  if (end!.status !== 0) throw end;
  if (!hash.digest().equals(tail)) throw new WrongResponse('a snapshot has a wrong hash');
}

/** Several watchers on one stream. */
export class WatchStream {
  readonly #stream;
  readonly #listeners: ((event: Event) => void)[] = [];
  #created = 0;
  #failure: Error | undefined;

  constructor(connection: LoadConnection) {
    this.#stream = connection.stream(WATCH.path);
    this.#stream.onStatus = (status, text) =>
      (this.#failure ??= new CallError(status, `the watch stream ended: ${text}`));
    this.#stream.onMessage = (message, start, end) => {
      try {
        this.#receive(WATCH.answer.decode(message, start, end));
      } catch (error) {
        this.#failure ??= error as Error;
      }
    };
  }

  #receive({ watchId, created, canceled, cancelReason, events }: WatchResponse): void {
    if (canceled) throw new Error(`the watcher was cancelled: ${cancelReason}`);
    if (created) this.#created++;
    for (const event of events) this.#listeners[watchId]!(event);
  }

  /** Creates a watcher. The server numbers them from 0. */
  watch(fields: Partial<WatchCreateRequest>, onEvent: (event: Event) => void): Promise<void> {
    const count = this.#listeners.push(onEvent);
    const createRequest = WatchCreateRequest.create(fields);
    const request = WatchRequest.toBytes(WatchRequest.create({ createRequest }));
    this.#stream.send(request, 0, request.length);
    return this.until(() => this.#created >= count);
  }

  /** Rejects if a watcher or the stream ends first. */
  async until(condition: () => boolean): Promise<void> {
    await eventually(() => this.#failure !== undefined || condition(), {
      timeoutMs: TRIAL_TIMEOUT_MS,
      pollMs: 20,
    });
    if (this.#failure !== undefined) throw this.#failure;
  }
}
