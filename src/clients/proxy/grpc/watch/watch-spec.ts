/** The range, filters and options of a watch. Watches that agree in these can be shared. */
import { decodeLatin1 } from '../../../../base/stdx/index.ts';
import type { WatchCreateRequest } from '../../../../rpc/wire/index.ts';
import { PENDING_WATCH_BYTES } from '../limits.ts';

export type SharedPart = Pick<WatchCreateRequest, 'key' | 'rangeEnd' | 'filters' | 'prevKv' | 'fragment'>;

export interface WatchSpec {
  readonly request: SharedPart;
  /** Equal for equal requests. */
  readonly name: string;
}

/** The memory of a watch that waits for a member's verdict, with its request on the way there. */
export function pendingBytesOf({ request, name }: WatchSpec): number {
  return (
    PENDING_WATCH_BYTES +
    4 * (request.key.length + request.rangeEnd.length) +
    16 * request.filters.length +
    2 * name.length
  );
}

export function specOf({ key, rangeEnd, filters, prevKv, fragment }: WatchCreateRequest): WatchSpec {
  // Copied: a view would keep the whole input alive.
  const request = {
    key: key.slice(),
    rangeEnd: rangeEnd.slice(),
    filters: [...new Set(filters)],
    prevKv,
    fragment,
  };
  // JSON would take up to six bytes for each byte of a key, and anybody can send a long one.
  const options = JSON.stringify([key.length, [...request.filters].sort(), prevKv, fragment]);
  const name = options + decodeLatin1(key) + decodeLatin1(rangeEnd);
  return { request, name };
}
