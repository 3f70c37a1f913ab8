/** Name, the guided steps, what else there is, language and colours. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import { Mark, Settings } from '../../kit/Settings.tsx';
import { Steps } from '../caption/Steps.tsx';
import { t } from '../i18n/index.ts';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';

export type Sheet = 'help' | 'new' | 'gallery' | 'share';

export function TopBar(props: {
  readonly session: Session;
  readonly onOpen: (sheet: Sheet) => void;
}): JSX.Element {
  const story = () => storyOf(props.session);
  return (
    <header class="top-bar">
      <h1>
        <button
          type="button"
          class="plain home"
          aria-label={t('page.title')}
          data-testid="home"
          onClick={() => void story().openFirstMinute()}
        >
          <Mark />
          <span class="home-name">{t('page.title')}</span>
        </button>
      </h1>
      <Steps session={props.session} />
      <span class="top-space" />
      <Show when={story().isLabOpen()}>
        <button type="button" class="plain" data-testid="open-new" onClick={() => props.onOpen('new')}>
          {t('page.new')}
        </button>
      </Show>
      <button type="button" class="plain" data-testid="open-gallery" onClick={() => props.onOpen('gallery')}>
        {t('page.gallery')}
      </button>
      <button
        type="button"
        class="plain"
        aria-pressed={story().isLabOpen() ? 'true' : 'false'}
        data-testid="open-lab"
        onClick={() => story().openLab()}
      >
        {t('page.lab')}
      </button>
      <button type="button" class="plain" data-testid="open-share" onClick={() => props.onOpen('share')}>
        {t('share.button')}
      </button>
      <Settings />
      <button
        type="button"
        class="plain"
        aria-label={t('page.help')}
        data-testid="open-help"
        onClick={() => props.onOpen('help')}
      >
        ?
      </button>
    </header>
  );
}
