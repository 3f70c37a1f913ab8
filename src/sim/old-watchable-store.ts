/** Up to release 0.4, a watcher that was catching up got the store's revision in every header. Released links replay with that. */
import { WatchableStore, type Watcher, WatcherState, type WatchSink, type WatchSpec } from '../mvcc/index.js';

export class OldWatchableStore extends WatchableStore {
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
