/** One line that says what the colours, boxes and shapes on the stage mean, drawn with the page's own signs. */
import type { JSX } from '@solidjs/web';
import { createMemo, For, Match, Switch } from 'solid-js';
import { type TextKey, t } from '../i18n/index.ts';
import { storyOf } from '../lessons/story.ts';
import type { LogWindow } from '../log/window.ts';
import type { Session } from '../session/session.ts';
import { termClass } from '../theme/term-style.ts';
import { extended, fewest, type Sign, signsOf } from './legend-signs.ts';

/** Of messages, in a view box of 20 by 20. */
const PATHS: Readonly<Partial<Record<Sign, string>>> = {
  vote: 'M10 2L18 10L10 18L2 10Z',
  append: 'M4 4H16V16H4Z',
  heartbeat: 'M5 10A5 5 0 1 0 15 10A5 5 0 1 0 5 10Z',
  read: 'M10 2L18 17H2Z',
  snapshot: 'M2 2H18V18H2Z',
  request: 'M2 4H12L18 10L12 16H2Z',
  answer: 'M4 4H16V16H4Z',
};
const BOXES: readonly Sign[] = ['dashed', 'solid', 'filled', 'struck', 'memory'];
const BOX_CLASSES: Readonly<Partial<Record<Sign, string>>> = {
  struck: 'box-dashed struck',
  memory: 'box-dashed in-memory',
};
/** So many colours stand for all. */
const COLOURS = 3;

interface Explained {
  /** The story and its run; each new sentence, and each picture that stands, begins with what it shows. */
  readonly topic: string;
  readonly run: unknown;
  readonly signs: readonly Sign[];
}

export function Legend(props: { readonly session: Session; readonly window: LogWindow }): JSX.Element {
  const story = () => storyOf(props.session);
  const topic = () => {
    const { lesson, card, phase } = story().lesson();
    const { scenario, paused, ended } = story().scenario() ?? {};
    return [lesson, card, phase, scenario?.id, paused, ended, story().firstMinute.phase()].join();
  };
  const explained = createMemo((before: Explained | undefined): Explained => {
    const seen = signsOf(props.session.view(), props.window);
    const run = props.session.run();
    const isNew = before === undefined || before.topic !== topic() || before.run !== run;
    if (isNew || !props.session.playing()) return { topic: topic(), run, signs: seen };
    const signs = extended(before.signs, seen);
    return signs === before.signs ? before : { ...before, signs };
  });
  const terms = createMemo(
    () => {
      const seen = props.session.view().members.flatMap(({ term, log }) => [term, log.at(-1)?.term ?? 0]);
      return [...new Set(seen)]
        .filter((term) => term > 0)
        .sort((a, b) => a - b)
        .slice(-COLOURS);
    },

    { equals: (a, b) => a.join() === b.join() },
  );
  return (
    <p class="legend" data-testid="legend">
      <For each={story().isLabOpen() ? explained().signs : fewest(explained().signs, story().card()?.sign)}>
        {(sign) => (
          <span data-sign={sign}>
            <Drawn sign={sign} terms={terms()} />
            {t(`legend.${sign}` satisfies TextKey)}
          </span>
        )}
      </For>
    </p>
  );
}

function Drawn(props: { readonly sign: Sign; readonly terms: readonly number[] }): JSX.Element {
  const newest = () => colourOf(props.terms.at(-1) ?? 0);
  const box = () => BOX_CLASSES[props.sign] ?? `box-${props.sign}`;
  return (
    <Switch
      fallback={
        <svg
          class={`message ${newest()} ${props.sign === 'answer' ? 'answer' : ''}`}
          viewBox="0 0 20 20"
          aria-hidden="true"
        >
          <path class="message-body" d={PATHS[props.sign]} />
        </svg>
      }
    >
      <Match when={props.sign === 'term'}>
        <For each={props.terms}>{(term) => <i class={`legend-term ${colourOf(term)}`} />}</For>
      </Match>
      <Match when={props.sign === 'ring'}>
        <i class="legend-ring" />
      </Match>
      <Match when={props.sign === 'votes'}>
        <i class="legend-vote" />
      </Match>
      <Match when={props.sign === 'tick'}>
        <i class="legend-tick">✓</i>
      </Match>
      <Match when={props.sign === 'hidden'}>
        <i class="log-hidden">+1</i>
      </Match>
      <Match when={props.sign === 'started'}>
        <i class={`legend-box log-box box-filled ${newest()}`} />
      </Match>
      <Match when={BOXES.includes(props.sign)}>
        <i class={`legend-box log-box ${newest()} ${box()}`} />
      </Match>
    </Switch>
  );
}

/** Without the texture, which would not be seen at this size. */
const colourOf = (term: number): string => termClass(term).split(' ')[0]!;
