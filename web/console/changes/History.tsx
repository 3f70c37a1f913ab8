/** The changes of a key or a prefix, newest first, each with its diff and a way to undo it. */
import type { JSX } from '@solidjs/web';
import { createMemo, For, Show, untrack } from 'solid-js';
import type { ChangeRow, HistoryPage, RevisionRow, Scope } from '../../../src/admin/console/protocol.js';
import { openSheet } from '../parts/sheet.js';
import { Problem, Restricted } from '../parts/small.js';
import { cluster } from '../shell/live.js';
import { href } from '../shell/route.js';
import { clock, count, keyCount, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { Difference } from '../values/Difference.js';
import { BRIEF_ROWS, historyFeed } from './history-feed.js';
import { Restore } from './Restore.js';

/** The list stands still for this long after the pointer has moved over it, so that a click hits what it aims at. */
const POINTER_REST_MS = 1500;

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

/** Widens a common prefix to whole parts of a key, but not beyond the prefix that is shown. */
function prefixToRestore({ commonPrefix }: RevisionRow, { key }: Scope): string {
  return commonPrefix.slice(0, Math.max(key.length, commonPrefix.lastIndexOf('/') + 1)) || commonPrefix;
}

function Revision(props: {
  readonly row: RevisionRow;
  readonly scope: Scope;
  readonly isBrief: boolean;
  readonly reveal: boolean | undefined;
  readonly compactRevision: number;
}): JSX.Element {
  const { row } = props;
  // Another scope has other rows.
  const scope = untrack(() => props.scope);
  const total = row.puts + row.deletes;
  const only = total === 1 ? row.changes[0] : undefined;
  const target =
    only === undefined
      ? { key: prefixToRestore(row, scope), isPrefix: true }
      : { key: only.key, isPrefix: false };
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
              {t(target.key === '' ? 'history.many-anywhere' : 'history.many', {
                keys: keyCount(total),
                prefix: safe(target.key),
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
      <Show when={row.revision > props.compactRevision}>
        <WaysBack row={row} target={target} />
      </Show>
      <Show when={!props.isBrief}>
        <div class="revision-body">
          <Show when={only} fallback={<Several changes={row.changes} total={total} />}>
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

function WaysBack(props: { readonly row: RevisionRow; readonly target: Scope }): JSX.Element {
  const { row, target } = props;
  const revision = row.revision - 1;
  return (
    <div class="buttons">
      <Show when={target.isPrefix}>
        <button
          type="button"
          onClick={() => openSheet(() => <Restore scope={target} revision={revision} isOneRevision />)}
        >
          {t('revert.button')}
        </button>
      </Show>
      <button type="button" onClick={() => openSheet(() => <Restore scope={target} revision={revision} />)}>
        {t(
          target.isPrefix
            ? 'undo.restore'
            : row.changes[0]!.kind === 'create'
              ? 'undo.undo'
              : 'undo.put-back',
        )}
      </button>
    </div>
  );
}

function KeyLink(props: { readonly name: string }): JSX.Element {
  return (
    <a class="mono key-link" href={href('keys', { key: props.name })}>
      {safe(props.name)}
    </a>
  );
}

function Several(props: { readonly changes: readonly ChangeRow[]; readonly total: number }): JSX.Element {
  return (
    <div class="difference several">
      <For each={props.changes}>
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
      <Show when={props.total > props.changes.length}>
        <p class="line gap">{t('tree.more', { n: count(props.total - props.changes.length) })}</p>
      </Show>
    </div>
  );
}
