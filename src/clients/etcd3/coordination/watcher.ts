/** Changes of keys as events. Losses of the connection are made good: nothing is missed, and nothing comes twice. */
import { EventEmitter } from 'node:events';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { type Event, type ResponseHeader, WatchResponse } from '../../../rpc/wire/index.ts';
import type { EtcdError as RequestError, Watcher as Subscription, WatchSink } from '../../client/index.ts';
import { castGrpcErrorMessage, errorOf } from '../errors.ts';
import type { IKeyValue } from '../messages/common.ts';
import type { IWatchCreateRequest, IWatchResponse } from '../messages/watch.ts';
import { plainOf } from '../rpc/plain-messages.ts';
import type { Scope } from '../scope.ts';

interface WatcherEvents {
  connecting: [request: IWatchCreateRequest];
  /** The server watches. */
  connected: [response: IWatchResponse];
  data: [response: IWatchResponse];
  put: [kv: IKeyValue, previous?: IKeyValue];
  delete: [kv: IKeyValue, previous?: IKeyValue];
  /** The watcher was cancelled. */
  end: [];
  /** The watcher connects again by itself. */
  disconnected: [error: Error];
  /** The watch is over: its revision is compacted, say, or may not be watched. */
  error: [error: Error];
}

export class Watcher extends EventEmitter<WatcherEvents> {
  /** The watch request. Its `start_revision` advances with each change. */
  readonly request: IWatchCreateRequest;
  /** The server's id for the watch; null while it is not connected. */
  id: string | null = null;
  readonly #scope: Scope;
  readonly #continuesRead: boolean;
  #subscription: Subscription | undefined;
  #isOver = false;

  constructor(scope: Scope, request: IWatchCreateRequest, continuesRead = false) {
    super();
    this.#continuesRead = continuesRead;
    this.#scope = scope;
    this.request = request;
    this.#subscribe();
  }

  /** The revision at which the watcher would resume; null before it has connected. */
  lastRevision(): number | null {
    const { start_revision: revision } = this.request;
    return revision === undefined ? null : Number(revision);
  }

  /** Ends the watch. */
  async cancel(): Promise<void> {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#scope.attaching.delete(this);
    if (this.#subscription !== undefined) this.#scope.watches.cancel(this.#subscription);
    this.emit('end');
  }

  #subscribe(): void {
    const { connections, watches } = this.#scope;
    if (this.#isOver || connections.engine.isClosed) return;
    const { key, range_end: rangeEnd, prev_kv: prevKv, filters, start_revision: from } = this.request;
    this.#emitLater(() => this.#announce());
    const spec = {
      key: key ?? EMPTY_BYTES,
      rangeEnd: rangeEnd ?? EMPTY_BYTES,
      prevKv: prevKv === true,
      filters: (filters ?? []) as number[],
    };
    this.#subscription = watches.watch(spec, Number(from ?? 0), this.#sink(), this.#continuesRead);
  }

  #sink(): WatchSink {
    return {
      onConnected: (response) => {
        this.#emitLater(() => {
          if (!this.#scope.attaching.delete(this)) this.emit('connecting', this.request);
          this.id = String(response.watchId);
          this.request.start_revision ??= String((response.header?.revision ?? 0) + 1);
          this.emit('connected', plainOf(WatchResponse, response) as unknown as IWatchResponse);
        });
      },
      onStart: () => {},
      onEvents: (events, header) => this.#emitLater(() => this.#onEvents(events, header)),
      onDisconnected: (error) => this.#emitLater(() => this.#onDisconnected(error)),
      onError: (error) => this.#emitLater(() => this.#onError(error)),
    };
  }

  /**
   * Emits in a later turn: a caller that awaits the watcher has time to listen, and a listener that throws does not stop
   * the connection it would be called from.
   */
  #emitLater(emit: () => void): void {
    this.#scope.connections.engine.ports.clock.defer(() => {
      if (!this.#isOver) emit();
    });
  }

  #onEvents(events: readonly Event[], header: ResponseHeader | undefined): void {
    const response = plainOf(
      WatchResponse,
      WatchResponse.create({ header, events, watchId: Number(this.id) }),
    ) as unknown as IWatchResponse;
    for (const { kv, prev_kv: previous } of response.events) {
      kv.key = this.#scope.prefix.strip(kv.key);
      if (previous !== null) previous.key = this.#scope.prefix.strip(previous.key);
    }
    this.request.start_revision = String((events.at(-1)?.kv?.modRevision ?? 0) + 1);
    for (const { type, kv, prev_kv: previous } of response.events) {
      this.emit(type === 'Put' ? 'put' : 'delete', kv, previous);
    }
    this.emit('data', response);
  }

  #onDisconnected(error: RequestError | undefined): void {
    const cause = error === undefined ? new Error('the stream was ended') : errorOf(error, 'Watch');
    this.emit('disconnected', cause);
    this.id = null;
    this.#scope.attaching.delete(this);
    this.#announce();
  }

  /** `etcd3` attaches one watcher at a time. While another one is connecting, this one says so just before `connected`. */
  #announce(): void {
    const { attaching } = this.#scope;
    if (attaching.size > 0 || this.#isOver) return;
    attaching.add(this);
    this.emit('connecting', this.request);
  }

  #onError(error: RequestError): void {
    this.#scope.attaching.delete(this);
    if (error.reason === 'CLOSED') return;
    if (error.reason === 'UNREACHABLE') {
      this.emit('disconnected', errorOf(error, 'Watch'));
      this.#subscribe();
      return;
    }
    this.#isOver = true;
    const cast = castGrpcErrorMessage(`Watcher canceled: ${error.message}`);
    cast.cause = error;
    this.emit('error', cast);
  }
}
