/** The changes of a key or a prefix, newest first, each with its difference and the way back. */
import { createMemo, For, type JSX, Show } from 'solid-js';
import type { ChangeRow, RevisionRow, Scope } from '../../../src/console/protocol.js';
import { openSheet } from '../parts/sheet.js';
import { Problem, Restricted } from '../parts/small.js';
import { href } from '../shell/route.js';
import { clock, count, keyCount, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { Difference } from '../values/Difference.js';
import { BRIEF_ROWS, historyFeed } from './history-feed.js';
import { Restore } from './Restore.js';

/** The list stands still for this long after the pointer has moved over it, so that a click hits what it aims at. */
const POINTER_REST_MS = 1500;

export function History(props: {
  readonly scope: Scope;
  readonly reveal?: boolean;
  readonly before?: number;
  /** Shows only the latest changes, without their differences. */
  readonly isBrief?: boolean;
}): JSX.Element {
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
  const rows = createMemo(
    () => feed.page()?.revisions.slice(0, props.isBrief ? BRIEF_ROWS : undefined) ?? [],
  );
  const hasMore = () => feed.page()!.next > 0 || feed.page()!.revisions.length > rows().length;
  const ending = (): string => {
    const { compactRevision } = feed.page()!;
    if (compactRevision > 0) return t('history.compacted', { revision: count(compactRevision) });
    return t(rows().length === 0 ? 'history.none' : 'history.complete');
  };
  return (
    <div class="history" onPointerMove={() => (movedAt = performance.now())}>
      <Problem
        failure={feed.failure()}
        needs={t('right.read', { key: safe(props.scope.key) || t('range.all') })}
      />
      <Restricted when={feed.page()?.restricted && !props.isBrief} />
      <ol>
        <For each={rows()}>
          {(row) => (
            <Revision
              row={row}
              scope={props.scope}
              isBrief={props.isBrief === true}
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
          <Show when={hasMore()} fallback={ending()}>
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
  readonly compactRevision: number;
}): JSX.Element {
  const { row, scope } = props;
  const total = row.puts + row.deletes;
  const only = total === 1 ? row.changes[0] : undefined;
  const target =
    only === undefined
      ? { key: prefixToRestore(row, scope), isPrefix: true }
      : { key: only.key, isPrefix: false };
  const kind = only?.kind ?? (row.puts === 0 ? 'delete' : row.deletes === 0 ? 'write' : 'change');
  return (
    <li class="revision" classList={{ brief: props.isBrief }} data-testid="revision">
      <p class="revision-when small">
        <strong>{count(row.revision)}</strong>
        <span class="quiet" title={t(row.atMs === 0 ? 'history.no-time' : 'history.time')}>
          {row.atMs === 0 ? '' : `~${clock(row.atMs)}`}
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
      </p>
      <Show when={row.revision > props.compactRevision}>
        <button
          type="button"
          onClick={() => openSheet(() => <Restore scope={target} revision={row.revision - 1} />)}
        >
          {t(kind === 'create' ? 'undo.undo' : only ? 'undo.put-back' : 'undo.restore')}
        </button>
      </Show>
      <Show when={!props.isBrief}>
        <div class="revision-body">
          <Show when={only} fallback={<Several changes={row.changes} total={total} />}>
            <Difference
              name={only!.key}
              before={only!.before}
              after={only!.after}
              linesMax={scope.isPrefix ? 8 : 40}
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

function Several(props: { readonly changes: readonly ChangeRow[]; readonly total: number }): JSX.Element {
  return (
    <div class="difference">
      <For each={props.changes}>
        {({ key, kind }) => (
          <p class={`line ${kind === 'delete' ? 'removed' : 'added'}`}>
            <span class="sign">{{ create: '+', change: '~', delete: '−' }[kind]}</span>
            <KeyLink name={key} />
          </p>
        )}
      </For>
      <Show when={props.total > props.changes.length}>
        <p class="line gap">{t('tree.more', { n: count(props.total - props.changes.length) })}</p>
      </Show>
    </div>
  );
}
