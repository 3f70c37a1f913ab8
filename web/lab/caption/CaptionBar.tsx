/**
 * Under the stage: one sentence in letters for the last row, and to its right, always at the same place, the one button
 * that goes on.
 */
import type { JSX } from '@solidjs/web';
import { createEffect, createMemo, For, Show } from 'solid-js';
import { Icon } from '../controls/ActionButton.tsx';
import { HealButton } from '../controls/HealButton.tsx';
import { t } from '../i18n/index.ts';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { type AutoPlay, createAutoPlay, PACES } from './auto-play.ts';
import { type Telling, tellingOf } from './telling.ts';

export function CaptionBar(props: {
  readonly session: Session;
  readonly isMoreOpen: boolean;
  readonly onMore: () => void;
}): JSX.Element {
  const story = () => storyOf(props.session);
  const telling = createMemo(() => tellingOf(story(), props.session));
  const auto = createAutoPlay(story(), telling);
  let next!: HTMLButtonElement;
  // After a choice the reader goes on with the space bar, and does not choose it again.
  const told = () => story().scenario()?.scenario.id ?? telling().kind;
  createEffect(told, () => {
    setTimeout(() => {
      if (document.activeElement !== document.body) next.focus({ preventScroll: true });
    });
  });
  let pressed = '';
  const forward = ({ detail }: MouseEvent): void => {
    // The second click of a double click was not meant for what the button has become.
    if (detail > 1 && pressed !== telling().next) return;
    pressed = telling().next;
    telling().forward();
  };
  return (
    <section
      class="caption-bar"
      aria-label={t('page.story')}
      data-testid="caption-bar"
      data-kind={telling().kind}
      data-lesson={story().lesson().lesson}
      data-card={story().machine.lesson?.cards[story().lesson().card]?.id}
      data-phase={story().lesson().phase}
      data-scenario={story().scenario()?.scenario.id}
      data-broken={story().scenario()?.broken.toString()}
      data-paused={story().scenario()?.paused.toString()}
      data-ended={(story().scenario() ?? story().shared())?.ended.toString()}
    >
      <CaptionText session={props.session} telling={telling()} />
      <div class="caption-controls">
        <Side {...props} isLesson={telling().kind === 'lesson'} auto={auto} />
        <Back telling={telling()} />
        <button
          ref={next}
          type="button"
          class={['primary next', { running: telling().isRunning }]}
          data-testid="next"
          onClick={forward}
        >
          {telling().next}
          <Icon path="M6 3L11 8L6 13" isOpen />
        </button>
      </div>
    </section>
  );
}

function Back(props: { readonly telling: Telling }): JSX.Element {
  const name = () => props.telling.back ?? t('lesson.back');
  return (
    <button
      type="button"
      class="back"
      aria-label={name()}
      title={name()}
      aria-disabled={props.telling.backward === undefined ? 'true' : undefined}
      data-testid="back"
      onClick={() => props.telling.backward?.()}
    >
      <Icon path="M10 3L5 8L10 13" isOpen />
      {props.telling.back}
    </button>
  );
}

function CaptionText(props: { readonly session: Session; readonly telling: Telling }): JSX.Element {
  // Every other part of a lesson's caption stood between asterisks; what readers write stays as it is.
  const caption = createMemo(() => props.telling.caption);
  const isLesson = createMemo(() => props.telling.kind === 'lesson');
  const parts = () => (isLesson() ? caption().split('*') : [caption()]);
  return (
    <div class="caption-text" aria-live="polite">
      <Show when={props.telling.kind === 'free'}>
        <HealButton session={props.session} />
      </Show>
      <Show when={props.telling.topic !== ''}>
        <p class="caption-topic" data-testid="caption-topic">
          {props.telling.topic}
        </p>
      </Show>
      <p class="caption" data-testid="caption">
        {parts().map((part, place) => (place % 2 === 1 ? <em>{part}</em> : part))}
      </p>
    </div>
  );
}

/** Controls in the background: playing by itself, breaking a rule, and more to read. */
function Side(props: {
  readonly session: Session;
  readonly isLesson: boolean;
  readonly auto: AutoPlay;
  readonly isMoreOpen: boolean;
  readonly onMore: () => void;
}): JSX.Element {
  const story = () => storyOf(props.session);
  return (
    <div class="caption-side">
      <Show when={props.isLesson}>
        <button
          type="button"
          class="plain"
          aria-pressed={props.auto.isOn() ? 'true' : 'false'}
          data-testid="auto-play"
          onClick={() => props.auto.setOn(!props.auto.isOn())}
        >
          <Icon path={props.auto.isOn() ? 'M5 3V13M11 3V13' : 'M5 3L12 8L5 13Z'} />
          <span class="auto-name">{t('lesson.auto')}</span>
        </button>
        <Pace session={props.session} />
      </Show>
      <Show when={story().scenario()?.scenario.broken !== undefined && !story().isFree()}>
        <BreakRule session={props.session} />
      </Show>
      <button
        type="button"
        class="plain"
        aria-expanded={props.isMoreOpen ? 'true' : 'false'}
        data-testid="more"
        onClick={() => props.onMore()}
      >
        {t(props.isMoreOpen ? 'page.less' : 'page.more')}
      </button>
    </div>
  );
}

/** Shows the scenario again without the rule it is about, or with it. */
function BreakRule(props: { readonly session: Session }): JSX.Element {
  const story = () => storyOf(props.session);
  const isBroken = () => story().scenario()?.broken === true;
  return (
    <button
      type="button"
      class="plain"
      aria-pressed={isBroken() ? 'true' : 'false'}
      data-testid="scenario-break"
      onClick={() => void story().openScenario(story().scenario()!.scenario, !isBroken())}
    >
      {t(isBroken() ? 'gallery.mended' : 'gallery.break')}
    </button>
  );
}

function Pace(props: { readonly session: Session }): JSX.Element {
  const story = () => storyOf(props.session);
  return (
    <label class="pace">
      <span class="visually-hidden">{t('lesson.pace')}</span>
      <select
        class="plain"
        data-testid="pace"
        onChange={(event) => story().setPace(Number(event.currentTarget.value))}
      >
        <For each={PACES}>
          {(pace) => (
            <option value={pace} selected={pace === story().pace()}>
              {pace}×
            </option>
          )}
        </For>
      </select>
    </label>
  );
}
