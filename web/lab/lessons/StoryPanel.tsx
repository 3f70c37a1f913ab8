/** The panel next to the open laboratory. It shows the pending lesson or the scenario, and the list of steps. */
import type { JSX } from '@solidjs/web';
import { For, Match, Switch } from 'solid-js';
import { ScenarioCard } from '../gallery/ScenarioCard.tsx';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { LESSON_IDS } from './courses.ts';
import { storyOf } from './story.ts';
import { lessonTitle } from './text-of.ts';

export function StoryPanel(props: { readonly session: Session }): JSX.Element {
  const story = () => storyOf(props.session);
  const current = () => story().lesson().lesson;
  return (
    <div class="story" data-testid="story">
      <Switch fallback={<p class="quiet">{t('stage.hint')}</p>}>
        <Match when={story().scenario()}>
          {(open) => <ScenarioCard story={story()} session={props.session} open={open()} />}
        </Match>
        <Match when={current() !== ''}>
          <section class="lesson" data-testid="lesson-card">
            <h2>{lessonTitle(current())}</h2>
            <p>{t('lesson.freeText')}</p>
            <button
              type="button"
              class="primary"
              data-testid="lesson-return"
              onClick={() => void story().resume()}
            >
              {t('lesson.return')}
            </button>
          </section>
        </Match>
      </Switch>
      <nav class="lesson-menu" aria-label={t('lesson.menu')}>
        <h2>{t('lesson.heading')}</h2>
        <ol>
          <For each={LESSON_IDS}>
            {(id) => (
              <li>
                <button
                  type="button"
                  class={['plain', { current: current() === id }]}
                  aria-current={current() === id ? 'step' : undefined}
                  data-testid={`open-${id}`}
                  onClick={() => void story().startLesson(id)}
                >
                  {lessonTitle(id)}
                </button>
              </li>
            )}
          </For>
        </ol>
      </nav>
    </div>
  );
}
