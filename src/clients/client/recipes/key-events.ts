/** The two ways in which recipes watch keys. */
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { FilterType, type KeyValue } from '../../../rpc/wire/index.ts';
import { unlessAborted } from '../abort.ts';
import { backOffMs, sleep } from '../engine/timers.ts';
import { hasReason, isTransient } from '../errors.ts';
import type { ClientContext } from '../keys/context.ts';
import type { KeyRange } from '../keys/key.ts';
import type { WatchSink } from '../watch/watch-hub.ts';

/**
 * Resolves with true at the first put or deletion in the range, from a revision on; with false if changes may have been
 * missed, so that the caller has to read the keys again. `from` must follow the revision of a response. Rejects with the
 * signal's reason.
 */
export function nextEvent(
  { watches }: ClientContext,
  type: 'put' | 'delete',
  range: KeyRange,
  from: number,
  signal: AbortSignal,
): Promise<boolean> {
  const spec = { ...range, filters: [type === 'put' ? FilterType.NODELETE : FilterType.NOPUT] };
  let cancel = (): void => {};
  const event = new Promise<boolean>((resolve, reject) => {
    const sink: WatchSink = {
      onStart: () => {},
      onEvents: () => resolve(true),
      onError: (error) => {
        const isGap = hasReason(error, 'COMPACTED') || hasReason(error, 'HISTORY_CHANGED');
        if (isGap || isTransient(error)) resolve(false);
        else reject(error);
      },
    };
    const watcher = watches.watch(spec, from, sink, true);
    cancel = () => watches.cancel(watcher);
  });
  return unlessAborted(event, signal).finally(() => cancel());
}

/**
 * Resolves when the key is deleted after `revision`. After a gap in the watch, `isIntact` decides. Keeps
 * trying through all errors, and rejects only with the signal's reason.
 */
export async function whenLost(
  context: ClientContext,
  key: Uint8Array,
  revision: number,
  isIntact: (kv: KeyValue | undefined) => boolean | Promise<boolean>,
  signal: AbortSignal,
): Promise<void> {
  const { ports } = context.engine;
  let isWatchable = true;
  for (let failures = 0; ; failures++) {
    try {
      if (isWatchable) {
        isWatchable = false;
        if (await nextEvent(context, 'delete', { key, rangeEnd: EMPTY_BYTES }, revision + 1, signal)) return;
      }
      const { header, kvs } = await context.rpc.kv.range({ key }, { signal });
      if (!(await isIntact(kvs[0]))) return;
      revision = header?.revision ?? revision;
      isWatchable = true;
    } catch {
      await sleep(ports.clock, backOffMs(ports, failures), signal);
    }
    signal.throwIfAborted();
  }
}
