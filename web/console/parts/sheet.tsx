/** The one dialog that may be open, and the frame of every dialog that changes something. */
import type { JSX } from '@solidjs/web';
import { createEffect, createMemo, createSignal, flush, onCleanup, onSettled, Show } from 'solid-js';
import { Dialog } from '../../kit/Dialog.tsx';
import { asCallError, type CallError, isOverdue, stopWaiting } from '../shell/api.ts';
import { cluster, mayWrite } from '../shell/live.ts';
import { IsPreview } from '../shell/load.ts';
import { route } from '../shell/route.ts';
import { ending } from '../shell/session.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { ClusterLine } from './ClusterLabel.tsx';
import { Command, Guarded, Problem, problemText } from './small.tsx';

const [sheet, setSheet] = createSignal<() => JSX.Element>();
const [result, setResult] = createSignal('');
let opener: Element | null = null;
/** True while the dialog's work is running. Only its own Stop button ends that. */
let isLocked = false;
/** What the user must know about a change of this dialog that may be half done. */
let report = '';

addEventListener('beforeunload', (event) => isLocked && event.preventDefault());

export function openSheet(content: () => JSX.Element): void {
  if (sheet() === undefined) opener = document.activeElement;
  setResult('');
  report = '';
  setSheet(() => content);
}

export function closeSheet(): void {
  // Nothing outside a modal dialog can take the focus until the dialog is gone.
  flush(() => setSheet(undefined));
  if (opener instanceof HTMLElement) opener.focus();
}

/** Closes the dialog because the user has gone elsewhere, unless its work is running. */
export function leaveSheet(): void {
  if (!isLocked) setSheet(undefined);
}

const isLoggedOut = (): boolean => ending() === 'logged-out' || ending() === 'unconfirmed';

/**
 * Shows the result of a change until the user dismisses it or opens another dialog. After a logout anybody may be at the
 * screen, so `publicText` is shown instead, which must name no key.
 */
export function announce(text: string, publicText = t('ending.change')): void {
  setResult(isLoggedOut() ? publicText : text);
}

/** Announces the report once the end of the session has removed the dialog. A restart of the member does that. */
export function keepReport(text: string, publicText?: string): void {
  report = text;
  if (sheet() === undefined) announce(text, publicText);
}

/** It is also shown beside the login form, because a session can end in the middle of a change. */
export function Result(): JSX.Element {
  return (
    <div class="toast">
      <output>{result()}</output>
      <Show when={result()}>
        <button type="button" class="plain" aria-label={t('page.dismiss')} onClick={() => setResult('')}>
          ✕
        </button>
      </Show>
    </div>
  );
}

export function Sheets(): JSX.Element {
  createEffect(route, leaveSheet);
  onSettled(() => {
    // What was shown beside the login form may be another user's.
    setResult('');
    return () => {
      setResult(sheet() === undefined || isLoggedOut() ? '' : report);
      setSheet(undefined);
    };
  });
  return (
    <IsPreview value={true}>
      <Show when={sheet()} keyed>
        {(Content) => (
          <Guarded>
            <Content />
          </Guarded>
        )}
      </Show>
    </IsPreview>
  );
}

export function Sheet(props: {
  readonly title: string;
  readonly isRunning?: boolean;
  readonly children: JSX.Element;
}): JSX.Element {
  createEffect(
    () => props.isRunning === true,
    (isRunning) => {
      isLocked = isRunning;
      return () => {
        isLocked = false;
      };
    },
  );
  return (
    <Dialog title={props.title} testId="sheet" isLocked={props.isRunning} onClose={closeSheet}>
      <div class="stack">
        <ClusterLine />
        {props.children}
      </div>
    </Dialog>
  );
}

