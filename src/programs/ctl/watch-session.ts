/** A watch that survives lost connections by resuming after the last event received. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Status } from '../../base/stdx/index.ts';
import {
  type Draft,
  type HistoryChange,
  type MessageStream,
  needsLogin,
  SeenHistory,
} from '../../clients/client/index.ts';
import type { RpcClient } from '../../host/node/client/rpc-client.ts';
import type { WatchCreateRequest, WatchRequest, WatchResponse } from '../../rpc/wire/index.ts';
import { isEtcdError, isPassing } from './failures.ts';

const REOPEN_PAUSE_MS = 100;
/** A member forgets its simple tokens when it restarts. If it refuses this many new ones in a row, another will not help. */
const LOGINS_MAX = 3;

export class WatchSession {
  readonly #client: RpcClient;
  readonly #note: (line: string) => void;
  readonly #request: Draft<WatchCreateRequest>;
  #nextRevision: number;
  readonly #seen = new SeenHistory();
  #stream: MessageStream<WatchRequest, WatchResponse> | undefined;

  /** `seenRevision` is one that the cluster is known to have reached before. */
  constructor(
    client: RpcClient,
    note: (line: string) => void,
    request: Draft<WatchCreateRequest>,
    seenRevision = 0,
  ) {
    this.#seen.noteRevision(seenRevision);
    this.#client = client;
    this.#note = note;
    this.#request = request;
    this.#nextRevision = request.startRevision ?? 0;
  }

  /** Yields responses with events, progress, or the cancellation of the watch, which is the last. Throws if the cluster was restored or replaced. */
  async *answers(): AsyncGenerator<WatchResponse, void> {
    let logins = 0;
    for (;;) {
      const stream = this.#open();
      try {
        for await (const response of stream) {
          if (!response.canceled) logins = 0;
          else if (needsLogin(response) && logins++ < LOGINS_MAX && this.#client.forgetToken()) break;
          if (response.created && !response.canceled && !(await this.#mayResume(response))) break;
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

  /** False if that is not known yet. */
  async #mayResume({ header }: WatchResponse): Promise<boolean> {
    if (this.#seen.isContinuedBy(header)) return true;
    let change: HistoryChange | undefined;
    try {
      change = await this.#seen.check(
        (request) => this.#client.rpc.kv.range(request),
        this.#request.key!,
        header,
      );
    } catch (failure) {
      if (isEtcdError(failure)) return false;
      throw failure;
    }
    if (change?.isProven) throw change.error;
    return true;
  }

  #follow({ header, events, created }: WatchResponse): void {
    this.#seen.note(header);
    this.#seen.noteEvents(events);
    const last = events.at(-1)?.kv?.modRevision;
    if (last !== undefined) this.#nextRevision = last + 1;
    else if (!created || this.#nextRevision === 0) this.#nextRevision = (header?.revision ?? 0) + 1;
  }
}
