/** Who writes, who watches, and which leases hold the most keys. */

import type { JSX } from '@solidjs/web';
import { createSignal, For, Show, untrack } from 'solid-js';
import type { WrittenPrefix } from '../../../src/admin/console/protocol.ts';
import { LeaseButton } from '../leases/LeaseDialog.tsx';
import { createLimit, More } from '../parts/more.tsx';
import { Choice, Meter, Problem, rangeText, Table } from '../parts/small.tsx';
import { call, sleep } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { load, loadEvery } from '../shell/load.ts';
import { href } from '../shell/route.ts';
import { count, duration, figure, percent, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Clients } from './Clients.tsx';

const WRITERS_MS = 1000;
/** The rates are averages over this many readings. */
const READINGS_MAX = 15;
const WRITERS_SHOWN = 20;
const LISTS_MS = 3000;
const WATCHES_SHOWN = 100;
const LEASES_SHOWN = 100;
/** With etcd, each lease costs a request. */
const ETCD_LEASES_MS = 30_000;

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
  const [limit, raise] = createLimit(WRITERS_SHOWN);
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
          <For each={rows().slice(0, limit())} keyed={([prefix]) => prefix}>
            {(row) => (
              <tr>
                <th scope="row">
                  <a class="mono" href={href('changes', { prefix: row()[0] })}>
                    {safe(row()[0])}
                  </a>
                </th>
                <td class="long">
                  {safe([...(rates.value()?.users.get(row()[0]) ?? [])].join(', ')) || '–'}
                </td>
                <td class="share">
                  <span class="with-meter">
                    <Meter parts={[['live', row()[1] / total()]]} />
                    {percent(row()[1] / total())}
                  </span>
                </td>
                <td class="number">~{figure(row()[1])}</td>
              </tr>
            )}
          </For>
        </Table>
      </Show>
      <More total={rows().length} shown={limit()} onMore={raise} />
    </section>
  );
}

export function Watches(): JSX.Element {
  const [limit, raise] = createLimit(WATCHES_SHOWN);
  const watches = loadEvery(
    LISTS_MS,
    () => cluster().usesRanges,
    async (isEtcd, signal) => (isEtcd ? undefined : call('watches', { limit: limit() }, signal)),
  );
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
        <Show when={counts().length > 0}>
          <p class="quiet">{t('watches.counts', { counts: counts().join(' · ') })}</p>
        </Show>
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
        <More
          total={watches.value()!.rangeCount}
          shown={watches.value()!.ranges.length}
          onMore={() => [raise(), watches.reload()]}
        />
      </Show>
    </section>
  );
}

export function Leases(): JSX.Element {
  const [limit, raise] = createLimit(LEASES_SHOWN);
  const leases = loadEvery(
    untrack(() => cluster().usesRanges) ? ETCD_LEASES_MS : LISTS_MS,
    () => '',
    (_, signal) => call('leases', { limit: limit() }, signal),
  );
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
          <For each={leases.value()!.leases} keyed={({ id }) => id}>
            {(lease) => (
              <tr>
                <th scope="row" class="mono">
                  <LeaseButton id={lease().id} onRevoked={leases.reload}>
                    {lease().id}
                  </LeaseButton>
                </th>
                <td class="number">{duration(1000 * lease().grantedTtl)}</td>
                <td class="number">{count(lease().keys)}</td>
                <td class="long">
                  <Show when={lease().key}>
                    <a class="mono" href={href('keys', { key: lease().key })}>
                      {safe(lease().key)}
                    </a>
                  </Show>
                </td>
              </tr>
            )}
          </For>
        </Table>
        <More
          total={leases.value()!.total}
          shown={leases.value()!.leases.length}
          onMore={() => [raise(), leases.reload()]}
        />
      </Show>
    </section>
  );
}
