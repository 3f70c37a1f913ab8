/** The place of time, and on a narrow page what opens the sheets. */
import type { JSX } from '@solidjs/web';
import { flush, Show } from 'solid-js';
import { PlayButton } from '../controls/PlayButton.tsx';
import { Transport } from '../controls/Transport.tsx';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { Timeline } from '../timeline/Timeline.tsx';

/** On a narrow page only one of them is open. */
export type Drawer = 'inspector' | 'time' | null;

export function TimePlace(props: {
  readonly session: Session;
  readonly open: boolean;
  readonly onToggle: () => void;
}): JSX.Element {
  return (
    <section class="time-place" aria-label={t('page.time')}>
      <div class="time-head">
        <Transport session={props.session} />
        <button
          type="button"
          class="plain fold-time"
          aria-expanded={props.open ? 'true' : 'false'}
          aria-label={`${t('page.time')}: ${t(props.open ? 'page.hide' : 'page.show')}`}
          onClick={() => props.onToggle()}
        >
          {props.open ? '⌄' : '⌃'}
        </button>
      </div>
      <Show when={props.open}>
        <Timeline session={props.session} />
      </Show>
    </section>
  );
}

export function Drawers(props: {
  readonly session: Session;
  readonly open: Drawer;
  readonly onChange: (drawer: Drawer) => void;
}): JSX.Element {
  const toggle = (which: Drawer): void => {
    flush(() => props.onChange(props.open === which ? null : which));
    // Moving through time is of little use if the sheet covers the logs.
    if (props.open === 'time') document.querySelector('.logs')?.scrollIntoView({ block: 'end' });
  };
  return (
    <nav class="drawers" aria-label={t('page.show')}>
      <PlayButton session={props.session} testId="drawer-play" />
      <button
        type="button"
        aria-pressed={props.open === 'inspector' ? 'true' : 'false'}
        data-testid="drawer-inspector"
        onClick={() => toggle('inspector')}
      >
        {t('page.inspector')}
      </button>
      <button
        type="button"
        aria-pressed={props.open === 'time' ? 'true' : 'false'}
        data-testid="drawer-time"
        onClick={() => toggle('time')}
      >
        {t('page.time')}
      </button>
    </nav>
  );
}
