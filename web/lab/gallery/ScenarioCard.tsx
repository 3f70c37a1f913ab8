/** The scenario on the stage: what happens, and the switch that breaks its rule. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import { t } from '../i18n/index.ts';
import type { OpenScenario, Story } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { scenarioText } from './text-of.ts';

export function ScenarioCard(props: {
  readonly story: Story;
  readonly session: Session;
  readonly open: OpenScenario;
}): JSX.Element {
  const scenario = () => props.open.scenario;
  return (
    <section class="scenario" data-testid="scenario-text">
      <h2>{scenarioText(scenario().id, 'title')}</h2>
      <p>{scenarioText(scenario().id, 'text')}</p>
      <Show when={props.open.broken}>
        <p>{t('gallery.expectBroken')}</p>
      </Show>
      <Show when={props.open.ended && props.session.view().violations.length === 0}>
        <p data-testid="scenario-sound">{t('gallery.sound')}</p>
      </Show>
      <Show when={scenario().broken !== undefined}>
        <button
          type="button"
          data-testid="scenario-rule"
          onClick={() => void props.story.openScenario(scenario(), !props.open.broken)}
        >
          {props.open.broken
            ? t('gallery.mended')
            : t('gallery.broken', { rule: scenarioText(scenario().id, 'rule') })}
        </button>
      </Show>
    </section>
  );
}
