/** Draws panels of lines over one shared x axis as SVG. */
export interface Line {
  readonly name: string;
  readonly points: readonly (readonly [x: number, y: number])[];
}

export interface Panel {
  readonly title: string;
  readonly lines: readonly Line[];
  /** Drawn as a dashed line. */
  readonly bound?: number | undefined;
}

const [WIDTH, PANEL_HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [800, 190, 56, 24, 34, 26];
const COLOURS = ['#0072b2', '#e69f00', '#009e73', '#cc79a7'];

/** Round values from 0 to at least `max`. */
function ticksUpTo(max: number): number[] {
  const unit = 10 ** Math.floor(Math.log10(max / 5 || 1));
  const step = [1, 2, 5, 10].map((factor) => factor * unit).find((each) => each * 5 >= max)!;
  return Array.from({ length: Math.ceil(max / step || 1) + 1 }, (_, i) => Number((i * step).toPrecision(3)));
}

function text(x: number, y: number, content: string | number, attributes = ''): string {
  const escaped = String(content).replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return `<text x="${x.toFixed(1)}" y="${y.toFixed(1)}" ${attributes}>${escaped}</text>`;
}

function largest(lines: readonly Line[], axis: 0 | 1): number {
  return lines.flatMap(({ points }) => points).reduce((most, point) => Math.max(most, point[axis]), 0);
}

function draw({ title, lines, bound }: Panel, xTicks: readonly number[]): string[] {
  const yTicks = ticksUpTo(Math.max(bound ?? 0, largest(lines, 1)));
  const xOf = (x: number): number => LEFT + (x / xTicks.at(-1)!) * (WIDTH - LEFT - RIGHT);
  const yOf = (y: number): number => TOP + (1 - y / yTicks.at(-1)!) * (PANEL_HEIGHT - TOP - BOTTOM);
  const rule = (y: number, style: string): string =>
    `<path d="M${LEFT} ${yOf(y).toFixed(1)}H${WIDTH - RIGHT}" ${style}/>`;
  return [
    text(LEFT, TOP - 12, title, 'font-weight="bold"'),
    ...yTicks.flatMap((y) => [rule(y, 'stroke="#ddd"'), text(LEFT - 6, yOf(y) + 4, y, 'text-anchor="end"')]),
    ...xTicks.map((x) => text(xOf(x), PANEL_HEIGHT - BOTTOM + 16, x, 'text-anchor="middle"')),
    ...(bound === undefined ? [] : [rule(bound, 'stroke="#d55e00" stroke-dasharray="6 4"')]),
    ...lines.flatMap(({ name, points }, i) => {
      const colour = COLOURS[i % COLOURS.length];
      const path = points.map(([x, y]) => `${xOf(x).toFixed(1)},${yOf(y).toFixed(1)}`).join(' ');
      return [
        `<polyline points="${path}" fill="none" stroke="${colour}" stroke-width="1.5"/>`,
        text(
          WIDTH - RIGHT - 64 * (lines.length - 1 - i),
          TOP - 12,
          name,
          `text-anchor="end" fill="${colour}"`,
        ),
      ];
    }),
  ];
}

export function plot(panels: readonly Panel[], xLabel: string): string {
  const xTicks = ticksUpTo(Math.max(...panels.map(({ lines }) => largest(lines, 0))));
  const height = panels.length * PANEL_HEIGHT + 20;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="12">`,
    `<rect width="${WIDTH}" height="${height}" fill="#fff"/>`,
    ...panels.flatMap((panel, i) => [
      `<g transform="translate(0 ${i * PANEL_HEIGHT})">`,
      ...draw(panel, xTicks),
      '</g>',
    ]),
    text(WIDTH / 2, height - 8, xLabel, 'text-anchor="middle"'),
    '</svg>\n',
  ].join('\n');
}
