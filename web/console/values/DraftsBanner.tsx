/** Leads back to the edits that are not saved, from every screen. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import { NewKey } from '../keys/key-dialogs.tsx';
import { openSheet } from '../parts/sheet.tsx';
import { href, parameter, route } from '../shell/route.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { draftOf, drafts, dropDraft } from './drafts.ts';

export function DraftsBanner(): JSX.Element {
  const isOpen = (key: string): boolean => route().screen === 'keys' && parameter('key') === key;
  const edited = () => drafts().flatMap(({ key, base }) => (base === undefined || isOpen(key) ? [] : [key]));
  return (
    <Show when={edited().length > 0 || draftOf()}>
      <p class="banner drafts" data-testid="drafts">
        {t('draft.banner')}
        <For each={edited()}>
          {(key) => (
            <a class="mono" href={href('keys', { key })}>
              {safe(key)}
            </a>
          )}
        </For>
        <Show when={draftOf()}>
          <button type="button" onClick={() => openSheet(() => <NewKey />)}>
            {t('draft.continue-new')}
          </button>
          <button type="button" onClick={() => dropDraft()}>
            {t('draft.discard-new')}
          </button>
        </Show>
      </p>
    </Show>
  );
}