/** Without it, a request that never ends would keep the dialog locked. */
function Overdue(props: { readonly when: boolean }): JSX.Element {
  return (
    <Show when={props.when && isOverdue()}>
      <p class="notice button-row" role="status">
        {t('overdue.notice')}
        <button type="button" onClick={() => stopWaiting(t('overdue.reason'))}>
          {t('overdue.stop')}
        </button>
      </p>
    </Show>
  );
}

function TypeToConfirm(props: {
  readonly text: string;
  readonly onInput: (typed: string) => void;
}): JSX.Element {
  return (
    <label class="field">
      {t('confirm.type', { text: safe(props.text) })}
      <input
        class="mono"
        autocomplete="off"
        spellcheck="false"
        onInput={(event) => props.onInput(event.currentTarget.value)}
      />
    </label>
  );
}

export interface ConfirmProps {
  readonly title: string;
  /** The same change with `quoinctl`, if it has a command for it. */
  readonly command?: string | undefined;
  readonly button: string;
  readonly isDangerous?: boolean;
  readonly isReady?: boolean;
  /** The text that the user must type first, as it is or as it is shown. */
  readonly toType?: string | undefined;
  /** Why the console cannot make this change, so that only the command remains. */
  readonly obstacle?: string | undefined;
  readonly needs?: string;
  /** Resolves to the message of success, or to undefined if the dialog is to stay open. */
  readonly run: () => Promise<string | undefined>;
  readonly children?: JSX.Element;
}

/** Shows what a change will do and its command line, and then makes it. */
export function Confirm(props: ConfirmProps): JSX.Element {
  const [typed, setTyped] = createSignal('');
  const [isRunning, setRunning] = createSignal(false);
  // Once something may have been written, closing the dialog cancels nothing.
  const [hasRun, setRun] = createSignal(false);
  const [failure, setFailure] = createSignal<CallError>();
  const obstacle = createMemo(() => (cluster().session.mayWrite ? props.obstacle : t('failure.read-only')));
  const isTyped = () => props.toType === undefined || [props.toType, safe(props.toType)].includes(typed());
  const isAllowed = () => mayWrite() && props.isReady !== false && !isRunning() && isTyped();
  // The end of the session removes the dialog, and does not take back a request that is on its way.
  let isClosed = false;
  onCleanup(() => (isClosed = true));
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (!isAllowed() || obstacle() !== undefined) return;
    const { needs } = props;
    setRunning(true);
    setRun(true);
    setFailure(undefined);
    report = '';
    try {
      const done = await props.run();
      if (done === undefined) return;
      if (!isClosed) closeSheet();
      announce(done);
    } catch (error) {
      const problem = asCallError(error);
      // A response that was lost says nothing about the change.
      setFailure(problem.code === 'gone' ? Object.assign(problem, { code: 'unknown-outcome' }) : problem);
      if (report === '' && (isClosed ? problem.code !== 'session' : problem.code === 'unknown-outcome'))
        keepReport(problemText(problem, needs));
    } finally {
      setRunning(false);
    }
  };
  return (
    <Sheet title={props.title} isRunning={isRunning()}>
      <form class="stack" onSubmit={(event) => void submit(event)}>
        {props.children}
        <Show when={props.command}>{(line) => <Command line={line()} />}</Show>
        <Show when={props.toType !== undefined && obstacle() === undefined}>
          <TypeToConfirm text={props.toType!} onInput={setTyped} />
        </Show>
        <footer class="buttons">
          <Overdue when={isRunning()} />
          <Problem failure={failure()} needs={props.needs} />
          <span class="quiet small">{obstacle()}</span>
          <button type="button" disabled={isRunning()} onClick={closeSheet}>
            {t(obstacle() === undefined && !hasRun() ? 'page.cancel' : 'page.close')}
          </button>
          <Show when={obstacle() === undefined}>
            <button
              type="submit"
              class={props.isDangerous ? 'primary danger' : 'primary'}
              disabled={!isAllowed()}
            >
              {isRunning() ? t('page.working') : props.button}
            </button>
          </Show>
        </footer>
      </form>
    </Sheet>
  );
}
