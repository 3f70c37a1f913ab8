import { Event, EventType, ResponseHeader, type WatchResponse } from '../../../rpc/wire/index.ts';
import { hexEscaped } from '../../tool/go-text.ts';
import { arrayJson, messageJson, objectJson } from '../../tool/json.ts';
import type { Output } from '../../tool/output.ts';
import { field, headerFields, kvFields } from './fields.ts';
import type { View } from './view.ts';

export function watchView(response: WatchResponse): View {
  const { header, events, compactRevision, canceled, created } = response;
  return {
    simple(out, isHex) {
      for (const event of events) simpleEvent(out, event, isHex);
    },
    json: () =>
      objectJson({
        Header: messageJson(ResponseHeader, header ?? ResponseHeader.create({})),
        Events: arrayJson(events.map((event) => messageJson(Event, event))),
        CompactRevision: String(compactRevision),
        Canceled: String(canceled),
        Created: String(created),
      }),
    fields(out) {
      headerFields(out, header);
      for (const { type, kv, prevKv } of events) {
        field(out, 'Type', nameOf(type));
        if (prevKv !== undefined) kvFields(out, 'Prev', prevKv);
        if (kv !== undefined) kvFields(out, '', kv);
      }
    },
    protobuf: () => Buffer.concat(events.map((event) => Event.toBytes(event))),
  };
}

export function nameOf(type: number): string {
  return type === EventType.DELETE ? 'DELETE' : 'PUT';
}

function simpleEvent(out: Output, { type, kv, prevKv }: Event, isHex: boolean): void {
  out.line(nameOf(type));
  for (const each of [prevKv, kv]) {
    if (each === undefined) continue;
    out.line(isHex ? hexEscaped(each.key) : each.key);
    out.line(isHex ? hexEscaped(each.value) : each.value);
  }
}
