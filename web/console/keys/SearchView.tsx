/** The hits of a search, as they are found. It says "none" only when it has searched everything. */
import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, Show } from 'solid-js';
import type { SearchPage } from '../../../src/admin/console/protocol.js';
import { asciiLowerCase, firstLiteralOf, patternOfShown, printable } from '../../../src/base/stdx/index.js';
import { Meter, Problem, Restricted } from '../parts/small.js';
import { call, sleep } from '../shell/api.js';
import { noteSearch } from '../shell/live.js';
import { load } from '../shell/load.js';
import { parameter } from '../shell/route.js';
import { count, percent, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { ROW_HEIGHT, RowList } from './RowList.js';
import { select } from './TreeView.js';

/** The search pauses after this many hits, until the user asks for more. */
const HITS_PER_ROUND = 1000;
const TWO_LINES_HEIGHT = 46;
const PAUSE_POLL_MS = 50;

export function SearchView(props: { readonly pattern: string; readonly inValues: boolean }): JSX.Element {
  const [hitsMax, setHitsMax] = createSignal(HITS_PER_ROUND);
  const search = load(
    () => ({ pattern: patternOfShown(props.pattern), inValues: props.inValues }),
    async (sought, signal, show: (found: SearchPage) => void) => {
      setHitsMax(HITS_PER_ROUND);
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
    },
  );
  const hits = () => search.value()?.hits ?? [];
  const isDone = () => search.value()?.next === '';
  const isPaused = () => hits().length >= hitsMax();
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
            onClick={() => setHitsMax(isPaused() ? hits().length + HITS_PER_ROUND : 0)}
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
          onMove={({ key }) => select(key, false, true)}
        >
          {(hit, attributes) => (
            <Hit hit={hit()} attributes={attributes()} pattern={props.pattern} isTall={props.inValues} />
          )}
        </RowList>
      </Show>
    </div>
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
