/** Who writes, who watches, and which leases hold the most keys. */
import type { JSX } from '@solidjs/web';
import { createSignal, For, onCleanup, Show } from 'solid-js';
import type { WrittenPrefix } from '../../../src/admin/console/protocol.js';
import { LeaseButton } from '../leases/LeaseDialog.js';
import { Choice, Meter, Problem, rangeText, Table } from '../parts/small.js';
import { call, sleep } from '../shell/api.js';
import { cluster } from '../shell/live.js';
import { load } from '../shell/load.js';
import { href } from '../shell/route.js';
import { count, duration, figure, percent, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { Clients } from './Clients.js';

const WRITERS_MS = 1000;
/** The rates are averages over this many readings. */
const READINGS_MAX = 15;
const WRITERS_SHOWN = 20;
const LISTS_MS = 3000;

interface Rates {
  readonly seconds: number;
  readonly rows: readonly (readonly [prefix: string, perSecond: number])[];
  readonly users: ReadonlyMap<string, ReadonlySet<string>>;
}

async function followWriters(
  depth: number,
  signal: AbortSignal,
  show: (rates: Rates) => void,
): Promise<never> {
  let { revision } = await call('writers', { after: 0, depth }, signal);
  const readings: { fromMs: number; changes: WrittenPrefix[] }[] = [];
  for (let fromMs = performance.now(); ; fromMs = performance.now()) {
    await sleep(WRITERS_MS);
    const reading = await call('writers', { after: revision, depth }, signal);
    revision = reading.revision;
    if (readings.push({ fromMs, changes: reading.changes }) > READINGS_MAX) readings.shift();
    const seconds = (performance.now() - readings[0]!.fromMs) / 1000;
    const sums = new Map<string, number>();
    const users = new Map<string, Set<string>>();
    for (const [prefix, changes, names] of readings.flatMap((each) => each.changes)) {
      sums.set(prefix, (sums.get(prefix) ?? 0) + changes / seconds);
      for (const name of names) users.set(prefix, (users.get(prefix) ?? new Set<string>()).add(name));
    }
    show({ seconds, users, rows: [...sums].sort((a, b) => b[1] - a[1]) });
  }
}

export function Writers(): JSX.Element {
  return (
    <>
      <WrittenPrefixes />
      <Show when={cluster().session.isRoot}>
        <Clients />
      </Show>
    </>
  );
}

function WrittenPrefixes(): JSX.Element {
  const [depth, setDepth] = createSignal('2');
  const rates = load(() => Number(depth()), followWriters);
  const rows = () => rates.value()?.rows ?? [];
  const total = () => rows().reduce((sum, [, each]) => sum + each, 0);
  return (
    <section class="card flush">
      <header class="card-head">
        <p class="quiet">
          {rates.value()
            ? t(rows().length === 0 ? 'writers.none' : 'writers.help', {
                span: duration(1000 * rates.value()!.seconds),
              })
            : t('writers.counting')}
        </p>
        <Choice
          label={t('writers.depth')}
          options={['1', '2', '3']}
          chosen={depth()}
          text={(n) => t('writers.parts', { n })}
          onChoose={setDepth}
        />
      </header>
      <Problem failure={rates.failure()} needs={t('right.read-any')} />
      <Show when={rows().length > 0}>
        <Table
          label={t('usage.writers')}
          headings={[t('table.prefix'), t('writers.users'), t('table.share'), `${t('writers.rate')}>`]}
        >
          <For each={rows().slice(0, WRITERS_SHOWN)}>
            {([prefix, perSecond]) => (
              <tr>
                <th scope="row">
                  <a class="mono" href={href('changes', { prefix })}>
                    {safe(prefix)}
                  </a>
                </th>
                <td class="long">{safe([...(rates.value()?.users.get(prefix) ?? [])].join(', ')) || '–'}</td>
                <td class="share">
                  <span class="with-meter">
                    <Meter parts={[['live', perSecond / total()]]} />
                    {percent(perSecond / total())}
                  </span>
                </td>
                <td class="number">~{figure(perSecond)}</td>
              </tr>
            )}
          </For>
        </Table>
      </Show>
      <More total={rows().length} shown={WRITERS_SHOWN} />
    </section>
  );
}

function More(props: { readonly total: number; readonly shown: number }): JSX.Element {
  return (
    <Show when={props.total > props.shown}>
      <p class="history-end quiet small">{t('page.more', { n: count(props.total - props.shown) })}</p>
    </Show>
  );
}

function every(ms: number, work: () => void): void {
  const timer = setInterval(() => document.hidden || work(), ms);
  onCleanup(() => clearInterval(timer));
}

export function Watches(): JSX.Element {
  const watches = load(
    () => cluster().usesRanges,
    async (isEtcd, signal) => (isEtcd ? undefined : call('watches', {}, signal)),
  );
  every(LISTS_MS, watches.reload);
  const counts = () =>
    cluster().members.flatMap(({ name, watchers }) =>
      watchers === undefined ? [] : `${safe(name)}: ${count(watchers)}`,
    );
  return (
    <section class="card flush">
      <header class="card-head">
        <p>
          {cluster().usesRanges
            ? t('watches.etcd')
            : watches.value() &&
              t('watches.of', { name: safe(watches.value()!.member), n: count(watches.value()!.watchers) })}
        </p>
        <p class="quiet">{t('watches.counts', { counts: counts().join(' · ') })}</p>
      </header>
      <Problem failure={watches.failure()} />
      <Show when={watches.value()?.ranges.length}>
        <Table
          label={t('usage.watches')}
          headings={[
            t('table.range'),
            `${t('watches.count')}>`,
            `${t('watches.behind')}>`,
            t('watches.address'),
          ]}
        >
          <For each={watches.value()!.ranges}>
            {(range) => (
              <tr>
                <th scope="row" class="mono">
                  {rangeText(range)}
                </th>
                <td class="number">{count(range.watchers)}</td>
                <td class="number">{count(range.behind)}</td>
                <td class="quiet long">{safe(range.address)}</td>
              </tr>
            )}
          </For>
        </Table>
        <More total={watches.value()!.rangeCount} shown={watches.value()!.ranges.length} />
      </Show>
    </section>
  );
}

export function Leases(): JSX.Element {
  const leases = load(
    () => '',
    (_, signal) => call('leases', {}, signal),
  );
  // With etcd, each lease costs a request.
  every(LISTS_MS, () => cluster().usesRanges || leases.reload());
  return (
    <section class="card flush">
      <header class="card-head">
        <p>
          {leases.value() &&
            t(cluster().usesRanges ? 'leases.some' : 'leases.total', { n: count(leases.value()!.total) })}
        </p>
      </header>
      <Problem failure={leases.failure()} />
      <Show when={leases.value()?.leases.length}>
        <Table
          label={t('usage.leases')}
          headings={[t('value.lease'), `${t('leases.ttl')}>`, `${t('screen.keys')}>`, t('leases.example')]}
        >
          <For each={leases.value()!.leases}>
            {({ id, grantedTtl, keys, key }) => (
              <tr>
                <th scope="row" class="mono">
                  <LeaseButton id={id} onRevoked={leases.reload}>
                    {id}
                  </LeaseButton>
                </th>
                <td class="number">{duration(1000 * grantedTtl)}</td>
                <td class="number">{count(keys)}</td>
                <td class="long">
                  <Show when={key}>
                    <a class="mono" href={href('keys', { key })}>
                      {safe(key)}
                    </a>
                  </Show>
                </td>
              </tr>
            )}
          </For>
        </Table>
        <More total={leases.value()!.total} shown={leases.value()!.leases.length} />
      </Show>
    </section>
  );
}
