/** Begins and keeps the session. Its token lives in this tab's storage, and a new tab asks the open ones for it. */
import { createEffect, createRoot, createSignal, flush } from 'solid-js';
import { t } from '../texts/index.js';
import { dropAllDrafts, hasDrafts } from '../values/drafts.js';
import { asCallError, call, setToken, sleep, token } from './api.js';

/** Consoles below different paths of one proxy are different consoles. */
const NAME = `quoin-console ${location.pathname}`;
const OTHER_TABS_MS = 150;

export const [hasBegun, setBegun] = createSignal(false);
/** True if the page had a session or a code, and it is no longer valid. */
export const [hasExpired, setExpired] = createSignal(false);

export async function beginSession(): Promise<void> {
  const tabs = new BroadcastChannel(NAME);
  tabs.onmessage = ({ data }) => {
    if (data === '') token() !== '' && tabs.postMessage(token());
    else if (token() === '') setToken(String(data));
  };
  flush(() => setToken(sessionStorage.getItem(NAME) ?? ''));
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
      if (before && present === '') setExpired(true);
    }),
  );
  setBegun(true);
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
    setExpired(asCallError(error).code === 'session');
  }
}

export async function logOut(): Promise<void> {
  if (hasDrafts() && !confirm(t('draft.log-out'))) return;
  dropAllDrafts();
  await call('logout', {}).catch(() => {});
  // A reload leaves nothing of this user's data in the page.
  sessionStorage.removeItem(NAME);
  location.reload();
}
