/** The page: the login form, or the bar with one screen below it. */

import { dynamic, type JSX } from '@solidjs/web';
import { createEffect, createSignal, For, flush, Match, onCleanup, Show, Switch } from 'solid-js';
import { language } from '../../kit/language.ts';
import { Mark, Settings } from '../../kit/Settings.tsx';
import { headline, toneOf } from '../overview/headline.ts';
import { OverviewScreen } from '../overview/OverviewScreen.tsx';
import { ClusterLabel, clusterTitle } from '../parts/ClusterLabel.tsx';
import { Result, Sheets } from '../parts/sheet.tsx';
import { Guarded, Problem } from '../parts/small.tsx';
import { count, duration, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { token } from './api.ts';
import { Login } from './Login.tsx';
import { cluster, followCluster, goneSince, hasPicture, mayWrite, now, proxyFailure } from './live.ts';
import { OtherConsoles } from './OtherConsoles.tsx';
import { ALL_KEYS, areRightsLoaded, followRights, mayChangeSome } from './rights.ts';
import { go, href, route, SCREENS } from './route.ts';
import { hasBegun, logOut } from './session.ts';

/** The other screens are loaded this long after the first picture, so that they also open once the server is gone. */
const LATER_PARTS_MS = 500;

const [later, setLater] = createSignal<typeof import('./later-parts.ts')>();
const [hasLoadFailed, setLoadFailed] = createSignal(false);
const loadLater = (): Promise<unknown> =>
  import('./later-parts.ts').then(setLater, () => setLoadFailed(true));

function Loading(): JSX.Element {
  void loadLater();
  return <p class="screen quiet">{t(hasLoadFailed() ? 'screen.not-loaded' : 'page.loading')}</p>;
}

export function App(): JSX.Element {
  const title = (): string => {
    const sign = hasPicture() && (toneOf() === 'bad' || goneSince() !== undefined) ? '⚠ ' : '';
    const name = hasPicture() ? `${clusterTitle()} · ` : '';
    return `${sign}${name}${t(`screen.${route().screen}`)} · Quoin`;
  };
  createEffect(
    () => [language(), title()],
    ([lang, text]) => {
      document.documentElement.lang = lang;
      document.title = text;
    },
  );
  return (
    <Show when={hasBegun()}>
      <Show when={token()} fallback={<Login />} keyed>
        <Guarded>
          <Console />
        </Guarded>
      </Show>
      <Result />
    </Show>
  );
}

function Console(): JSX.Element {
  followCluster();
  followRights();
  createEffect(hasPicture, (isShown) => {
    if (isShown) setTimeout(loadLater, LATER_PARTS_MS);
  });
  const DraftsBanner = dynamic(() => later()?.DraftsBanner);
  const onKey = (event: KeyboardEvent): void => {
    const isTyping = event
      .composedPath()
      .some(
        (node) =>
          node instanceof HTMLElement && node.matches('input, select, dialog, [contenteditable=true]'),
      );
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    const screen = SCREENS[Number(event.key) - 1];
    if (screen !== undefined) go(href(screen));
    if (event.key !== '/') return;
    event.preventDefault();
    search();
  };
  addEventListener('keydown', onKey);
  onCleanup(() => removeEventListener('keydown', onKey));
  return (
    <div class="page">
      <Bar />
      <Show
        when={hasPicture()}
        fallback={
          <main class="waiting quiet">
            <Show when={!proxyFailure()} fallback={<Problem failure={proxyFailure()} />}>
              {t(goneSince() ? 'gone.never' : 'page.loading')}
            </Show>
          </main>
        }
      >
        <Banner />
        <DraftsBanner />
        <main class={{ gone: goneSince() !== undefined }}>
          <Show when={route().screen} keyed>
            {(screen) => {
              const Screen = dynamic(() =>
                screen === 'overview' ? OverviewScreen : (later()?.[screen] ?? Loading),
              );
              return (
                <Guarded>
                  <Screen />
                </Guarded>
              );
            }}
          </Show>
        </main>
        <Sheets />
      </Show>
    </div>
  );
}

function search(): void {
  if (route().screen !== 'keys') go(href('keys'));
  void loadLater().then(() => {
    flush();
    document.querySelector<HTMLInputElement>('input[type=search]')?.select();
  });
}

function Bar(): JSX.Element {
  return (
    <header class="bar">
      <a class="brand" href={href('overview')}>
        <Mark />
        <Show when={hasPicture()} fallback="Quoin">
          <ClusterLabel />
        </Show>
      </a>
      <nav aria-label={t('page.screens')}>
        <For each={SCREENS}>
          {(screen) => (
            <a href={href(screen)} aria-current={route().screen === screen ? 'page' : undefined}>
              {t(`screen.${screen}`)}
            </a>
          )}
        </For>
      </nav>
      <button type="button" class="bar-search quiet" onClick={search}>
        {t('search.button')} <kbd>/</kbd>
      </button>
      <Show when={hasPicture()}>
        <span class="bar-session quiet small">
          <Show when={cluster().session.user}>
            {(user) => (
              <>
                <span class="bar-user">{safe(user())}</span>
                <span class="bar-dot"> · </span>
              </>
            )}
          </Show>
          {areRightsLoaded() && t(mayWrite() && mayChangeSome(ALL_KEYS) ? 'page.writable' : 'page.read-only')}
        </span>
        <Show when={cluster().session.user !== undefined && cluster().servedBy !== undefined}>
          <button type="button" class="plain" onClick={() => void logOut()}>
            {t('login.out')}
          </button>
        </Show>
      </Show>
      <Settings />
    </header>
  );
}

/** Says on every screen when what it shows is not current. */
function Banner(): JSX.Element {
  return (
    <div aria-live="polite" data-testid="banner">
      <Switch>
        <Match when={proxyFailure()}>
          <Problem failure={proxyFailure()} />
        </Match>
        <Match when={goneSince()}>
          {(since) => (
            <p class="banner bad">
              {t('gone.banner', {
                name: safe(cluster().servedBy ?? 'quoinctl console'),
                age: duration(now() - since()),
              })}
              <OtherConsoles />
            </p>
          )}
        </Match>
        <Match
          when={
            route().screen !== 'overview' &&
            (toneOf() === 'bad' || cluster().state === 'at-risk' || cluster().staleFrom)
          }
        >
          <p class={`banner ${toneOf() === 'bad' ? 'bad' : 'warn'}`}>
            <strong>{headline()}</strong>
            <Show when={cluster().staleFrom}>
              {(from) => t('page.stale', { name: safe(from().name), revision: count(from().revision) })}
            </Show>
            <a href={href('overview')}>{t('page.what-to-do')}</a>
          </p>
        </Match>
      </Switch>
    </div>
  );
}
