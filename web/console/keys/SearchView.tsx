/** The hits of a search, as they are found. It says "none" only when it has searched everything. */
import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, Show } from 'solid-js';
import { BATCH_KEYS_MAX, type SearchPage } from '../../../src/admin/console/protocol.ts';
import { asciiLowerCase, firstLiteralOf, patternOfShown, printable } from '../../../src/base/stdx/index.ts';
import { Meter, Problem, Restricted } from '../parts/small.tsx';
import { call, sleep } from '../shell/api.ts';
import { cluster, noteSearch } from '../shell/live.ts';
import { load, onChanges } from '../shell/load.ts';
import { parameter } from '../shell/route.ts';
import { count, percent, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { ROW_HEIGHT, RowList } from './RowList.tsx';
import { select } from './TreeView.tsx';

/** The search pauses after this many hits, until the user asks for more. */
const HITS_PER_ROUND = 1000;
const TWO_LINES_HEIGHT = 46;
const PAUSE_POLL_MS = 50;

/** Searches page by page, and waits while it has `hitsMax` hits. */
async function find(
  sought: { readonly pattern: string; readonly inValues: boolean },
  hitsMax: () => number,
  signal: AbortSignal,
  show: (found: SearchPage) => void,
): Promise<SearchPage> {
  let found = await call('search', { ...sought, start: '', revision: 0 }, signal);
  while (found.next !== '' && !signal.aborted) {
    show(found);
    while (found.hits.length >= hitsMax() && !signal.aborted) await sleep(PAUSE_POLL_MS);
    const { hits, scanned, next } = await call(
      'search',
      { ...sought, start: found.next, revision: found.revision },
      signal,
    );
    found = { ...found, next, hits: [...found.hits, ...hits], scanned: found.scanned + scanned };
  }
  return found;
}

/** Leaves out the hits that were deleted after the search. Searching again is costly, so it checks those in view. */
function existingHits(found: () => SearchPage | undefined) {
  const deleted = new WeakSet<object>();
  const [checks, setChecks] = createSignal(0);
  const isOld = () => found() !== undefined && cluster().revision > found()!.revision;
  let inView: SearchPage['hits'] = [];
  const check = async (signal: AbortSignal): Promise<void> => {
    const asked = inView.slice(0, BATCH_KEYS_MAX);
    if (!isOld() || asked.length === 0) return;
    const { keys } = await call('missing', { entries: asked.map(({ key }) => ({ key })) }, signal);
    for (const hit of asked) if (keys.includes(hit.key)) deleted.add(hit);
    if (keys.length > 0) setChecks((n) => n + 1);
  };
  onChanges(check, () => `${inView[0]?.key} ${inView.at(-1)?.key}`);
  const hits = createMemo(() => {
    checks();
    return found()?.hits.filter((hit) => !deleted.has(hit)) ?? [];
  });
  return { hits, isOld, onView: (rows: SearchPage['hits']): void => void (inView = rows) };
}

export function SearchView(props: { readonly pattern: string; readonly inValues: boolean }): JSX.Element {
  const [hitsMax, setHitsMax] = createSignal(HITS_PER_ROUND);
  const search = load(
    () => ({ pattern: patternOfShown(props.pattern), inValues: props.inValues }),
    (sought, signal, show: (found: SearchPage) => void) => {
      setHitsMax(HITS_PER_ROUND);
      return find(sought, hitsMax, signal, show);
    },
  );
  const { hits, isOld, onView } = existingHits(search.value);
  const foundCount = () => search.value()?.hits.length ?? 0;
  const isDone = () => search.value()?.next === '';
  const isPaused = () => foundCount() >= hitsMax();
  noteSearch(() => !isDone() && !isPaused() && search.failure() === undefined);
  const part = () => Math.min(0.99, (search.value()?.scanned ?? 0) / (search.value()?.total || 1));
  const status = (): string => {
    if (!isDone()) return t('search.so-far', { n: count(hits().length), part: percent(part()) });
    const total = count(search.value()!.scanned);
    return t(hits().length === 0 ? 'search.none' : 'search.done', { n: count(hits().length), total });
  };
  const selected = createMemo(() => hits().findIndex(({ key }) => key === parameter('key')));
  return (
    <div class="list">
      <div class="search-status small">
        <span aria-live="polite" data-testid="search-status">
          {status()}
        </span>
        <Show when={!isDone() && search.failure() === undefined}>
          <Meter parts={[['live', part()]]} />
          <button
            type="button"
            class="plain small"
            onClick={() => setHitsMax(isPaused() ? foundCount() + HITS_PER_ROUND : 0)}
          >
            {t(isPaused() ? 'search.continue' : 'search.stop')}
          </button>
        </Show>
      </div>
      <Show when={props.inValues && isDone()}>
        <p class="search-note quiet small">{t('search.masked')}</p>
      </Show>
      <Problem failure={search.failure()} needs={t('right.read-any')} />
      <Restricted when={search.value()?.restricted} />
      <Show when={hits().length > 0}>
        <RowList
          role="listbox"
          label={t('search.hits')}
          rows={hits()}
          height={props.inValues ? TWO_LINES_HEIGHT : ROW_HEIGHT}
          selected={selected()}
          selection={parameter('key') ?? ''}
          idOf={({ key }) => key}
          onView={onView}
          onMove={({ key }) => select(key, false, true)}
        >
          {(hit, attributes) => (
            <Hit hit={hit()} attributes={attributes()} pattern={props.pattern} isTall={props.inValues} />
          )}
        </RowList>
      </Show>
      <Outdated revision={isOld() ? search.value()!.revision : undefined} onAgain={search.reload} />
    </div>
  );
}

/** It is below the hits, so that it does not move them when it appears. */
function Outdated(props: {
  readonly revision: number | undefined;
  readonly onAgain: () => void;
}): JSX.Element {
  return (
    <Show when={props.revision}>
      {(revision) => (
        <p class="more quiet small">
          {t('search.old', { revision: count(revision()) })}
          <button type="button" class="small" onClick={() => props.onAgain()}>
            {t('search.again')}
          </button>
        </p>
      )}
    </Show>
  );
}

function Hit(props: {
  readonly hit: SearchPage['hits'][number];
  readonly attributes: object;
  readonly pattern: string;
  readonly isTall: boolean;
}): JSX.Element {
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents lint/a11y/useFocusableInteractive: the list has the focus and takes the keys.
    <div
      {...props.attributes}
      class={['row hit', { tall: props.isTall }]}
      role="option"
      onClick={() => select(props.hit.key, false)}
    >
      <Marked text={safe(props.hit.key)} pattern={props.pattern} />
      <Show when={props.hit.excerpt}>
        {(excerpt) => <Marked text={printable(excerpt())} pattern={props.pattern} />}
      </Show>
    </div>
  );
}

/** Marks the first part of the pattern, and drops enough of the beginning for the mark to be in view. */
function Marked(props: { readonly text: string; readonly pattern: string }): JSX.Element {
  const LEAD_MAX = 34;
  const parts = (): string[] => {
    const literal = firstLiteralOf(props.pattern);
    const text = asciiLowerCase(props.text);
    const sought =
      [safe(literal), printable(literal)].find((each) => text.includes(asciiLowerCase(each))) ?? literal;
    const at = text.indexOf(asciiLowerCase(sought));
    if (at < 0) return [props.text];
    const lead = at > LEAD_MAX ? `…${props.text.slice(at - LEAD_MAX + 1, at)}` : props.text.slice(0, at);
    return [lead, props.text.slice(at, at + sought.length), props.text.slice(at + sought.length)];
  };
  return <span class="row-name">{parts().map((part, at) => (at === 1 ? <mark>{part}</mark> : part))}</span>;
}
