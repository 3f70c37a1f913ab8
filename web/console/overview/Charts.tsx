/** The last minutes: who led, and three figures. Each chart gives its current and its highest value as text. */
import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, For, Show } from 'solid-js';
import type { Sample } from '../../../src/admin/console/protocol.ts';
import { cluster, isBlind, samples } from '../shell/live.ts';
import { clock, duration, figure, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

const SPAN_MS_MIN = 60_000;
const [WIDTH, HEIGHT] = [300, 56];

type Series = 'requestsPerSecond' | 'revisionsPerSecond' | 'p99Ms';

const tick = (value: number): string => figure(value).replace(/\.0$/, '');
const endMs = (): number => samples().at(-1)?.atMs ?? 0;
const spanMs = (): number => Math.max(SPAN_MS_MIN, endMs() - (samples()[0]?.atMs ?? 0));
const fractionAt = (atMs: number): number => 1 - (endMs() - atMs) / spanMs();

/** The next round number, whose half is round too. */
function ceilingOf(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(value || 1));
  return unit * [1, 2, 4, 6, 8, 10].find((step) => step * unit >= value)!;
}

export function Charts(): JSX.Element {
  const [pointed, setPointed] = createSignal<Sample>();
  const lacksLatency = () => cluster().usesRanges && samples().every(({ p99Ms }) => p99Ms === undefined);
  return (
    <section class="card stack">
      <header class="card-head">
        <h2>{t('charts.title', { span: duration(spanMs()) })}</h2>
        <span class="quiet small">{pointed() && clock(pointed()!.atMs)}</span>
      </header>
      <div class="charts">
        <Chart series="requestsPerSecond" pointed={pointed()} onPoint={setPointed} />
        <Chart series="revisionsPerSecond" pointed={pointed()} onPoint={setPointed} />
        <Chart
          series="p99Ms"
          pointed={pointed()}
          onPoint={setPointed}
          note={lacksLatency() ? t('page.not-reported') : undefined}
        />
      </div>
      <Leaders />
    </section>
  );
}

function Chart(props: {
  readonly series: Series;
  readonly note?: string | undefined;
  readonly pointed: Sample | undefined;
  readonly onPoint: (sample: Sample | undefined) => void;
}): JSX.Element {
  const peak = createMemo(() => Math.max(0, ...samples().map((sample) => sample[props.series] ?? 0)));
  const top = () => Math.max(1, ceilingOf(peak()));
  const text = (value: number | undefined) =>
    value === undefined ? '–' : `${figure(value)}${props.series === 'p99Ms' ? ' ms' : ''}`;
  /** The runs of samples that have a value. A gap is not drawn as zero. */
  const runs = createMemo(() => {
    const all: [number, number][][] = [[]];
    for (const { atMs, [props.series]: value } of samples()) {
      if (value === undefined) all.push([]);
      else all.at(-1)!.push([WIDTH * fractionAt(atMs), HEIGHT * (1 - value / top())]);
    }
    return all.filter((run) => run.length > 0);
  });
  const point = (event: PointerEvent & { currentTarget: Element }): void => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    props.onPoint(samples().find(({ atMs }) => fractionAt(atMs) >= (event.clientX - left) / width));
  };
  return (
    <figure class="chart">
      <figcaption>
        <span class="chart-name quiet small">{t(`charts.${props.series}`)}</span>
        <strong>{text((props.pointed ?? samples().at(-1))?.[props.series])}</strong>
        <span class="quiet small">
          {props.note ?? (peak() > 0 ? t('charts.peak', { value: text(peak()) }) : '')}
        </span>
      </figcaption>
      <div class="chart-y quiet" aria-hidden="true">
        <span>{tick(top())}</span>
        <span>{tick(top() / 2)}</span>
        <span>0</span>
      </div>
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        aria-hidden="true"
        onPointerMove={point}
        onPointerLeave={() => props.onPoint(undefined)}
      >
        <path
          class="chart-area"
          d={runs()
            .map((run) => `M${run[0]![0]},${HEIGHT}L${run.join(' ')}V${HEIGHT}Z`)
            .join('')}
        />
        <path class="chart-grid" d={`M0,0H${WIDTH}M0,${HEIGHT / 2}H${WIDTH}`} />
        <path
          class="chart-line"
          d={runs()
            .map((run) => `M${run.join(' ')}h0`)
            .join('')}
        />
        <Show when={props.pointed}>
          {(sample) => <path class="chart-cursor" d={`M${WIDTH * fractionAt(sample().atMs)},0V${HEIGHT}`} />}
        </Show>
      </svg>
      <div class="chart-x quiet" aria-hidden="true">
        <For each={endMs() > 0 ? [1, 0.5, 0] : []} keyed={false}>
          {(part) => <span>{clock(endMs() - part() * spanMs())}</span>}
        </For>
      </div>
    </figure>
  );
}

function Leaders(): JSX.Element {
  // The last sample may be two seconds older than the rest of the page.
  const present = () => ({
    atMs: endMs(),
    leader: cluster().members.find(({ state }) => state === 'leader')?.name ?? (isBlind() ? undefined : ''),
  });
  const terms = createMemo(() =>
    [...samples(), present()].filter(({ leader }, at, all) => at === 0 || leader !== all[at - 1]!.leader),
  );
  const widthOf = (at: number): number =>
    fractionAt(terms()[at + 1]?.atMs ?? endMs()) - fractionAt(terms()[at]?.atMs ?? endMs());
  return (
    <div class="leaders small">
      <span class="quiet">{t('charts.leader')}</span>
      <ol>
        <For each={terms()} keyed={false}>
          {(term, at) => (
            <li class={{ none: term().leader === '' }} style={{ width: `${100 * widthOf(at)}%` }}>
              {term().leader === '' ? t('charts.none') : safe(term().leader ?? t('charts.unknown'))}
            </li>
          )}
        </For>
      </ol>
    </div>
  );
}
