/**
 * Up to release 0.4, watchers caught up in the order in which they had waited, and got the store's revision in every header.
 * Released links replay with that.
 */
import {
  WatchableStore,
  type Watcher,
  WatcherState,
  type WatchSink,
  type WatchSpec,
} from '../../store/mvcc/index.js';

export class OldWatchableStore extends WatchableStore {
  constructor(...[history, options]: ConstructorParameters<typeof WatchableStore>) {
    const pick = (queue: ReadonlySet<Watcher>): Watcher => queue.values().next().value!;
    super(history, {
      ...options,
      order: { batchRecordsMax: Number.POSITIVE_INFINITY, readsEveryRecord: true, pick },
    });
  }

  override watch(spec: WatchSpec, sink: WatchSink): Watcher {
    const watcher = super.watch(spec, sink);
    const deliver = sink.deliver.bind(sink);
    const deliverLong = sink.deliverLong?.bind(sink);
    sink.deliver = (revision, events) =>
      deliver(watcher.state === WatcherState.LAGGING ? this.revision : revision, events);
    if (deliverLong !== undefined)
      sink.deliverLong = (_revision, events) => deliverLong(this.revision, events);
    return watcher;
  }
}
