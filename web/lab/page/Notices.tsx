/** Notices above the stage: a broken rule, a refused action, a held write, a link that cannot be opened, work under way. */
import type { JSX } from '@solidjs/web';
import { createMemo, onSettled, Show } from 'solid-js';
import { t } from '../i18n/index.ts';
import { heldText } from '../inspector/operation-text.ts';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { refusedChangeText } from './refused-change.ts';
import { ViolationBar } from './ViolationBar.tsx';

export function Notices(props: { readonly session: Session; readonly isLab: boolean }): JSX.Element {
  const { session } = props;
  const story = () => storyOf(session);
  // A story has its own caption.
  const held = createMemo(
    () => (props.isLab || story().isFree()) && session.view().operations.findLast(({ isHeld }) => isHeld),
  );
  return (
    <div class="notices">
      <Show when={story().notice() !== ''}>
        <p class="refusal" role="alert" data-testid="story-notice">
          {story().notice()}{' '}
          <button type="button" class="plain" onClick={() => story().setNotice('')}>
            {t('share.close')}
          </button>
        </p>
      </Show>
      <ViolationBar session={session} />
      <Show when={session.error() !== ''}>
        <p class="refusal" role="alert" data-testid="refusal">
          {t('act.failed', { reason: session.error() })}
        </p>
      </Show>
      <Show when={session.view().refusedChange}>
        {(error) => (
          <p class="refusal" role="alert" data-testid="change-refused">
            {refusedChangeText(error())}
          </p>
        )}
      </Show>
      <Show when={held()}>
        {(operation) => (
          <p class="past-note small" role="status" data-testid="held">
            {heldText(operation())} {t('held.outcome')}
          </p>
        )}
      </Show>
      <Show when={props.isLab && !session.isLive()}>
        <p class="past-note small" data-testid="past">
          {t('transport.past')}
        </p>
      </Show>
      <Show when={props.isLab && session.busy()}>
        <output class="past-note small">{t('page.working')}</output>
      </Show>
    </div>
  );
}

/** Takes the place of a page that could not be drawn, and would otherwise stand still without a word. */
export function Failure(props: { readonly error: unknown }): JSX.Element {
  onSettled(() => reportError(props.error));
  return (
    <p class="refusal" role="alert">
      {t('page.failed')}
    </p>
  );
}
