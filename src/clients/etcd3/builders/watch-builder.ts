/** Says what is to be watched. */
import { onAbort } from '../../client/index.ts';
import { Watcher } from '../coordination/watcher.ts';
import { ClientClosedError } from '../errors.ts';
import { FilterType } from '../messages/enums.ts';
import type { IWatchCreateRequest } from '../messages/watch.ts';
import { type Rangable, Range, toBuffer } from '../range.ts';
import type { Scope } from '../scope.ts';

type OperationName = 'put' | 'delete';

export class WatchBuilder {
  readonly #scope: Scope;
  #request: IWatchCreateRequest = { progress_notify: true };

  constructor(scope: Scope) {
    this.#scope = scope;
  }

  key(key: string | Buffer): this {
    const { range_end: _, ...request } = this.#request;
    this.#request = { ...request, key: toBuffer(key) };
    return this;
  }

  prefix(value: string | Buffer): this {
    return this.inRange(Range.prefix(value));
  }

  inRange(r: Rangable): this {
    const { start, end } = Range.from(r);
    this.#request.key = start;
    this.#request.range_end = end;
    return this;
  }

  /** @deprecated Despite its name, this does the same as {@link only}. */
  ignore(...operations: OperationName[]): this {
    return this.only(...operations);
  }

  /** Reports only these types of changes. */
  only(...operations: OperationName[]): this {
    const filters: FilterType[] = [];
    if (!operations.includes('put')) filters.push(FilterType.Noput);
    if (!operations.includes('delete')) filters.push(FilterType.Nodelete);
    this.#request.filters = filters;
    return this;
  }

  /** Also reports the previous value with each change. */
  withPreviousKV(): this {
    this.#request.prev_kv = true;
    return this;
  }

  /** Starts at this revision instead of now. */
  startRevision(revision: string): this {
    this.#request.start_revision = revision;
    return this;
  }

  /** Returns the watcher at once. It connects in the background. */
  watcher(): Watcher {
    return new Watcher(this.#scope, this.#scope.prefix.apply(this.#request));
  }

  /** @internal Returns a watcher for a caller that has read the keys at `revision`, and reads them again after an error. */
  afterRead(revision: string): Watcher {
    this.startRevision(String(Number(revision) + 1));
    return new Watcher(this.#scope, this.#scope.prefix.apply(this.#request), true);
  }

  /** Resolves with the watcher once the server has confirmed it. No later change is missed. */
  create(): Promise<Watcher> {
    const { engine } = this.#scope.connections;
    const { closing } = engine;
    if (closing.aborted) return Promise.reject(new ClientClosedError('Watch'));
    const watcher = this.watcher();
    const connected = new Promise<Watcher>((resolve, reject) => {
      const forget = (): void => {
        watcher.off('connected', onConnected).off('error', onError);
        unsubscribe();
      };
      const onConnected = (): void => {
        forget();
        resolve(watcher);
      };
      const onError = (error: Error): void => {
        forget();
        reject(error);
      };
      const onClose = (): void => onError(new ClientClosedError('Watch'));
      watcher.on('connected', onConnected).on('error', onError);
      const unsubscribe = onAbort(closing, onClose);
    });
    return engine.busy('the start of a watcher', connected);
  }
}
