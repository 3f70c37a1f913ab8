/** A table in box drawing: headers centred, cells to the right. */
export function renderTable(headers: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = headers.map((header, i) => Math.max(header.length, ...rows.map((row) => row[i]!.length)));
  const rule = (left: string, middle: string, right: string): string =>
    left + widths.map((width) => '─'.repeat(width + 2)).join(middle) + right;
  const line = (cells: readonly string[]): string => `│${cells.map((cell) => ` ${cell} `).join('│')}│`;
  const centred = headers.map((header, i) => {
    const room = widths[i]! - header.length;
    return ' '.repeat(Math.floor(room / 2)) + header + ' '.repeat(Math.ceil(room / 2));
  });
  const cells = rows.map((row) => line(row.map((cell, i) => cell.padStart(widths[i]!))));
  return [rule('┌', '┬', '┐'), line(centred), rule('├', '┼', '┤'), ...cells, rule('└', '┴', '┘')].join('\n');
}
