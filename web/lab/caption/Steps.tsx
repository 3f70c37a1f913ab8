/** The guided steps by number; the present one has its name. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import { t } from '../i18n/index.ts';
import { LESSON_IDS } from '../lessons/courses.ts';
import { storyOf } from '../lessons/story.ts';
import { lessonTitle } from '../lessons/text-of.ts';
import type { Session } from '../session/session.ts';

export function Steps(props: { readonly session: Session }): JSX.Element {
  const story = () => storyOf(props.session);
  const current = () => story().lesson().lesson;
  return (
    <nav class="steps" aria-label={t('lesson.menu')} data-testid="lesson-menu">
      <For each={LESSON_IDS}>
        {(id, place) => (
          <button
            type="button"
            class="step"
            aria-current={current() === id ? 'step' : undefined}
            aria-label={lessonTitle(id)}
            title={lessonTitle(id)}
            data-testid={`begin-${id}`}
            onClick={() => {
              void story().startLesson(id);
              document.querySelector<HTMLElement>('.caption-controls .next')?.focus({ preventScroll: true });
            }}
          >
            <Show when={current() === id} fallback={place() + 1}>
              <span class="step-name">{lessonTitle(id)}</span>
              <span class="step-number">{place() + 1}</span>
            </Show>
          </button>
        )}
      </For>
    </nav>
  );
}
