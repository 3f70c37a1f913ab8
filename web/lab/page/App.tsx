/**
 * The one screen. During a story the stage and the logs have it to themselves, with one sentence under them; the open
 * laboratory has all panels. On a phone inspector and time are sheets.
 */
import type { JSX } from '@solidjs/web';
import {
  createEffect,
  createMemo,
  createSignal,
  Match,
  onSettled,
  Show,
  type Signal,
  Switch,
} from 'solid-js';
import { CaptionBar } from '../caption/CaptionBar.tsx';
import { type More, MorePanel } from '../caption/MorePanel.tsx';
import { ActBar } from '../controls/ActBar.tsx';
import { holdDuringPresses } from '../controls/hold.ts';
import { followKeys } from '../controls/keyboard.ts';
import { GalleryDialog } from '../gallery/GalleryDialog.tsx';
import { language, t } from '../i18n/index.ts';
import { Inspector } from '../inspector/Inspector.tsx';
import { StoryPanel } from '../lessons/StoryPanel.tsx';
import { storyOf } from '../lessons/story.ts';
import { LogGrid } from '../log/LogGrid.tsx';
import { createShownWindow } from '../log/shown-window.ts';
import { ReadSteps } from '../read/ReadSteps.tsx';
import { RecordingMark } from '../record/RecordingMark.tsx';
import type { Session } from '../session/session.ts';
import { keepAddress } from '../share/address.ts';
import { ShareDialog } from '../share/ShareDialog.tsx';
import { Legend } from '../stage/Legend.tsx';
import { Stage } from '../stage/Stage.tsx';
import { EventList } from '../timeline/EventList.tsx';
import { type Drawer, Drawers, TimePlace } from './Drawers.tsx';
import { Foot } from './Foot.tsx';
import { HelpDialog } from './HelpDialog.tsx';
import { NewDialog } from './NewDialog.tsx';
import { Notices } from './Notices.tsx';
import { type Sheet, TopBar } from './TopBar.tsx';

/** The lanes of time are open on a high screen, and on a phone, where they are a sheet. */
const HAS_ROOM_FOR_TIME = '(min-height: 860px), (max-width: 860px), (max-height: 500px)';

export function App(props: { readonly session: Session; readonly isEmbedded: boolean }): JSX.Element {
  const { session } = props;
  const story = storyOf(session);
  const [sheet, setSheet] = createSignal<Sheet | null>(null);
  const [drawer, setDrawer] = createSignal<Drawer>(null);
  const [more, setMore] = createMore(session);
  // On a low screen the stage comes first.
  const [isTimeOpen, setTimeOpen] = createSignal(matchMedia(HAS_ROOM_FOR_TIME).matches);
  const isLab = () => story.isLabOpen() && !props.isEmbedded;
  onSettled(() => followKeys(session, () => setSheet('help')));
  onSettled(() => holdDuringPresses(session));
  keepAddress(story);
  followLanguage();
  keepFocus(isLab);
  const look = () => (isLab() ? setDrawer('inspector') : props.isEmbedded || setMore(more() ?? 'inspector'));
  return (
    <div
      class={[
        'page',
        {
          laboratory: isLab(),
          telling: !isLab() && !props.isEmbedded,
          embedded: props.isEmbedded,
          'more-open': more() !== null && !isLab(),
          'time-closed': !isTimeOpen(),
        },
      ]}
      data-drawer={drawer() ?? 'none'}
    >
      <Show when={!props.isEmbedded}>
        <TopBar session={session} onOpen={setSheet} />
      </Show>
      <Show when={isLab()}>
        <aside class="story-place" aria-label={t('page.story')}>
          <StoryPanel session={session} />
        </aside>
      </Show>
      <StagePlace session={session} isLab={isLab()} isEmbedded={props.isEmbedded} onLook={look} />
      <Show
        when={isLab()}
        fallback={
          <>
            <CaptionBar
              session={session}
              isMoreOpen={more() === 'all'}
              onMore={() => setMore(more() === 'all' ? null : 'all')}
            />
            <Show when={more()}>
              {(shown) => <MorePanel session={session} shown={shown()} onClose={() => setMore(null)} />}
            </Show>
          </>
        }
      >
        {/* It comes first for the keyboard, because the inspector has a button for each event. */}
        <TimePlace session={session} open={isTimeOpen()} onToggle={() => setTimeOpen(!isTimeOpen())} />
        <aside class="inspector-place" data-testid="inspector-place">
          <Inspector session={session} />
          <EventList session={session} />
        </aside>
        <Drawers session={session} open={drawer()} onChange={setDrawer} />
      </Show>
      <Foot session={session} />
      <RecordingMark />
      <OpenSheet session={session} sheet={sheet()} onClose={() => setSheet(null)} />
    </div>
  );
}

