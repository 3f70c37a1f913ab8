/** The database by prefix, and the steps that free space. */

import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, For, Show, untrack } from 'solid-js';
import type { ChildRow, UsageSoFar } from '../../../src/admin/console/protocol.ts';
import { createLimit, More } from '../parts/more.tsx';
import { openSheet } from '../parts/sheet.tsx';
import { Meter, Problem, Restricted, Table } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { load } from '../shell/load.ts';
import { href, parameter } from '../shell/route.ts';
import { bytes, count, percent, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Compact, Defragment, Disarm } from './space-dialogs.tsx';

/** Levels with one child say nothing, so the screen begins at the first level that branches. */
async function firstBranching(signal: AbortSignal): Promise<string> {
  for (let prefix = ''; ;) {
    const { children } = await call('children', { prefix, separator: '/', start: '', limit: 2 }, signal);
    if (children.length !== 1 || !children[0]!.isPrefix) return prefix;
    prefix = children[0]!.key;
  }
}

/** A larger etcd is measured only on request, because it has to read every value for that. */
const UNASKED_BYTES_MAX = 16 * 1024 * 1024;
const PREFIXES_SHOWN = 50;

export function Space(): JSX.Element {
  const usedBytes = () => Math.max(0, ...cluster().members.map((member) => member.usedBytes ?? 0));
  const [isAsked, setAsked] = createSignal(
    untrack(() => !cluster().usesRanges || usedBytes() <= UNASKED_BYTES_MAX),
  );
  return (
    <>
      <Database />
      <Show when={!isAsked()} fallback={<Measured />}>
        <p class="card buttons">
          <span>{t('space.costly', { size: bytes(usedBytes()) })}</span>
          <button type="button" class="primary" onClick={() => setAsked(true)}>
            {t('space.measure')}
          </button>
        </p>
      </Show>
    </>
  );
}

function Measured(): JSX.Element {
  const [isStopped, setStopped] = createSignal(false);
  const [limit, raise] = createLimit(PREFIXES_SHOWN);
  const usage = load(
    () => ({ asked: parameter('prefix'), compacted: cluster().usesRanges || cluster().compactRevision }),
    async ({ asked }, signal, show: (sums: UsageSoFar & { prefix: string }) => void) => {
      setStopped(false);
      const prefix = asked ?? (await firstBranching(signal));
      for (let isFirst = true; ; isFirst = false) {
        const sums = {
          ...(await call('usage', { prefix, separator: '/', isFirst, limit: limit() }, signal)),
          prefix,
        };
        if (sums.isDone || isStopped()) return sums;
        show(sums);
      }
    },
  );
  return (
    <>
      <Problem failure={usage.failure()} needs={t('right.read-any')} />
      <Show when={usage.value()} fallback={<p class="quiet">{usage.failure() ? '' : t('page.loading')}</p>}>
        {(sums) => (
          <>
            <Restricted when={sums().restricted} />
            <Prefixes
              sums={sums()}
              prefix={sums().prefix}
              isStopped={isStopped()}
              onStop={() => setStopped(true)}
              onAgain={usage.reload}
              onMore={() => [raise(), usage.reload()]}
            />
            <Show when={sums().largest.length > 0}>
              <Largest keys={sums().largest} />
            </Show>
          </>
        )}
      </Show>
    </>
  );
}

/** The member with the most bytes against its quota stops the writes first. */
function Database(): JSX.Element {
  const fullest = createMemo(
    () =>
      cluster()
        .members.filter(({ fileBytes }) => fileBytes !== undefined)
        .toSorted((a, b) => b.countedBytes! - a.countedBytes!)[0],
  );
  const isFull = () => cluster().alarms.includes('NOSPACE');
  const step = (n: number, text: string): string => (isFull() ? `${n}. ${text}` : text);
  return (
    <Show when={fullest()}>
      {(member) => {
        // The meter shows pages, of which more may be in use than the quota counts.
        const pagesPerCounted = () => Math.max(1, member().usedBytes! / (member().countedBytes || 1));
        const scale = () => Math.max(member().fileBytes!, (member().quotaBytes ?? 0) * pagesPerCounted());
        const free = () => Math.max(0, member().fileBytes! - member().usedBytes!);
        return (
          <section class="card stack database" data-testid="database">
            <header class="card-head">
              <h2>
                {t(cluster().members.length === 1 ? 'space.database-one' : 'space.database', {
                  name: safe(member().name),
                })}
              </h2>
              <Show when={cluster().session.isRoot}>
                <div class="buttons">
                  <button type="button" onClick={() => openSheet(Compact)}>
                    {step(1, t('compact.button'))}
                  </button>
                  <button type="button" onClick={() => openSheet(Defragment)}>
                    {step(2, t('defragment.button'))}
                  </button>
                  <Show when={isFull()}>
                    <button type="button" onClick={() => openSheet(Disarm)}>
                      {step(3, t('disarm.button'))}
                    </button>
                  </Show>
                </div>
              </Show>
            </header>
            <Meter
              parts={[
                [isFull() ? 'full' : 'live', member().usedBytes! / scale()],
                ['free', free() / scale()],
              ]}
            />
            <p class="legend small">
              <span class={isFull() ? 'full' : 'live'}>
                {t('space.used', { size: bytes(member().usedBytes!) })}
              </span>
              <span class="free">{t('space.free', { size: bytes(free()) })}</span>
              <span class="rest">
                {member().quotaBytes
                  ? t('space.quota', {
                      size: bytes(member().quotaBytes!),
                      part: percent(member().countedBytes! / member().quotaBytes!),
                    })
                  : t('space.no-quota')}
              </span>
            </p>
          </section>
        );
      }}
    </Show>
  );
}

