/** Compares two accounts of a key or a change. */
import { equalBytes } from '../../../base/stdx/index.ts';
import type { KeyValue } from '../../../rpc/wire/index.ts';
import type { ModelEvent } from './model.ts';

export function equalKv(a: KeyValue, b: KeyValue): boolean {
  return (
    a.modRevision === b.modRevision &&
    a.createRevision === b.createRevision &&
    a.version === b.version &&
    a.lease === b.lease &&
    equalBytes(a.key, b.key) &&
    equalBytes(a.value, b.value)
  );
}

export function equalEvents(a: readonly ModelEvent[], b: readonly ModelEvent[]): boolean {
  return (
    a.length === b.length &&
    a.every((event, i) => event.isDelete === b[i]!.isDelete && equalKv(event.kv, b[i]!.kv))
  );
}