/** An inspector that a selection has opened closes with that selection, so that it does not cover the next run's logs. */
function createMore(session: Session): Signal<More | null> {
  const [more, setMore] = createSignal<More | null>(null);
  createEffect(
    () => more() === 'inspector' && session.selection() === null,
    (isEmpty) => {
      if (isEmpty) setMore(null);
    },
  );
  return [more, setMore];
}

/** Opening or closing the laboratory removes the button that did it. The focus then goes to the one that goes on. */
function keepFocus(isLab: () => boolean): void {
  const refocus = (): void => {
    if (document.activeElement !== document.body) return;
    const buttons = [...document.querySelectorAll<HTMLElement>('.next.primary, .play')];
    buttons.find((button) => button.offsetWidth > 0)?.focus({ preventScroll: true });
  };
  createEffect(createMemo(isLab), () => void setTimeout(refocus), { defer: true });
}

function followLanguage(): void {
  createEffect(
    () => [language(), t('page.title')],
    ([lang, title]) => {
      document.documentElement.lang = lang;
      document.title = title;
    },
  );
}

function OpenSheet(props: {
  readonly session: Session;
  readonly sheet: Sheet | null;
  readonly onClose: () => void;
}): JSX.Element {
  return (
    <Switch>
      <Match when={props.sheet === 'help'}>
        <HelpDialog onClose={props.onClose} />
      </Match>
      <Match when={props.sheet === 'new'}>
        <NewDialog session={props.session} onClose={props.onClose} />
      </Match>
      <Match when={props.sheet === 'gallery'}>
        <GalleryDialog session={props.session} onClose={props.onClose} />
      </Match>
      <Match when={props.sheet === 'share'}>
        <ShareDialog session={props.session} onClose={props.onClose} />
      </Match>
    </Switch>
  );
}

/** Selections that open the inspector; a link does not, because a click has cut it already. */
const LOOKED_AT = '.member, .message, .client, .log-member, .log-box, .more-keys';

function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.stopPropagation();
}

function StagePlace(props: {
  readonly session: Session;
  readonly isLab: boolean;
  readonly isEmbedded: boolean;
  readonly onLook: () => void;
}): JSX.Element {
  const { session } = props;
  const shown = createShownWindow(session);
  const look = ({ target }: Event) => {
    if (!(target instanceof Element) || target.closest(LOOKED_AT) === null) return;
    props.onLook();
    // The inspector moves or covers the stage, so the second click of a double click would hit something else.
    addEventListener('click', ignoreSecondClick, { capture: true, once: true });
  };
  return (
    <main class="stage-place" onClick={look} onKeyDown={(event) => event.key === 'Enter' && look(event)}>
      <Notices session={session} isLab={props.isLab} />
      <Stage session={session} hasLogs={props.isEmbedded} />
      <Show when={props.isLab && session.run().canAct}>
        <ActBar session={session} />
      </Show>
      <Show when={!props.isEmbedded} fallback={<ReadSteps session={session} />}>
        <LogGrid session={session} shown={shown} />
        <Legend session={session} window={shown.window()} />
      </Show>
    </main>
  );
}
