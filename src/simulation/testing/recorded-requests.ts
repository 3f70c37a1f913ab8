/** Tells the Lab's script what clients asked for, as far as the Lab can show it: single keys of text. */

import { decodeUtf8 } from '../../base/stdx/index.ts';
import type { MethodHandler, ServiceTable } from '../../rpc/transport/index.ts';
import { DeleteRangeRequest, PutRequest, RangeRequest } from '../../rpc/wire/index.ts';
import type { LabAction } from '../lab/index.ts';

/** Longer texts are cut: a link must fit into an address. */
const TEXT_CHARS_MAX = 40;

const ACTIONS: Readonly<Record<string, (bytes: Uint8Array, via: number) => LabAction | undefined>> = {
  '/etcdserverpb.KV/Put': (bytes, via) => {
    const { key, value } = PutRequest.decode(bytes);
    return { kind: 'put', via, key: textOf(key), value: textOf(value) };
  },
  '/etcdserverpb.KV/DeleteRange': (bytes, via) => {
    const { key, rangeEnd } = DeleteRangeRequest.decode(bytes);
    return rangeEnd.length > 0 ? undefined : { kind: 'delete', via, key: textOf(key) };
  },
  '/etcdserverpb.KV/Range': (bytes, via) => {
    const { key, rangeEnd, serializable } = RangeRequest.decode(bytes);
    return rangeEnd.length > 0 ? undefined : { kind: 'read', via, key: textOf(key), serializable };
  },
};

function textOf(bytes: Uint8Array): string {
  return decodeUtf8(bytes).slice(0, TEXT_CHARS_MAX);
}

/** The same services; `note` hears of requests as they come in. */
export function recorded(
  services: ServiceTable,
  note: (action: LabAction) => void,
  via: number,
): ServiceTable {
  const table = new Map<string, MethodHandler>(services);
  for (const [path, actionOf] of Object.entries(ACTIONS)) {
    const method = services.get(path);
    if (method?.kind !== 'unary') continue;
    table.set(path, {
      ...method,
      handle: (call, message, start, end) => {
        const action = actionOf(message.slice(start, end), via);
        if (action !== undefined) note(action);
        method.handle(call, message, start, end);
      },
    });
  }
  return table;
}
