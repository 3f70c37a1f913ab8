/** The changes of a key or a prefix, newest first, each with its diff and the ways back. */
import type { JSX } from '@solidjs/web';
import { createMemo, For, Show, untrack } from 'solid-js';
import type { HistoryPage, RevisionRow, Scope } from '../../../src/admin/console/protocol.ts';
import { createLimit, More } from '../parts/more.tsx';
import { Problem, Restricted } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { load } from '../shell/load.ts';
import { href } from '../shell/route.ts';
import { clock, count, keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Difference } from '../values/Difference.tsx';
import { BRIEF_ROWS, historyFeed } from './history-feed.ts';
import { prefixOfChanges, WaysBack } from './WaysBack.tsx';

/** The list stands still for this long after the pointer has moved over it, so that a click hits what it aims at. */
const POINTER_REST_MS = 1500;
/** The inspection service lists at most this many changes of one revision. */
const CHANGES_MAX = 1000;

/** A change without a time counts as within the period unless it is known to be older. */
function inPeriod(page: HistoryPage | undefined, periodMs = 0) {
  const all = page?.revisions ?? [];
  const sinceMs = periodMs === 0 ? 0 : cluster().nowMs - periodMs;
  const end = all.findIndex(({ atMs }) => (atMs || page!.timesSinceMs) < sinceMs);
  const rows = end < 0 ? all : all.slice(0, end);
  return { rows, isComplete: end >= 0, isUncertain: periodMs > 0 && rows.some(({ atMs }) => atMs === 0) };
}

function endingOf({ compactRevision }: HistoryPage, rows: number, isPeriodComplete: boolean): string {
  if (isPeriodComplete) return t(rows === 0 ? 'history.period-none' : 'history.period-complete');
  if (compactRevision > 0) return t('history.compacted', { revision: count(compactRevision) });
  return t(rows === 0 ? 'history.none' : 'history.complete');
}

interface HistoryProps {
  readonly scope: Scope;
  readonly reveal?: boolean;
  readonly before?: number;
  /** Shows only the changes of this last period. */
  readonly periodMs?: number;
  /** Shows only the latest changes, without their differences. */
  readonly isBrief?: boolean;
}

export function History(props: HistoryProps): JSX.Element {
  let movedAt = Number.NEGATIVE_INFINITY;
  const feed = historyFeed(
    () => ({
      scope: props.scope,
      reveal: props.reveal === true,
      isBrief: props.isBrief === true,
      before: props.before ?? 0,
    }),
    () => performance.now() - movedAt < POINTER_REST_MS,
  );
  const period = createMemo(() => inPeriod(feed.page(), props.periodMs));
  const rows = createMemo(() => period().rows.slice(0, props.isBrief ? BRIEF_ROWS : undefined));
  const hasMore = () =>
    !period().isComplete && (feed.page()!.next > 0 || period().rows.length > rows().length);
  return (
    <div class="history" onPointerMove={() => (movedAt = performance.now())}>
      <Problem
        failure={feed.failure()}
        needs={t('right.read', { key: safe(props.scope.key) || t('range.all') })}
      />
      <Restricted when={feed.page()?.restricted && !props.isBrief} />
      <Show when={period().isUncertain}>
        <p class="notice small">
          {t(cluster().usesRanges ? 'history.times-since-etcd' : 'history.times-since', {
            time: clock(feed.page()!.timesSinceMs),
          })}
        </p>
      </Show>
      <ol>
        <For each={rows()}>
          {(row) => (
            <Revision
              row={row}
              scope={props.scope}
              isBrief={props.isBrief === true}
              reveal={props.reveal}
              compactRevision={feed.page()?.compactRevision ?? 0}
              isNewest={row === rows()[0] && !props.before}
              isOldest={row === rows().at(-1)}
            />
          )}
        </For>
      </ol>
      <Show
        when={feed.page()}
        fallback={<p class="history-end quiet">{feed.failure() ? '' : t('page.loading')}</p>}
      >
        <p class="history-end quiet" data-testid="history-end">
          <Show when={hasMore()} fallback={endingOf(feed.page()!, rows().length, period().isComplete)}>
            <Show
              when={!props.isBrief}
              fallback={
                <a href={href('changes', { prefix: props.scope.key || undefined })}>{t('history.older')}</a>
              }
            >
              {t('history.searched', { revision: count(feed.page()!.next) })}
              <button type="button" disabled={feed.isSearching()} onClick={() => void feed.older()}>
                {t('history.older')}
              </button>
            </Show>
          </Show>
        </p>
      </Show>
    </div>
  );
}

