/** Applies the plan of a restore. The server carries it out, so it goes on if the page is closed. */
import type { JSX } from '@solidjs/web';
import { createSignal, onCleanup, Show } from 'solid-js';
import type { UndoOutcome, UndoPreview } from '../../../src/admin/console/protocol.ts';
import { Consent, Progress, Report, type Step } from '../keys/long-work.tsx';
import { keepReport } from '../parts/sheet.tsx';
import { problemText } from '../parts/small.tsx';
import { CallError, call, sleep } from '../shell/api.ts';
import { keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

const PROGRESS_MS = 500;

function textOf({ outcome, applied, deleted, changed, failure }: UndoOutcome, needs: string): string {
  const keys = changed.keys.map(safe).join(', ') + (changed.count > changed.keys.length ? ', …' : '');
  const problem = failure ? problemText(new CallError(failure.code, failure.message), needs) : '';
  const restored = applied - deleted;
  const work = deleted === 0 ? 'restored' : restored === 0 ? 'deleted' : 'restored-and-deleted';
  const done = t(`undo.${work}`, { restored: keyCount(restored), deleted: keyCount(deleted) });
  if (outcome !== 'done') return t(`undo.${outcome}`, { keys, problem, done });
  return changed.count === 0
    ? done
    : `${done} ${t('undo.skipped', { keys: keyCount(changed.count), names: keys })}`;
}

/** `onEarlyEnd` plans what is left to do. */
export function restoreWork(onEarlyEnd: () => void) {
  const [progress, setProgress] = createSignal<Step & { readonly id: string }>();
  const [report, setReport] = createSignal('');
  // Undefined until a conflict, after which the user may choose. A heartbeat would otherwise stop every attempt.
  const [skipChanged, setSkipChanged] = createSignal<boolean>();
  const skipsChanged = () => skipChanged() === true;
  let isOpen = true;
  onCleanup(() => (isOpen = false));
  let isStopped = false;
  const follow = async (id: string): Promise<void> => {
    // If this fails, the next one is soon sent, and the restore itself reports a lasting failure.
    const found = await call('followUndo', { id, stop: isStopped }).catch(() => undefined);
    setProgress((at) => (at?.id === id ? { ...at, done: found?.applied ?? at.done } : at));
  };
  const keepFollowing = async (id: string): Promise<void> => {
    for (await sleep(PROGRESS_MS); isOpen && progress()?.id === id; await sleep(PROGRESS_MS))
      await follow(id);
  };
  const run = async ({ id, transactions }: UndoPreview, total: number, needs: string) => {
    isStopped = false;
    setReport('');
    if (transactions > 1) {
      setProgress({ id, step: 'writing', done: 0, total });
      void keepFollowing(id);
    }
    let result: UndoOutcome | undefined;
    try {
      result = await call('applyUndo', { id, skipChanged: skipsChanged() });
    } finally {
      setProgress(undefined);
      if (result?.outcome !== 'done') onEarlyEnd();
    }
    const text = textOf(result, needs);
    if (result.outcome === 'done') return text;
    if (result.outcome === 'conflict' && total > 1) setSkipChanged(skipsChanged());
    setReport(text);
    keepReport(text);
    return undefined;
  };
  const stop = (): void => {
    isStopped = true;
    void follow(progress()!.id);
  };
  const View = (): JSX.Element => (
    <>
      <Progress at={progress()}>
        <button type="button" onClick={stop}>
          {t('search.stop')}
        </button>
      </Progress>
      <Report text={report()} />
      <Show when={skipChanged() !== undefined && progress() === undefined}>
        <Consent text={t('undo.skip-changed')} isGiven={skipsChanged()} onChange={setSkipChanged} />
      </Show>
    </>
  );
  return { run, View, clear: () => setReport(''), skipsChanged, isRunning: () => progress() !== undefined };
}
