/** A terminal whose last rows stay in place while lines scroll above them. */
import type { TextOutput } from '../../src/programs/tool/step-progress.ts';

const COLUMNS_DEFAULT = 80;
const SEPARATOR = '   ';

export class Screen {
  readonly #output: TextOutput;
  /** Each list of items starts a row. */
  #footer: () => readonly (readonly string[])[] = () => [];
  #footerRows = 0;

  constructor(output: TextOutput) {
    this.#output = output;
  }

  setFooter(footer: () => readonly (readonly string[])[]): void {
    this.#footer = footer;
    this.write('');
  }

  /** Writes whole lines above the footer, and draws the footer again. */
  write(text: string): void {
    const erase = this.#footerRows === 0 ? '' : `\r\x1b[${this.#footerRows}A\x1b[J`;
    // A row that has wrapped would be counted wrongly.
    const width = (this.#output.columns || COLUMNS_DEFAULT) - 1;
    const rows = this.#footer().flatMap((items) => rowsOf(items, width));
    if (rows.length > 0) rows.unshift('─'.repeat(width));
    this.#footerRows = rows.length;
    this.#output.write(erase + text + rows.map((row) => `${row}\n`).join(''));
  }
}

function rowsOf(items: readonly string[], width: number): string[] {
  const rows: string[] = [];
  for (const item of items) {
    const joined = `${rows.at(-1)}${SEPARATOR}${item}`;
    if (rows.length > 0 && joined.length <= width) rows[rows.length - 1] = joined;
    else rows.push(item.slice(0, width));
  }
  return rows;
}
