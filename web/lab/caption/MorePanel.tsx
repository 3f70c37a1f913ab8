/**
 * The panel that "more" opens. It explains why something happens, names the source, and shows what the reader can do in
 * addition to the lesson. The inspector follows.
 */
import type { JSX } from '@solidjs/web';
import { Match, Show, Switch } from 'solid-js';
import { ScenarioCard } from '../gallery/ScenarioCard.tsx';
import { t } from '../i18n/index.ts';
import { Inspector } from '../inspector/Inspector.tsx';
import { type Story, storyOf } from '../lessons/story.ts';
import { cardText, lessonPanel, lessonTitle } from '../lessons/text-of.ts';
import type { Session } from '../session/session.ts';

/** A click on the stage opens only the inspector. On a phone, the explanation would push it off the screen. */
export type More = 'all' | 'inspector';

export function MorePanel(props: {
  readonly session: Session;
  readonly shown: More;
  readonly onClose: () => void;
}): JSX.Element {
  const story = () => storyOf(props.session);
  return (
    <aside class="more-panel" aria-label={t('page.more')} data-testid="more-panel">
      <Show when={props.shown === 'all'}>
        <button
          type="button"
          class="plain close"
          aria-label={t('page.close')}
          onClick={() => props.onClose()}
        >
          ✕
        </button>
        <Switch fallback={<p class="more-text">{t('first.more')}</p>}>
          <Match when={story().scenario()}>
            {(open) => <ScenarioCard story={story()} session={props.session} open={open()} />}
          </Match>
          <Match when={story().lesson().lesson !== ''}>
            <LessonText story={story()} />
          </Match>
        </Switch>
      </Show>
      <Inspector session={props.session} />
    </aside>
  );
}

function LessonText(props: { readonly story: Story }): JSX.Element {
  const state = () => props.story.lesson();
  const card = () => props.story.machine.lesson?.cards[state().card];
  return (
    <section class="more-text" data-testid="lesson-more">
      <Show
        when={state().phase === 'explained' && card()}
        fallback={
          <>
            <h2>{lessonTitle(state().lesson)}</h2>
            <p data-testid="lesson-panel">{lessonPanel(state().lesson)}</p>
          </>
        }
      >
        {(shown) => (
          <>
            <p data-testid="lesson-because">{cardText(state().lesson, shown().id, 'why', state().notes)}</p>
            <p class="quiet small">{t('lesson.section', { paper: shown().paper, thesis: shown().thesis })}</p>
          </>
        )}
      </Show>
      <p class="row wrap">
        <button type="button" data-testid="lesson-free-play" onClick={() => props.story.openLab()}>
          {t('lesson.freePlay')}
        </button>
        <button
          type="button"
          data-testid="lesson-again"
          onClick={() => void props.story.startLesson(state().lesson)}
        >
          {t('lesson.again')}
        </button>
      </p>
    </section>
  );
}
