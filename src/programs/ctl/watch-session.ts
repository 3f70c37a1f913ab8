/** A watch that survives lost connections by resuming after the last event received. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Status } from '../../base/stdx/index.js';
import type { Draft, MessageStream } from '../../clients/client/index.js';
import type { RpcClient } from '../../host/node/client/rpc-client.js';
import type { WatchCreateRequest, WatchRequest, WatchResponse } from '../../rpc/wire/index.js';
import { isEtcdError, isPassing } from './failures.js';

const REOPEN_PAUSE_MS = 100;

export class WatchSession {
  readonly #client: RpcClient;
  readonly #note: (line: string) => void;
  readonly #request: Draft<WatchCreateRequest>;
  #nextRevision: number;
  #stream: MessageStream<WatchRequest, WatchResponse> | undefined;

  constructor(client: RpcClient, note: (line: string) => void, request: Draft<WatchCreateRequest>) {
    this.#client = client;
    this.#note = note;
    this.#request = request;
    this.#nextRevision = request.startRevision ?? 0;
  }

  /** Yields responses with events, progress, or the cancellation of the watch, which is the last. */
  async *answers(): AsyncGenerator<WatchResponse, void> {
    for (;;) {
      const stream = this.#open();
      try {
        for await (const response of stream) {
          this.#follow(response);
          if (response.created && !response.canceled) continue;
          yield response;
          if (response.canceled) return;
        }
      } catch (error) {
        // A stream that must log in again ends with UNAVAILABLE, too.
        if (!isEtcdError(error) || !(isPassing(error.reason) || error.code === Status.UNAVAILABLE))
          throw error;
        if (error.reason === 'UNREACHABLE') this.#note(`${error.message}; trying again`);
      } finally {
        stream.cancel();
      }
      await sleep(REOPEN_PAUSE_MS);
    }
  }

  requestProgress(): void {
    this.#stream?.send({ progressRequest: {} });
  }

  #open(): MessageStream<WatchRequest, WatchResponse> {
    const stream = this.#client.rpc.watch();
    stream.send({ createRequest: { ...this.#request, startRevision: this.#nextRevision } });
    this.#stream = stream;
    return stream;
  }

  #follow({ header, events, created }: WatchResponse): void {
    const last = events.at(-1)?.kv?.modRevision;
    if (last !== undefined) this.#nextRevision = last + 1;
    else if (!created || this.#nextRevision === 0) this.#nextRevision = (header?.revision ?? 0) + 1;
  }
}
