/**
 * Begins, keeps and ends the session. Its token lives in this tab's storage, and a new tab asks the open ones for it.
 * A logout leaves a mark in the storage that all tabs share, so it also holds in a tab that was asleep or elsewhere.
 */
import { createEffect, createRoot, createSignal, flush } from 'solid-js';
import { t } from '../texts/index.ts';
import { drafts, dropAllDrafts } from '../values/drafts.ts';
import { asCallError, call, setToken, sleep, token } from './api.ts';
import { go, href, route } from './route.ts';

/** Consoles below different paths of one proxy are different consoles. */
const NAME = `quoin-console ${location.pathname}`;
const MARK = `quoin-logout ${location.pathname}`;
const ENDING = `quoin-ending ${location.pathname}`;
const OTHER_TABS_MS = 150;
const LOGOUT_TIMEOUT_MS = 3000;

type Ending = 'expired' | 'logged-out' | 'unconfirmed';

export const [hasBegun, setBegun] = createSignal(false);
/** How the page's last session or code has ended. `unconfirmed` is a logout to which the server did not respond. */
export const [ending, setEnding] = createSignal<Ending>();

const lastLogout = (): string => localStorage.getItem(MARK) ?? '';

export async function beginSession(): Promise<void> {
  const tabs = new BroadcastChannel(NAME);
  // Each token comes with the last logout before it.
  tabs.onmessage = ({ data }) => {
    if (data === '') token() !== '' && tabs.postMessage([token(), sessionStorage.getItem(MARK) ?? '']);
    else if (token() === '' && data[1] === lastLogout()) setToken(String(data[0]));
  };
  setEnding((sessionStorage.getItem(ENDING) ?? undefined) as Ending | undefined);
  sessionStorage.removeItem(ENDING);
  flush(() => setToken(sessionStorage.getItem(NAME) ?? ''));
  await followLogout();
  await useCode();
  flush();
  addEventListener('hashchange', () => void useCode());
  if (token() === '') {
    tabs.postMessage('');
    await sleep(OTHER_TABS_MS);
  }
  createRoot(() =>
    createEffect(token, (present, before) => {
      sessionStorage.setItem(NAME, present);
      sessionStorage.setItem(MARK, lastLogout());
      if (present !== '') setEnding(undefined);
      else if (before) setEnding((known) => known ?? 'expired');
    }),
  );
  for (const event of ['storage', 'pageshow', 'visibilitychange'])
    addEventListener(event, () => void followLogout());
  setBegun(true);
}

/** Ends this tab's session if any tab has logged out since it began. The token is dropped whatever the server says. */
async function followLogout(): Promise<void> {
  const known = sessionStorage.getItem(MARK);
  if (known === null || known === lastLogout()) return;
  sessionStorage.setItem(MARK, lastLogout());
  // A session that has expired has left its drafts too.
  if (token() === '') return forgetUser();
  const request = call('logout', {}, AbortSignal.timeout(LOGOUT_TIMEOUT_MS));
  sessionStorage.removeItem(NAME);
  flush(() => [setEnding('logged-out'), setToken('')]);
  forgetUser();
  await request.catch(
    (error) => asCallError(error).code === 'session' || flush(() => setEnding('unconfirmed')),
  );
}

/** The next user must find neither the drafts of this one, nor the key in the address. */
function forgetUser(): void {
  dropAllDrafts();
  if (location.hash.includes('?')) go(href(route().screen), true);
}

async function useCode(): Promise<void> {
  const code = /^#code=([\w-]+)/.exec(location.hash)?.[1];
  if (code === undefined) return;
  history.replaceState(null, '', '#/');
  const known = token();
  try {
    setToken((await call('login', { code })).token);
  } catch (error) {
    // A used link still opens the console in a tab that has a session.
    setToken(known);
    if (known === '' && asCallError(error).code === 'session') setEnding('expired');
  }
}

export async function logOut(): Promise<void> {
  if (drafts().length > 0 && !confirm(t('draft.log-out'))) return;
  setBegun(false);
  localStorage.setItem(MARK, String(Math.random()));
  await followLogout();
  sessionStorage.setItem(ENDING, ending()!);
  // A reload leaves nothing of this user's data in the page.
  location.reload();
}
