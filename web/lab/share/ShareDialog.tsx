/** Things to take away: a link with a title that plays from a chosen moment, code for another page, and a video. */
import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, For, onSettled, Show, untrack } from 'solid-js';
import { type LabMark, TITLE_CHARS_MAX } from '../../../src/simulation/lab/index.ts';
import { Dialog } from '../../kit/Dialog.tsx';
import { t } from '../i18n/index.ts';
import { storyOf } from '../lessons/story.ts';
import { canRecord, startRecording } from '../record/recording.ts';
import type { Session } from '../session/session.ts';
import { embedCode, linkTo, mayBeFramed, runFragment, type Shared, toldFragment } from './address.ts';
import { CopyField } from './CopyField.tsx';

/** So many moments are offered, the newest ones. */
const MARKS_OFFERED = 20;
/** Played before the present, if no moment is chosen. */
const USUAL_MS = 2000;

export function ShareDialog(props: { readonly session: Session; readonly onClose: () => void }): JSX.Element {
  const { session } = props;
  const story = storyOf(session);
  // A link is made of the picture that is shown, so time waits until the dialog closes.
  onSettled(() => session.hold());
  const told = untrack(() => toldFragment(story));
  const [what, setWhat] = createSignal<Shared>(told === '' || untrack(story.isFree) ? 'run' : 'told');
  const [title, setTitle] = createSignal('');
  const usual = untrack(() => session.run().eventAt(Math.max(0, session.view().timeMs - USUAL_MS)));
  const [fromEvent, setFromEvent] = createSignal(usual);
  const [isFramed, setFramed] = createSignal<boolean>();
  void mayBeFramed().then(setFramed);
  const fragment = createMemo(() => (what() === 'told' ? told : runFragment(session, fromEvent(), title())));
  return (
    <Dialog title={t('share.title')} testId="share" onClose={props.onClose}>
      <div class="share">
        <Show when={told !== ''}>
          <label>
            {t('share.what')}
            <select
              data-testid="share-what"
              onChange={(event) => setWhat(event.currentTarget.value as Shared)}
            >
              <option value="told" selected={what() === 'told'}>
                {t('share.told')}
              </option>
              <option value="run" selected={what() === 'run'}>
                {t('share.run')}
              </option>
            </select>
          </label>
        </Show>
        <Show when={what() === 'run' && session.run().canAct}>
          <label>
            {t('share.name')}
            <input
              type="text"
              maxlength={TITLE_CHARS_MAX}
              placeholder={t('share.untitled')}
              data-testid="share-title"
              onInput={(event) => setTitle(event.currentTarget.value)}
            />
          </label>
          <Moments session={session} usual={usual} onChange={setFromEvent} />
        </Show>
        <CopyField label={t('share.link')} text={linkTo(fragment())} testId="share-link" />
        <CopyField
          label={t('share.embed')}
          text={embedCode(fragment(), title() || t('page.title'))}
          testId="share-embed"
        />
        <Show when={isFramed() === false}>
          <p class="quiet small" data-testid="share-unframed">
            {t('share.unframed')}
          </p>
        </Show>
        <Video onClose={props.onClose} />
      </div>
    </Dialog>
  );
}

function Video(props: { readonly onClose: () => void }): JSX.Element {
  return (
    <Show when={canRecord()}>
      <div class="share-video">
        <button
          type="button"
          data-testid="record"
          onClick={() => {
            props.onClose();
            startRecording();
          }}
        >
          {t('record.start')}
        </button>
        <span class="quiet small">{t('record.text')}</span>
      </div>
    </Show>
  );
}

/** From where a link is played: one of the moments at which something happened. */
function Moments(props: {
  readonly session: Session;
  readonly usual: number;
  readonly onChange: (event: number) => void;
}): JSX.Element {
  const marks = untrack(() => {
    const { event: last } = props.session.view();
    const { marks: all } = props.session.run().history();
    return all
      .filter(({ event }) => event <= last)
      .slice(-MARKS_OFFERED)
      .reverse();
  });
  const text = ({ timeMs, kind, member }: LabMark): string =>
    t('share.moment', {
      seconds: (timeMs / 1_000).toFixed(1),
      what: t(member === 0 ? `mark.${kind}` : 'mark.of', { kind: t(`mark.${kind}`), member }),
    });
  return (
    <label>
      {t('share.from')}
      <select
        data-testid="share-from"
        onChange={(event) => props.onChange(Number(event.currentTarget.value))}
      >
        <option value={props.usual}>{t('share.shortly')}</option>
        {/* A moment is seen to happen: it is played from the event before. */}
        <For each={marks}>{(mark) => <option value={Math.max(0, mark.event - 1)}>{text(mark)}</option>}</For>
        <option value="0">{t('share.start')}</option>
      </select>
    </label>
  );
}
