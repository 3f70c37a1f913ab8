/** Draws SVG: panels of lines over one shared x axis, or groups of bars. */
export interface Line {
  readonly name: string;
  readonly points: readonly (readonly [x: number, y: number])[];
}

export interface Panel {
  readonly title: string;
  readonly lines: readonly Line[];
  /** Drawn as a dashed line. */
  readonly bound?: number | undefined;
  /** A value of x that gets a dashed line. */
  readonly mark?: number;
  /** Draws the points without connecting them. */
  readonly isScatter?: boolean;
  /** Makes the y axis logarithmic, between these powers of ten. */
  readonly decades?: readonly [from: number, to: number];
}

export interface BarGroup {
  readonly name: string;
  /** One for each series. */
  readonly values: readonly number[];
}

const [WIDTH, PANEL_HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [800, 190, 56, 24, 34, 26];
const COLOURS = ['#0072b2', '#e69f00', '#009e73', '#cc79a7'];
const DASHED = 'stroke="#d55e00" stroke-dasharray="6 4"';
const [BARS_LEFT, BARS_WIDTH, BAR_HEIGHT] = [200, 520, 14];

const colourOf = (series: number): string => COLOURS[series % COLOURS.length]!;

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

/** `share` gives the height of a value, from 0 to 1. */
function yAxisOf({ lines, bound, decades }: Panel): { ticks: number[]; share(y: number): number } {
  if (decades === undefined) {
    const ticks = ticksUpTo(Math.max(bound ?? 0, largest(lines, 1)));
    return { ticks, share: (y) => y / ticks.at(-1)! };
  }
  const [from, to] = decades;
  const ticks = Array.from({ length: to - from + 1 }, (_, i) => Number(`1e${from + i}`));
  return { ticks, share: (y) => Math.max(0, Math.log10(y) - from) / (to - from) };
}

function legend(names: readonly string[]): string[] {
  return names.map((name, i) =>
    text(
      WIDTH - RIGHT - 64 * (names.length - 1 - i),
      TOP - 12,
      name,
      `text-anchor="end" fill="${colourOf(i)}"`,
    ),
  );
}

function draw(panel: Panel, xTicks: readonly number[]): string[] {
  const { title, lines, bound, mark, isScatter } = panel;
  const { ticks: yTicks, share } = yAxisOf(panel);
  const xOf = (x: number): number => LEFT + (x / xTicks.at(-1)!) * (WIDTH - LEFT - RIGHT);
  const yOf = (y: number): number => TOP + (1 - share(y)) * (PANEL_HEIGHT - TOP - BOTTOM);
  const rule = (y: number, style: string): string =>
    `<path d="M${LEFT} ${yOf(y).toFixed(1)}H${WIDTH - RIGHT}" ${style}/>`;
  return [
    text(LEFT, TOP - 12, title, 'font-weight="bold"'),
    ...yTicks.flatMap((y) => [rule(y, 'stroke="#ddd"'), text(LEFT - 6, yOf(y) + 4, y, 'text-anchor="end"')]),
    ...xTicks.map((x) => text(xOf(x), PANEL_HEIGHT - BOTTOM + 16, x, 'text-anchor="middle"')),
    ...(bound === undefined ? [] : [rule(bound, DASHED)]),
    ...(mark === undefined
      ? []
      : [`<path d="M${xOf(mark).toFixed(1)} ${TOP}V${PANEL_HEIGHT - BOTTOM}" ${DASHED}/>`]),
    ...lines.map(({ points }, i) => {
      const places = points.map(([x, y]) => `${xOf(x).toFixed(1)},${yOf(y).toFixed(1)}`);
      const shape = isScatter
        ? `path d="${places.map((place) => `M${place}h0`).join('')}" stroke-width="4" stroke-linecap="round"`
        : `polyline points="${places.join(' ')}" stroke-width="1.5"`;
      return `<${shape} fill="none" stroke="${colourOf(i)}"/>`;
    }),
    ...legend(lines.map(({ name }) => name)),
  ];
}

function svg(height: number, elements: readonly string[]): string {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="12">`,
    `<rect width="${WIDTH}" height="${height}" fill="#fff"/>`,
    ...elements,
    '</svg>\n',
  ].join('\n');
}

export function plot(
  panels: readonly Panel[],
  xLabel: string,
  xTicks = ticksUpTo(Math.max(...panels.map(({ lines }) => largest(lines, 0)))),
): string {
  const height = panels.length * PANEL_HEIGHT + 20;
  return svg(height, [
    ...panels.flatMap((panel, i) => [
      `<g transform="translate(0 ${i * PANEL_HEIGHT})">`,
      ...draw(panel, xTicks),
      '</g>',
    ]),
    text(WIDTH / 2, height - 8, xLabel, 'text-anchor="middle"'),
  ]);
}

export function plotBars(title: string, series: readonly string[], groups: readonly BarGroup[]): string {
  const max = Math.max(...groups.flatMap(({ values }) => values));
  const topOf = (group: number): number => TOP + group * (series.length * BAR_HEIGHT + 8);
  const bars = groups.flatMap(({ name, values }, group) => [
    text(BARS_LEFT - 8, topOf(group) + (series.length * BAR_HEIGHT) / 2 + 4, name, 'text-anchor="end"'),
    ...values.flatMap((value, i) => {
      const [y, width] = [topOf(group) + i * BAR_HEIGHT, (value / max) * BARS_WIDTH];
      return [
        `<rect x="${BARS_LEFT}" y="${y}" width="${width.toFixed(1)}" height="${BAR_HEIGHT - 1}" fill="${colourOf(i)}"/>`,
        text(BARS_LEFT + width + 6, y + BAR_HEIGHT - 3, Math.round(value).toLocaleString('en-US')),
      ];
    }),
  ]);
  return svg(topOf(groups.length), [
    text(BARS_LEFT, TOP - 12, title, 'font-weight="bold"'),
    ...legend(series),
    ...bars,
  ]);
}
