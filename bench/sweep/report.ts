/** The results as a Markdown table, and the counts below it. */
import type { Ratio } from '../samples.ts';

export interface Comparison {
  /** The medians per step, in the order of the contenders. */
  readonly ms: readonly [number, number];
  /** Of the second contender to the first. */
  readonly ratio: Ratio;
}

export type Result =
  | { readonly name: string; readonly cpu: Comparison; readonly wall: Comparison }
  | { readonly name: string; readonly error: string };

const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

export function formatHead(contenders: readonly string[]): string {
  const titles = ['CPU', 'Wall'].flatMap((kind) => [
    ...contenders.map((name) => `${kind} ms, ${name}`),
    'Ratio',
  ]);
  return `${line(['Row', ...titles])}\n${line(['---', ...titles.map(() => '---:')])}`;
}

export function formatResult(result: Result): string {
  if ('error' in result)
    return line([result.name, `FAILED: ${result.error.replaceAll(/\s+/g, ' ').slice(0, 300)}`]);
  const cells = [result.cpu, result.wall].flatMap(({ ms, ratio }) => [
    ...ms.map((each) => each.toLocaleString('en-US', { maximumSignificantDigits: 3 })),
    ratio.ofMedians.toFixed(2),
  ]);
  return line([result.name, ...cells]);
}

export function formatCounts(results: readonly Result[]): string[] {
  const count = (title: string, some: readonly Result[]): string => {
    const ratios = some.flatMap((result) => ('error' in result ? [] : [result.cpu.ratio.ofMedians]));
    const [met, slower] = [ratios.filter((ratio) => ratio <= 0.5), ratios.filter((ratio) => ratio > 1)];
    const failed = some.length > ratios.length ? `; ${some.length - ratios.length} failed` : '';
    return `${title}: the CPU ratio is at most 0.5 in ${met.length} of ${some.length}, and above 1 in ${slower.length}${failed}`;
  };
  const ofServer = results.filter(({ name }) => !/^(ctl|utl)\//.test(name));
  return [count('All rows', results), count('Without ctl/ and utl/', ofServer)];
}
