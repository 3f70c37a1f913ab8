/** Redraws the ASCII tables of upstream's etcdctl 3.5 with the box characters that quoinctl and Debian's etcdctl use. */
export function withBoxTables(text: string): string {
  let rules = 0;
  return text
    .replace(/^\+[-+]+\+$/gm, (rule) => {
      const [left, middle, right] = ['┌┬┐', '├┼┤', '└┴┘'][rules++ % 3]!;
      return left + rule.slice(1, -1).replaceAll('+', middle!).replaceAll('-', '─') + right;
    })
    .replace(/^\|.*\|$/gm, (row) => row.replaceAll('|', '│'));
}
