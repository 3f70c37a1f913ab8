/**
 * The text under the stage, for lessons, scenarios, shared runs and the first minute alike: one sentence, and what one
 * press of a key does. It is derived from the story.
 */

import { scenarioText } from '../gallery/text-of.ts';
import { t } from '../i18n/index.ts';
import { lessonAfter, placeOf } from '../lessons/courses.ts';
import type { Story } from '../lessons/story.ts';
import { cardText, lessonTitle } from '../lessons/text-of.ts';
import type { Session } from '../session/session.ts';

export interface Telling {
  readonly kind: 'first-minute' | 'lesson' | 'free' | 'scenario' | 'shared';
  /** The larger whole, in small letters; may be empty. */
  readonly topic: string;
  readonly caption: string;
  /** The effect of a press, in a word or two. */
  readonly next: string;
  readonly forward: () => void;
  /** Undefined: there is nothing to go back to. */
  readonly backward: (() => void) | undefined;
  /** What going back leads to, if that needs words. */
  readonly back?: string;
  /** Something is happening; the run stands still by itself. */
  readonly isRunning: boolean;
}

export function tellingOf(story: Story, session: Session): Telling {
  if (story.isFree()) return freeTelling(story, session);
  if (story.scenario() !== null) return scenarioTelling(story, session);
  if (story.shared() !== null) return sharedTelling(story, session);
  if (story.lesson().lesson !== '') return lessonTelling(story);
  return story.firstMinute.phase() === 'off' ? freeTelling(story, session) : firstTelling(story);
}

function firstTelling(story: Story): Telling {
  const phase = story.firstMinute.phase();
  const shown = phase === 'off' ? 'steady' : phase;
  const isSteady = shown === 'steady';
  return {
    kind: 'first-minute',
    topic: '',
    caption: t(`first.${shown}`),
    next: t(isSteady ? 'first.kill' : 'first.lesson'),
    forward: () => void (isSteady ? story.firstMinute.killLeader() : story.startLesson('election')),
    backward: isSteady ? undefined : () => void story.openFirstMinute(),
    isRunning: false,
  };
}

function lessonTelling(story: Story): Telling {
  const { lesson, card, phase, notes } = story.lesson();
  const { machine } = story;
  const { cards } = placeOf(lesson)!.lesson;
  const shown = cards[card]!;
  const title = lessonTitle(lesson);
  const topic = (): string => {
    if (phase === 'ready' || phase === 'loading') return title;
    // Of a write the phase says more than its title, which stands above.
    const part =
      shown.phase === undefined ? title : `${title.split(' ')[0]} · ${t(`lesson.phase-${shown.phase}`)}`;
    return `${part} · ${card + 1}/${cards.length}`;
  };
  const caption = (): string => {
    if (phase === 'loading') return t('lesson.loading');
    if (phase === 'ready') return t(`lesson.${lesson}.intro` as 'lesson.election.intro');
    if (phase === 'overdue') return t('lesson.overdue');
    return cardText(lesson, shown.id, 'caption', notes);
  };
  const isLast = card === cards.length - 1 && lessonAfter(lesson) === undefined;
  return {
    kind: 'lesson',
    topic: topic(),
    caption: caption(),
    next: t(isLast && phase === 'explained' ? 'lesson.finish' : 'lesson.next'),
    forward: () => void machine.forward(),
    // Read from the state, so that it follows the machine.
    backward: phase !== 'loading' && machine.canGoBack ? () => machine.backward() : undefined,
    isRunning: phase === 'running',
  };
}

/** The reader has intervened, or has finished the lessons. */
function freeTelling(story: Story, session: Session): Telling {
  const { lesson } = story.lesson();
  return {
    kind: 'free',
    topic: '',
    caption: t(lesson === '' ? 'first.plain' : 'lesson.freeText'),
    next: t(session.playing() ? 'transport.pause' : 'transport.play'),
    forward: () => session.togglePlaying(),
    backward: () => void story.resume(),
    back: t(lesson === '' ? 'gallery.again' : 'lesson.return'),
    isRunning: false,
  };
}

function scenarioTelling(story: Story, session: Session): Telling {
  const { scenario, broken, paused, ended } = story.scenario()!;
  const again = (): void => void story.openScenario(scenario, broken);
  return {
    kind: 'scenario',
    topic: `${scenarioText(scenario.id, 'title')}${broken ? ` · ${t('gallery.is-broken')}` : ''}`,
    caption: broken
      ? t(ended ? 'gallery.broken-end' : 'gallery.broken-watch')
      : scenarioText(scenario.id, ended ? 'end' : 'watch'),
    next: ended ? t('gallery.again') : session.playing() ? t('transport.pause') : t('lesson.continue'),
    forward: ended ? again : () => session.togglePlaying(),
    backward: ended ? undefined : again,
    isRunning: !paused && !ended && session.playing(),
  };
}

function sharedTelling(story: Story, session: Session): Telling {
  const { ended, ...run } = story.shared()!;
  const again = (): void => story.playShared(run);
  return {
    kind: 'shared',
    topic: t('share.topic'),
    caption: run.title === '' ? t('share.untitled') : run.title,
    next: ended ? t('gallery.again') : session.playing() ? t('transport.pause') : t('transport.play'),
    forward: ended ? again : () => session.togglePlaying(),
    backward: ended ? undefined : again,
    isRunning: !ended && session.playing(),
  };
}
