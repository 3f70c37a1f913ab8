/** Tables that fit the terminal. The least important columns are dropped first. */
export interface Column<T> {
  readonly title: string;
  readonly isText?: boolean;
  readonly cell: (row: T) => string;
}

const GAP = '  ';

/** Shows as many columns as fit, starting with the first. */
export function tableLines<T>(columns: readonly Column<T>[], rows: readonly T[], width: number): string[] {
  const cells = columns.map(({ title, cell }) => [title, ...rows.map(cell)]);
  const widths = cells.map((column) => Math.max(...column.map((text) => text.length)));
  let count = 0;
  for (let used = 0; count < columns.length; count++) {
    used += widths[count]! + (count === 0 ? 0 : GAP.length);
    if (used > width && count > 0) break;
  }
  const lines = [-1, ...rows.keys()].map((row) =>
    cells
      .slice(0, count)
      .map((column, i) => {
        const text = column[row + 1]!;
        return columns[i]!.isText === true ? text.padEnd(widths[i]!) : text.padStart(widths[i]!);
      })
      .join(GAP)
      .trimEnd(),
  );
  return lines;
}

/** Wraps the text at word boundaries. */
export function wrapped(text: string, width: number): string[] {
  const lines = [''];
  for (const word of text.split(' ')) {
    const line = lines.at(-1)!;
    if (line === '') lines[lines.length - 1] = word;
    else if (line.length + 1 + word.length <= width) lines[lines.length - 1] = `${line} ${word}`;
    else lines.push(word);
  }
  return lines;
}

/** Lines must not wrap, because an extra line would shift all the others. */
export function fit(lines: readonly string[], width: number, height: number): string[] {
  return lines.slice(0, height).map((line) => cut(line.replace(/[\p{Cc}\p{Cf}]/gu, '\ufffd'), width));
}

export function cut(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, Math.max(0, width - 1))}…`;
}
