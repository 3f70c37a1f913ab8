/** Finds any key, and shows it. */

import type { JSX } from '@solidjs/web';
import { createMemo, Match, onCleanup, Show, Switch } from 'solid-js';
import { encodeLossless, patternOfShown } from '../../../src/base/stdx/index.ts';
import { Choice } from '../parts/small.tsx';
import { cluster } from '../shell/live.ts';
import { go, hrefWith, parameter } from '../shell/route.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { KeyPane } from './KeyPane.tsx';
import { PrefixPane } from './PrefixPane.tsx';
import { SearchView } from './SearchView.tsx';
import { TreeView } from './TreeView.tsx';
import { Tree } from './tree.ts';

/** etcd has to send all keys for a search, so there it begins only when the typing pauses for this long. */
const ETCD_TYPING_MS = 150;
/** The limit of the inspection service. */
const PATTERN_BYTES_MAX = 256;

export function KeysScreen(): JSX.Element {
  const separator = createMemo(() => parameter('separator') ?? '/');
  const tree = createMemo(() => new Tree(separator()));
  const pattern = createMemo(() => parameter('find') ?? '');
  const scope = createMemo(() => (parameter('in') === 'values' ? 'values' : 'names'));
  const key = createMemo(() => parameter('key'));
  return (
    <div
      class={[
        'keys',
        { 'has-key': key() !== undefined || parameter('view') === 'prefix' || tree().total() === 0 },
      ]}
    >
      <h1 class="visually-hidden">{t('screen.keys')}</h1>
      <section class="keys-list" aria-label={t('tree.label')}>
        <div class="keys-tools">
          <SearchField pattern={pattern()} />
          <Choice
            label={t('search.scope')}
            options={['names', 'values']}
            chosen={scope()}
            text={(option) => t(`search.${option}`)}
            onChoose={(option) => go(hrefWith({ in: option === 'values' ? option : undefined }), true)}
          />
        </div>
        <Switch>
          <Match when={encodeLossless(patternOfShown(pattern())).length > PATTERN_BYTES_MAX}>
            <p class="notice" role="alert">
              {t('search.too-long', { n: PATTERN_BYTES_MAX })}
            </p>
          </Match>
          <Match when={pattern() !== '' && scope()} keyed>
            <SearchView pattern={pattern()} inValues={scope() === 'values'} />
          </Match>
          <Match when={tree()} keyed>
            {(shown) => (
              <>
                <TreeView tree={shown} />
                {/* A phone shows either the tree or the pane. */}
                <a class="to-prefix" href={hrefWith({ view: 'prefix' })}>
                  {t('prefix.actions', { prefix: safe(parameter('prefix') ?? '') || t('range.all') })} ›
                </a>
                <Layout separator={separator()} />
              </>
            )}
          </Match>
        </Switch>
      </section>
      <section class="keys-pane" aria-label={t('value.label')}>
        <Show when={key()} keyed fallback={<PrefixPane prefix={parameter('prefix') ?? ''} />}>
          {(name) => <KeyPane name={name} separator={separator()} />}
        </Show>
      </section>
    </div>
  );
}

/** It is a component, because Solid sets `value` again when any attribute of the same template changes, which erases the typing. */
function SearchField(props: { readonly pattern: string }): JSX.Element {
  let typing: number | undefined;
  onCleanup(() => clearTimeout(typing));
  const onInput = (text: string): void => {
    clearTimeout(typing);
    const search = () => go(hrefWith({ find: text || undefined }), true);
    if (cluster().usesRanges) typing = setTimeout(search, ETCD_TYPING_MS);
    else search();
  };
  return (
    <input
      type="search"
      class="mono"
      aria-label={t('search.button')}
      placeholder={t('search.placeholder')}
      spellcheck="false"
      value={props.pattern}
      onInput={(event) => onInput(event.currentTarget.value)}
      onKeyDown={(event) =>
        event.key === 'ArrowDown' && document.querySelector<HTMLElement>('.rows')?.focus()
      }
    />
  );
}

function Layout(props: { readonly separator: string }): JSX.Element {
  const set = (separator: string): void =>
    go(hrefWith({ separator: separator === '/' ? undefined : separator }), true);
  return (
    <footer class="keys-foot small">
      <Choice
        label={t('tree.layout')}
        options={['tree', 'flat']}
        chosen={props.separator === '' ? 'flat' : 'tree'}
        text={(option) => t(`tree.${option}`)}
        onChoose={(option) => set(option === 'flat' ? '' : '/')}
      />
      <label class="quiet">
        {t('tree.separator')}{' '}
        <input
          class="mono"
          size="2"
          maxlength="4"
          value={props.separator}
          onChange={(event) => set(event.currentTarget.value)}
        />
      </label>
    </footer>
  );
}