const sizeOf = ({ bytes, historyBytes }: ChildRow): number => bytes + historyBytes;
const history = (row: ChildRow): string => (cluster().usesRanges ? '–' : bytes(row.historyBytes));

function prefixLine(name: JSX.Element, row: ChildRow, whole: () => ChildRow): JSX.Element {
  return (
    <tr>
      <th scope="row">{name}</th>
      <td class="share">
        <span class="with-meter">
          <Meter
            parts={[
              ['live', row.bytes / sizeOf(whole())],
              ['old', row.historyBytes / sizeOf(whole())],
            ]}
          />
          {percent(sizeOf(row) / sizeOf(whole()))}
        </span>
      </td>
      <td class="number">{bytes(row.bytes)}</td>
      <td class="number">{history(row)}</td>
      <td class="number">{count(row.keys)}</td>
    </tr>
  );
}

interface Measurement {
  readonly sums: UsageSoFar;
  readonly prefix: string;
  readonly isStopped: boolean;
  readonly onStop: () => void;
  readonly onAgain: () => void;
  readonly onMore: () => void;
}

function Progress(props: Measurement): JSX.Element {
  const part = () => percent(Math.min(0.99, props.sums.whole.keys / props.sums.total));
  const isRunning = () => !props.sums.isDone && !props.isStopped;
  return (
    <>
      <Show when={!props.sums.isDone}>
        <span aria-live="polite">
          {t(props.isStopped ? 'space.stopped' : 'space.so-far', { part: part() })}
        </span>
      </Show>
      <button type="button" class="small" onClick={() => (isRunning() ? props.onStop() : props.onAgain())}>
        {t(isRunning() ? 'search.stop' : 'space.again')}
      </button>
    </>
  );
}

function Prefixes(props: Measurement): JSX.Element {
  const whole = () => props.sums.whole;
  const line = (name: JSX.Element, row: ChildRow) => prefixLine(name, row, whole);
  const above = () =>
    [...props.prefix.matchAll(/[^/]*\/|[^/]+$/g)].map(
      (match) => [match[0], props.prefix.slice(0, match.index + match[0].length)] as const,
    );
  return (
    <section class="card flush" data-testid="prefixes">
      <header class="card-head">
        <h2 class="path">
          <a href={href('usage', { prefix: '' })}>{t('range.all')}</a>{' '}
          <span class="mono">
            <For each={above()}>
              {([part, prefix]) => <a href={href('usage', { prefix })}>{safe(part)}</a>}
            </For>
          </span>
        </h2>
        <p class="legend small">
          <span class="live">{t('space.live', { size: bytes(whole().bytes) })}</span>
          <span class="old">
            {t('space.history', { size: cluster().usesRanges ? t('page.not-reported') : history(whole()) })}
          </span>
          <Progress {...props} />
          <a href={href('changes', { prefix: props.prefix || undefined })}>{t('space.changes')}</a>
        </p>
      </header>
      <Table
        label={t('usage.space')}
        headings={[
          t('table.prefix'),
          t('table.share'),
          `${t('table.current')}>`,
          `${t('table.history')}>`,
          `${t('screen.keys')}>`,
        ]}
      >
        <For each={props.sums.prefixes}>
          {(row) =>
            line(
              <a class="mono" href={href('usage', { prefix: row.key })}>
                {safe(row.key.slice(props.prefix.length))}
              </a>,
              row,
            )
          }
        </For>
        {props.sums.otherCount > 0 &&
          line(t('space.others', { n: count(props.sums.otherCount) }), props.sums.others)}
        {sizeOf(props.sums.direct) > 0 && line(t('space.direct'), props.sums.direct)}
      </Table>
      <More
        shown={props.sums.prefixes.length}
        total={props.sums.prefixes.length + props.sums.otherCount}
        onMore={props.onMore}
      />
    </section>
  );
}

function Largest(props: { readonly keys: readonly ChildRow[] }): JSX.Element {
  return (
    <div class="card flush">
      <Table label={t('space.largest')} headings={[t('space.largest'), `${t('value.size')}>`]}>
        <For each={props.keys}>
          {({ key, bytes: size }) => (
            <tr>
              <th scope="row">
                <a class="mono" href={href('keys', { key })}>
                  {safe(key)}
                </a>
              </th>
              <td class="number">{bytes(size)}</td>
            </tr>
          )}
        </For>
      </Table>
    </div>
  );
}
