/** The range, filters and options of a watch. Watches that agree in these can be shared. */
import { decodeLatin1 } from '../../../../base/stdx/index.js';
import type { WatchCreateRequest } from '../../../../rpc/wire/index.js';

export type SharedPart = Pick<WatchCreateRequest, 'key' | 'rangeEnd' | 'filters' | 'prevKv' | 'fragment'>;

export interface WatchSpec {
  readonly request: SharedPart;
  /** Equal for equal requests. */
  readonly name: string;
}

export function specOf({ key, rangeEnd, filters, prevKv, fragment }: WatchCreateRequest): WatchSpec {
  // Copied: a view would keep the whole input alive.
  const request = { key: key.slice(), rangeEnd: rangeEnd.slice(), filters: [...filters], prevKv, fragment };
  const [first, last] = [decodeLatin1(key), decodeLatin1(rangeEnd)];
  const name = JSON.stringify([first, last, [...new Set(filters)].sort(), prevKv, fragment]);
  return { request, name };
}
