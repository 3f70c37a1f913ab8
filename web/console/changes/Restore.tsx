/** Brings a key or a prefix back to an earlier revision, after showing every consequence. */

import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, Show, untrack } from 'solid-js';
import type { Scope, UndoPreview } from '../../../src/admin/console/protocol.ts';
import { Consent } from '../keys/long-work.tsx';
import { createLimit } from '../parts/more.tsx';
import { NumberInput } from '../parts/NumberInput.tsx';
import { Confirm, openSheet } from '../parts/sheet.tsx';
import { commandLine, Problem, prefixFlags } from '../parts/small.tsx';
import { CallError, call, sleep } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { load } from '../shell/load.ts';
import { lackingRight, mayChange } from '../shell/rights.ts';
import { count, keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { CHANGES_SHOWN, ChangeList } from './ChangeList.tsx';
import { LeftOut } from './LeftOut.tsx';
import { restoreWork } from './restore-work.tsx';

/** A plan reads every key, so it begins only when the typing pauses for this long. */
const TYPING_MS = 200;

/** Without a revision, the dialog begins at the present. */
export function RestorePrefixButton(props: {
  readonly prefix: string;
  readonly revision?: number;
}): JSX.Element {
  const scope = () => ({ key: props.prefix, isPrefix: true });
  const open = (): void =>
    openSheet(Restore.bind(undefined, { scope: scope(), revision: props.revision || cluster().revision }));
  return (
    <Show when={mayChange(scope()) && cluster().revision > 1}>
      <button type="button" onClick={open}>
        {t('back.choose')}
      </button>
    </Show>
  );
}

interface RestoreProps {
  readonly scope: Scope;
  readonly revision: number;
  /** Undoes only the revision that follows `revision`, with its keys outside the scope. */
  readonly isOneRevision?: boolean;
}

/** What the user has asked for, and the server's plan for it. */
function createPlan({ scope, revision, isOneRevision = false }: RestoreProps) {
  const [goal, setGoal] = createSignal({
    ...scope,
    revision,
    isOneRevision,
    isNarrowed: false,
    detach: false,
  });
  const [limit, raise] = createLimit(CHANGES_SHOWN);
  const isValid = () => Number.isSafeInteger(goal().revision) && goal().revision >= 1;
  const [attempt, setAttempt] = createSignal(0);
  const plan = load(
    () => ({ request: goal(), attempt: attempt() }),
    async ({ request }, signal) => {
      if (request.key !== scope.key || request.revision !== revision) await sleep(TYPING_MS);
      if (!isValid()) throw new CallError('other', t('undo.no-revision'));
      return call('planUndo', { ...request, limit: limit() }, signal).catch((error) => {
        throw error.reason === 'FUTURE_REVISION' ? new CallError('other', t('undo.future')) : error;
      });
    },
  );
  const change = (part: Partial<ReturnType<typeof goal>>): void =>
    void setGoal((old) => ({ ...old, ...part }));
  // A plan can be applied only once, so unlike a reload this does not leave the old one on the screen.
  const renew = (): void => void setAttempt((n) => n + 1);
  return { goal, change, isValid, plan, renew, showMore: () => [raise(), plan.reload()] };
}

export function Restore(props: RestoreProps): JSX.Element {
  const { goal, change, isValid, plan, renew, showMore } = createPlan(props);
  const isWhole = () => goal().isOneRevision && !goal().isNarrowed;
  const outside = () => plan.value()?.leftOut;
  const leases = consentTo(plan.value, ({ leasesDropped }) => leasesDropped > 0);
  // This is what undoing half of a rename looks like.
  const loss = consentTo(
    plan.value,
    ({ counts }) => !isWhole() && counts.delete > 0 && Boolean(outside()?.deletes),
  );
  const hasKeysOutside = () => isWhole() && !(outside()?.count === 0 && outside()?.isComplete);
  // The command for a whole revision reads all keys.
  const hasCommand = () => isValid() && !(hasKeysOutside() && outside()?.isRestricted);
  const total = () => Object.values(plan.value()?.counts ?? {}).reduce((sum, each) => sum + each, 0);
  const name = () => safe(goal().key) || t('range.all');
  const work = restoreWork(renew);
  const needs = () => t('right.read-write', { key: name() });
  return (
    <Confirm
      title={
        props.isOneRevision
          ? t('revert.title', { revision: count(props.revision + 1) })
          : t('undo.title', { key: name(), revision: isValid() ? count(goal().revision) : '…' })
      }
      command={hasCommand() ? undoCommand(goal(), work.skipsChanged(), hasKeysOutside()) : undefined}
      obstacle={lackingRight(plan.value()?.changes.map(({ key }) => key) ?? [])}
      button={t('undo.run')}
      isDangerous={Boolean(plan.value()?.counts.delete)}
      isReady={total() > 0 && leases.allows() && loss.allows()}
      needs={needs()}
      run={() => work.run(plan.value()!, total(), needs())}
    >
      <work.View />
      <Show
        when={props.scope.isPrefix && !props.isOneRevision}
        fallback={props.isOneRevision && <p>{t('revert.help')}</p>}
      >
        <GoalFields
          prefix={goal().key}
          revision={goal().revision}
          isDisabled={work.isRunning()}
          onInput={(part) => [change(part), work.clear()]}
        />
      </Show>
      <Problem failure={plan.failure()} needs={t('right.read', { key: name() })} />
      <Show when={plan.value()} fallback={<p class="quiet">{withoutPlan(plan.failure())}</p>}>
        {(preview) => <Summary plan={preview()} total={total()} />}
      </Show>
      <Outside
        goal={goal()}
        name={name()}
        found={outside()}
        hasFailed={plan.failure() !== undefined}
        onNarrow={(isNarrowed) => change({ isNarrowed })}
      />
      <loss.View text={t('outside.loses')} />
      <Show when={goal().detach || plan.value()?.leasesGone}>
        <Consent
          text={t('undo.leases', { keys: keyCount(plan.value()?.leasesGone ?? 0) })}
          isGiven={goal().detach}
          onChange={(detach) => change({ detach })}
        />
      </Show>
      <leases.View text={t('undo.drops-leases', { n: count(plan.value()?.leasesDropped ?? 0) })} />
      <Show when={plan.value()}>
        {(preview) => <ChangeList changes={preview().changes} total={total()} onMore={showMore} />}
      </Show>
    </Confirm>
  );
}

/** What the undone revisions did to other keys, and the choice between the whole revision and the part in the scope. */
function Outside(props: {
  readonly goal: Scope & { readonly isOneRevision: boolean; readonly isNarrowed: boolean };
  readonly name: string;
  readonly found: UndoPreview['leftOut'];
  /** The whole revision may be too large, or out of the user's reach, although its part in the scope is not. */
  readonly hasFailed: boolean;
  readonly onNarrow: (isNarrowed: boolean) => void;
}): JSX.Element {
  const isWhole = () => props.goal.isOneRevision && !props.goal.isNarrowed;
  const undoWhole = (revision: number): void => {
    const scope = { key: props.goal.key, isPrefix: props.goal.isPrefix };
    openSheet(Restore.bind(undefined, { scope, revision: revision - 1, isOneRevision: true }));
  };
  return (
    <>
      <Show when={props.found}>
        {(found) => (
          <LeftOut
            found={found()}
            name={props.name}
            isWhole={isWhole()}
            onUndoWhole={props.goal.isOneRevision ? undefined : undoWhole}
          />
        )}
      </Show>
      <Show when={props.goal.isNarrowed || (isWhole() && (props.found?.count || props.hasFailed))}>
        <Consent
          text={t('outside.narrow', { key: props.name })}
          isGiven={props.goal.isNarrowed}
          onChange={props.onNarrow}
        />
      </Show>
    </>
  );
}

/** A box that must be ticked for a plan that needs it. The tick holds for that plan only. */
function consentTo(plan: () => UndoPreview | undefined, isNeededBy: (plan: UndoPreview) => boolean) {
  const [confirmed, setConfirmed] = createSignal<string>();
  const isNeeded = () => plan() !== undefined && isNeededBy(plan()!);
  const isGiven = () => confirmed() === plan()?.id;
  const View = (props: { readonly text: string }): JSX.Element => (
    <Show when={isNeeded()}>
      <Consent
        text={props.text}
        isGiven={isGiven()}
        onChange={(is) => setConfirmed(is ? plan()?.id : undefined)}
      />
    </Show>
  );
  return { View, allows: () => !isNeeded() || isGiven() };
}

function undoCommand(
  goal: Scope & { revision: number; isOneRevision: boolean; detach: boolean },
  skipsChanged: boolean,
  isAllKeys: boolean,
): string {
  const { key, isPrefix, detach } = goal;
  const to = goal.isOneRevision
    ? `--revision=${goal.revision + 1} --skip-changed`
    : `--to-revision=${goal.revision}${skipsChanged ? ' --skip-changed' : ''}`;
  const flags = `${to}${detach ? ' --gone-leases=detach' : ''}`;
  return isAllKeys
    ? commandLine('undo', [], flags)
    : commandLine('undo', [key], `${isPrefix ? `${prefixFlags(key)} ` : ''}${flags}`);
}

function withoutPlan(failure: CallError | undefined): string {
  if (failure === undefined) return t('undo.comparing');
  return failure.reason === 'TOO_MANY_CHANGES' ? t('undo.too-large') : '';
}

function GoalFields(props: {
  readonly prefix: string;
  readonly revision: number;
  readonly isDisabled: boolean;
  readonly onInput: (part: { key: string } | { revision: number }) => void;
}): JSX.Element {
  // The memo keeps the cluster's changes from setting a field again while the user types in it.
  const oldest = createMemo(() => Math.max(1, cluster().compactRevision));
  const newest = Math.max(...untrack(() => [cluster().revision, props.revision]));
  return (
    <fieldset class="stack bare" disabled={props.isDisabled}>
      <p>{t('undo.scope')}</p>
      <div class="field-pair">
        <label class="field">
          {t('table.prefix')}
          <input
            class="mono"
            value={props.prefix}
            placeholder={t('range.all')}
            spellcheck="false"
            onInput={(event) => props.onInput({ key: event.currentTarget.value })}
          />
        </label>
        <NumberInput
          label={t('undo.revision', { oldest: count(oldest()), newest: count(newest) })}
          value={props.revision}
          onInput={(revision) => props.onInput({ revision })}
        />
      </div>
      <input
        type="range"
        aria-label={t('value.revision')}
        min={oldest()}
        max={newest}
        value={Number.isNaN(props.revision) ? '' : props.revision}
        onInput={(event) => props.onInput({ revision: event.currentTarget.valueAsNumber })}
      />
    </fieldset>
  );
}

function Summary(props: { readonly plan: UndoPreview; readonly total: number }): JSX.Element {
  const since = () => props.plan.changedSince;
  return (
    <>
      <p data-testid="summary">
        {props.total === 0 ? t('undo.nothing') : t('undo.summary', props.plan.counts)}
      </p>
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
