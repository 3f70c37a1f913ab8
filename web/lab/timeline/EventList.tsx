/** The last events up to the place shown, newest first, each with what the core said about its reasons. */
import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, For, Show, untrack } from 'solid-js';
import type { LabEvent, ViewableRun } from '../../../src/simulation/lab/index.ts';
import { language, t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { actionText, traceText } from './event-text.ts';

const LISTED = 40;
/** So far back is looked for events with a decision. */
const SEARCHED = 2_000;
const KNOWN_MAX = 10_000;

export function EventList(props: { readonly session: Session }): JSX.Element {
  const [everything, setEverything] = createSignal(false);
  let list: HTMLOListElement | undefined;
  /** While the run plays, the list follows a few times a second, unless the reader is about to choose a row. */
  const place = createMemo((before: number | undefined) => {
    if (!props.session.playing()) return props.session.view().event;
    props.session.grown();
    const { event } = untrack(props.session.view);
    return list?.matches(':hover, :has(:focus-visible)') ? Math.min(before ?? event, event) : event;
  });
  /** The engine makes an event's text anew at each asking; the same object keeps its row. */
  let known = new Map<number, LabEvent>();
  let knownRun: ViewableRun | undefined;
  const eventOf = (run: ViewableRun, n: number): LabEvent => {
    if (run !== knownRun || known.size > KNOWN_MAX) known = new Map();
    knownRun = run;
    let event = known.get(n);
    if (event === undefined) known.set(n, (event = run.event(n)));
    return event;
  };
  const events = createMemo(() => {
    const run = props.session.run();
    const found: LabEvent[] = [];
    const last = Math.min(place(), run.eventCount);
    for (let n = last; n > run.firstEvent && n > last - SEARCHED && found.length < LISTED; n--) {
      const event = eventOf(run, n);
      if (everything() || event.lines.length > 0 || event.action !== '') found.push(event);
    }
    return found;
  });
  return (
    <section class="events" aria-label={t('page.events')}>
      <header class="panel-head">
        <h2>{t('page.events')}</h2>
        <button
          type="button"
          class="plain small"
          aria-pressed={everything() ? 'true' : 'false'}
          onClick={() => setEverything(!everything())}
        >
          {t('events.all')}
        </button>
      </header>
      <Show when={events().length > 0} fallback={<p class="small quiet">{t('events.none')}</p>}>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
        <ol ref={list} class="event-list small" tabindex="0" aria-label={t('page.events')}>
          <For each={events()}>
            {(event) => <EventRow event={event} onJump={() => props.session.lookBack(event.event)} />}
          </For>
        </ol>
      </Show>
    </section>
  );
}

function EventRow(props: { readonly event: LabEvent; readonly onJump: () => void }): JSX.Element {
  return (
    <li data-testid="event" data-event={props.event.event}>
      <button type="button" class="plain event-jump" onClick={() => props.onJump()}>
        {props.event.event}
      </button>
      <span class="event-text">
        <Show when={props.event.action !== ''}>
          <strong>{actionText(props.event.action)}</strong>
        </Show>
        <For each={props.event.lines}>
          {(line) => (
            <span class="event-line" title={language() === 'en' ? line.text : undefined}>
              <b>{line.member}</b> {traceText(line)}
            </span>
          )}
        </For>
        <Show when={props.event.action === '' && props.event.lines.length === 0}>
          <span class="quiet">{t(`cause.${props.event.cause}`)}</span>
        </Show>
      </span>
    </li>
  );
}
