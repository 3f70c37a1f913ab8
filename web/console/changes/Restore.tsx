/** Brings a key or a prefix back to an earlier revision, after showing every consequence. */
import type { JSX } from '@solidjs/web';
import { createSignal, Show } from 'solid-js';
import type { Scope, UndoPreview } from '../../../src/admin/console/protocol.js';
import { Consent, Progress, type Step } from '../keys/long-work.js';
import { Confirm } from '../parts/sheet.js';
import { commandLine, Problem } from '../parts/small.js';
import { CallError, call, sleep } from '../shell/api.js';
import { load } from '../shell/load.js';
import { count, keyCount, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { ChangeList } from './ChangeList.js';

const PROGRESS_MS = 500;

export function Restore(props: {
  readonly scope: Scope;
  readonly revision: number;
  /** Undoes only the revision that follows `revision`. */
  readonly isOneRevision?: boolean;
}): JSX.Element {
  const [key, setKey] = createSignal(props.scope.key);
  const [detach, setDetach] = createSignal(false);
  const [confirmedPlan, setConfirmedPlan] = createSignal<string>();
  const plan = load(
    () => ({
      key: key(),
      isPrefix: props.scope.isPrefix,
      revision: props.revision,
      detach: detach(),
      isOneRevision: props.isOneRevision === true,
    }),
    (request, signal) => call('planUndo', request, signal),
  );
  const total = () => Object.values(plan.value()?.counts ?? {}).reduce((sum, each) => sum + each, 0);
  const name = () => safe(key()) || t('range.all');
  const work = restoreWork(plan.reload);
  return (
    <Confirm
      title={
        props.isOneRevision
          ? t('revert.title', { revision: count(props.revision + 1) })
          : t('undo.title', { key: name(), revision: count(props.revision) })
      }
      command={undoCommand({ ...props.scope, key: key() }, props, detach())}
      button={t('undo.run')}
      isDangerous={Boolean(plan.value()?.counts.delete)}
      isReady={total() > 0 && (plan.value()!.leasesDropped === 0 || confirmedPlan() === plan.value()!.id)}
      needs={t('right.read-write', { key: name() })}
      run={() => work.run(plan.value()!, total())}
    >
      <work.View />
      <Show
        when={props.scope.isPrefix && !props.isOneRevision}
        fallback={props.isOneRevision && <p>{t('revert.help')}</p>}
      >
        <ScopeField prefix={key()} onInput={setKey} />
      </Show>
      <Problem failure={plan.failure()} needs={t('right.read', { key: name() })} />
      <Show when={plan.value()} fallback={<p class="quiet">{withoutPlan(plan.failure())}</p>}>
        {(preview) => <Preview plan={preview()} total={total()} />}
      </Show>
      <Show when={detach() || plan.value()?.leasesGone}>
        <Consent
          text={t('undo.leases', { keys: keyCount(plan.value()?.leasesGone ?? 0) })}
          isGiven={detach()}
          onChange={setDetach}
        />
      </Show>
      <Show when={plan.value()?.leasesDropped}>
        {(n) => (
          <Consent
            text={t('undo.drops-leases', { n: count(n()) })}
            isGiven={confirmedPlan() === plan.value()?.id}
            onChange={(isGiven) => setConfirmedPlan(isGiven ? plan.value()?.id : undefined)}
          />
        )}
      </Show>
    </Confirm>
  );
}

function undoCommand(
  { key, isPrefix }: Scope,
  goal: { readonly revision: number; readonly isOneRevision?: boolean },
  detach: boolean,
): string {
  const to = goal.isOneRevision
    ? `--revision=${goal.revision + 1} --skip-changed`
    : `--to-revision=${goal.revision}`;
  return commandLine(
    'undo',
    [key],
    `${isPrefix ? '--prefix ' : ''}${to}${detach ? ' --gone-leases=detach' : ''}`,
  );
}

function withoutPlan(failure: CallError | undefined): string {
  if (failure === undefined) return t('undo.comparing');
  return failure.message.startsWith('too many keys') ? t('undo.too-large') : '';
}

/** The server carries out the plan, so it goes on if the page is closed. `onEarlyEnd` plans what is left to do. */
function restoreWork(onEarlyEnd: () => void) {
  const [progress, setProgress] = createSignal<Step & { readonly id: string }>();
  let isStopped = false;
  const follow = async (id: string): Promise<void> => {
    // If this fails, the next one is soon sent, and the restore itself reports a lasting failure.
    const found = await call('followUndo', { id, stop: isStopped }).catch(() => undefined);
    setProgress((at) => (at?.id === id ? { ...at, done: found?.applied ?? at.done } : at));
  };
  const keepFollowing = async (id: string): Promise<void> => {
    for (await sleep(PROGRESS_MS); progress()?.id === id; await sleep(PROGRESS_MS)) await follow(id);
  };
  const run = async ({ id, transactions }: UndoPreview, total: number): Promise<string> => {
    isStopped = false;
    if (transactions > 1) {
      setProgress({ id, step: 'writing', done: 0, total });
      void keepFollowing(id);
    }
    try {
      const { outcome, applied, keys } = await call('applyUndo', { id });
      if (outcome === 'done') return t('undo.done', { keys: keyCount(applied) });
      throw new CallError('other', t(`undo.${outcome}`, { keys: safe(keys.join(', ')), n: count(applied) }));
    } catch (error) {
      onEarlyEnd();
      throw error;
    } finally {
      setProgress(undefined);
    }
  };
  const stop = (): void => {
    isStopped = true;
    void follow(progress()!.id);
  };
  const View = (): JSX.Element => (
    <Progress at={progress()}>
      <button type="button" onClick={stop}>
        {t('search.stop')}
      </button>
    </Progress>
  );
  return { run, View };
}

function ScopeField(props: {
  readonly prefix: string;
  readonly onInput: (prefix: string) => void;
}): JSX.Element {
  return (
    <label class="field">
      {t('undo.scope')}
      <input
        class="mono"
        value={props.prefix}
        spellcheck="false"
        onInput={(event) => props.onInput(event.currentTarget.value)}
      />
    </label>
  );
}

function Preview(props: { readonly plan: UndoPreview; readonly total: number }): JSX.Element {
  const since = () => props.plan.changedSince;
  return (
    <>
      <p data-testid="summary">
        {props.total === 0 ? t('undo.nothing') : t('undo.summary', props.plan.counts)}
      </p>
      <ChangeList changes={props.plan.changes} total={props.total} />
      <Show when={since().count > 0}>
        <p class="notice">
          {t('revert.changed-since', { keys: since().keys.map(safe).join(', '), n: count(since().count) })}
        </p>
      </Show>
      <Show when={props.plan.mayMissDeletions}>
        <p class="notice">{t('revert.may-miss')}</p>
      </Show>
      <Show when={props.plan.transactions > 1}>
        <p class="notice">{t('undo.transactions', { n: count(props.plan.transactions) })}</p>
      </Show>
    </>
  );
}
