/** The ways in which etcd's tools print a result. */
import { CommandError } from '../tool/command-error.ts';
import { renderTable } from '../tool/table.ts';

/** One value of a result under the name that each format has for it. */
export interface Field {
  readonly simple: string;
  readonly json: readonly [name: string, value: number | string];
  readonly fields: readonly [name: string, value: number | string];
  readonly table: readonly [name: string, value: string];
}

/** A number under its three names; `text` is how people read it. */
export function numberField(
  json: string,
  fields: string,
  table: string,
  value: number,
  text = String(value),
): Field {
  return { simple: text, json: [json, value], fields: [fields, value], table: [table, text] };
}

const FORMATS = ['simple', 'json', 'fields', 'table', 'protobuf'];

/** Prints a one-row result. Throws CommandError for an unknown format. */
export function printFields(format: string, row: readonly Field[]): void {
  switch (format) {
    case 'simple':
      console.log(row.map((field) => field.simple).join(', '));
      return;
    case 'json':
      console.log(JSON.stringify(Object.fromEntries(row.map((field) => field.json))));
      return;
    case 'fields':
      for (const { fields } of row) console.log(`"${fields[0]}" : ${fields[1]}`);
      return;
    case 'table':
      console.log(
        renderTable(
          row.map(({ table }) => table[0]),
          [row.map(({ table }) => table[1])],
        ),
      );
      return;
    default:
      checkFormat(format);
      throw new CommandError(`${format} not supported as output format`, 4);
  }
}

export function checkFormat(format: string): void {
  if (!FORMATS.includes(format)) throw new CommandError('unsupported output format', 4);
}

/** For results that have no fixed fields. Throws CommandError. */
export function checkListFormat(format: string, formats: readonly string[] = ['simple', 'json']): void {
  checkFormat(format);
  if (!formats.includes(format)) throw new CommandError(`${format} not supported as output format`, 4);
}
