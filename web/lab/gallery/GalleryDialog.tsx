/** All scenarios, each with what happens in it and a link of its own. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import { Dialog } from '../../kit/Dialog.tsx';
import { t } from '../i18n/index.ts';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { Picture } from './Picture.tsx';
import type { Scenario } from './scenario.ts';
import { SCENARIOS } from './scenarios.ts';
import { SKETCHES } from './sketches.ts';
import { scenarioText } from './text-of.ts';

export function GalleryDialog(props: {
  readonly session: Session;
  readonly onClose: () => void;
}): JSX.Element {
  const open = (scenario: Scenario, broken: boolean): void => {
    props.onClose();
    void storyOf(props.session).openScenario(scenario, broken);
  };
  return (
    <Dialog title={t('gallery.heading')} testId="gallery" onClose={props.onClose}>
      <p>{t('gallery.intro')}</p>
      <ul class="gallery-list">
        <For each={SCENARIOS}>
          {(scenario) => (
            <li>
              <Picture sketch={SKETCHES[scenario.id]!} />
              <h3>{scenarioText(scenario.id, 'title')}</h3>
              <p>{scenarioText(scenario.id, 'text')}</p>
              <div class="gallery-buttons">
                <a
                  href={`#gallery=${scenario.id}`}
                  class="button"
                  data-testid={`gallery-${scenario.id}`}
                  onClick={(event) => {
                    // A plain click stays on the page; the address is for copying and for other tabs.
                    event.preventDefault();
                    open(scenario, false);
                  }}
                >
                  {t('gallery.open')}
                </a>
                <Show when={scenario.broken !== undefined}>
                  <button
                    type="button"
                    data-testid={`gallery-${scenario.id}-broken`}
                    onClick={() => open(scenario, true)}
                  >
                    {t('gallery.broken', { rule: scenarioText(scenario.id, 'rule') })}
                  </button>
                </Show>
              </div>
            </li>
          )}
        </For>
      </ul>
    </Dialog>
  );
}