function Revision(props: {
  readonly row: RevisionRow;
  readonly scope: Scope;
  readonly isBrief: boolean;
  readonly reveal: boolean | undefined;
  readonly compactRevision: number;
  readonly isNewest: boolean;
  readonly isOldest: boolean;
}): JSX.Element {
  const { row } = props;
  // Another scope has other rows.
  const scope = untrack(() => props.scope);
  const total = row.puts + row.deletes;
  const only = total === 1 ? row.changes[0] : undefined;
  const prefix = prefixOfChanges(row, scope);
  const kind = only?.kind ?? (row.puts === 0 ? 'delete' : row.deletes === 0 ? 'write' : 'change');
  return (
    <li class={['revision', { brief: props.isBrief }]} data-testid="revision">
      <p class="revision-when small">
        <strong>{count(row.revision)}</strong>
        <span class="quiet" title={t(row.atMs === 0 ? 'history.no-time' : 'history.time')}>
          {row.atMs === 0 ? t('history.unknown-time') : `~${clock(row.atMs)}`}
        </span>
      </p>
      <p class="revision-what">
        <span class={`tag ${kind}`}>{t(`change.${kind}`)}</span>
        <Show
          when={only}
          fallback={
            <span>
              {t(prefix === '' ? 'history.many-anywhere' : 'history.many', {
                keys: keyCount(total),
                prefix: safe(prefix),
              })}
            </span>
          }
        >
          <Show when={scope.isPrefix}>
            <KeyLink name={only!.key} />
          </Show>
        </Show>
        <Show when={row.user}>
          <span class="quiet">{t('history.by', { user: safe(row.user) })}</span>
        </Show>
      </p>
      <WaysBack {...props} scope={scope} />
      <Show when={!props.isBrief}>
        <div class="revision-body">
          <Show when={only} fallback={<Several row={row} scope={scope} />}>
            <Difference
              name={only!.key}
              before={only!.before}
              after={only!.after}
              linesMax={scope.isPrefix ? 8 : 40}
              reveal={props.reveal}
            />
            <Show when={only!.kind !== 'create' && only!.before === undefined}>
              <p class="quiet small">{t('history.previous-gone')}</p>
            </Show>
          </Show>
        </div>
      </Show>
    </li>
  );
}

function KeyLink(props: { readonly name: string }): JSX.Element {
  return (
    <a class="mono key-link" href={href('keys', { key: props.name })}>
      {safe(props.name)}
    </a>
  );
}

function Several({ row, scope }: { readonly row: RevisionRow; readonly scope: Scope }): JSX.Element {
  const [limit, raise] = createLimit(Math.max(1, row.changes.length));
  const bounds = { ...scope, after: row.revision - 1, before: row.revision + 1, reveal: false };
  const longer = load(
    () => limit() > row.changes.length,
    async (isAsked, signal) => (isAsked ? call('history', { ...bounds, limit: limit() }, signal) : undefined),
  );
  const changes = () => longer.value()?.revisions[0]?.changes ?? row.changes;
  return (
    <div class="difference several">
      <For each={changes()}>
        {({ key, kind, before, after }) => (
          <>
            <p class={['line', { removed: kind === 'delete', added: kind === 'create' }]}>
              <span class="sign">{{ create: '+', change: '~', delete: '−' }[kind]}</span>
              <KeyLink name={key} />
            </p>
            <Show when={before && after}>
              <Difference name={key} before={before} after={after} linesMax={4} />
            </Show>
          </>
        )}
      </For>
      <Problem failure={longer.failure()} />
      <More
        shown={changes().length}
        total={row.puts + row.deletes}
        beyond={limit() >= CHANGES_MAX ? t('history.longer-prefix') : undefined}
        onMore={() => [raise(), longer.reload()]}
      />
    </div>
  );
}
