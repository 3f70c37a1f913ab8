/** A result in the formats of `--write-out`. What a view lacks is refused, as etcdctl does. */

import type { MessageType } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { messageJsonParts } from '../../tool/json.ts';
import type { Output } from '../../tool/output.ts';
import { renderTable } from '../../tool/table.ts';

export const FORMATS = ['fields', 'json', 'protobuf', 'simple', 'table'] as const;
export type Format = (typeof FORMATS)[number];

export interface View {
  /** `isHex`: byte strings as `\x66\x6f`. */
  simple(out: Output, isHex: boolean): void;
  readonly json?: (isHex: boolean) => string | Generator<string>;
  readonly fields?: (out: Output) => void;
  readonly table?: () => { headers: readonly string[]; rows: readonly (readonly string[])[] };
  readonly protobuf?: () => Uint8Array;
}

/** The formats that follow from the message itself. */
export function messageFormats<T>(type: MessageType<T>, value: T): Required<Pick<View, 'json' | 'protobuf'>> {
  return { json: () => messageJsonParts(type, value), protobuf: () => type.toBytes(value) };
}

export function checkFormat(format: string): asserts format is Format {
  if (!(FORMATS as readonly string[]).includes(format))
    throw new CommandError('unsupported output format', 4);
}

export function printView(format: Format, isHex: boolean, view: View, out: Output): void {
  if (format === 'simple') {
    view.simple(out, isHex);
  } else if (format === 'json' && view.json !== undefined) {
    const json = view.json(isHex);
    for (const part of typeof json === 'string' ? [json] : json) out.write(part);
    out.line();
  } else if (format === 'fields' && view.fields !== undefined) {
    view.fields(out);
  } else if (format === 'table' && view.table !== undefined) {
    const { headers, rows } = view.table();
    out.line(renderTable(headers, rows));
  } else if (format === 'protobuf' && view.protobuf !== undefined) {
    out.write(view.protobuf());
  } else {
    throw new CommandError(`${format} not supported as output format`, 4);
  }
}
