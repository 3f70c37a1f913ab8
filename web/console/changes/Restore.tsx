/** Brings a key or a prefix back to an earlier revision, after showing every consequence. */
import { createSignal, type JSX, Show } from 'solid-js';
import type { Scope } from '../../../src/console/protocol.js';
import { Confirm } from '../parts/sheet.js';
import { commandLine, Problem } from '../parts/small.js';
import { CallError, call } from '../shell/api.js';
import { load } from '../shell/load.js';
import { count, keyCount, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { ChangeList } from './ChangeList.js';

export function Restore(props: { readonly scope: Scope; readonly revision: number }): JSX.Element {
  const [key, setKey] = createSignal(props.scope.key);
  const [detach, setDetach] = createSignal(false);
  const plan = load(
    () => ({ key: key(), isPrefix: props.scope.isPrefix, revision: props.revision, detach: detach() }),
    (request, signal) => call('planUndo', request, signal),
  );
  const total = () => Object.values(plan.value()?.counts ?? {}).reduce((sum, each) => sum + each, 0);
  const name = () => safe(key()) || t('range.all');
  const flags = () =>
    `${props.scope.isPrefix ? '--prefix ' : ''}--to-revision=${props.revision}${detach() ? ' --gone-leases=detach' : ''}`;
  const run = async (): Promise<string> => {
    try {
      const { outcome, applied, keys } = await call('applyUndo', { id: plan.value()!.id });
      if (outcome === 'done') return t('undo.done', { keys: keyCount(applied) });
      throw new CallError('other', t('undo.conflict', { keys: safe(keys.join(', ')), n: count(applied) }));
    } catch (error) {
      // A new plan shows what is left to do.
      plan.reload();
      throw error;
    }
  };
  return (
    <Confirm
      title={t('undo.title', { key: name(), revision: count(props.revision) })}
      command={commandLine('undo', [key()], flags())}
      button={t('undo.run')}
      isDangerous={Boolean(plan.value()?.counts.delete)}
      isReady={total() > 0}
      needs={t('right.read-write', { key: name() })}
      run={run}
    >
      <Show when={props.scope.isPrefix}>
        <label class="field">
          {t('undo.scope')}
          <input
            class="mono"
            value={key()}
            spellcheck={false}
            onInput={(event) => setKey(event.currentTarget.value)}
          />
        </label>
      </Show>
      <Problem failure={plan.failure()} needs={t('right.read', { key: name() })} />
      <Show when={plan.value()} fallback={<p class="quiet">{plan.failure() ? '' : t('undo.comparing')}</p>}>
        {(preview) => (
          <>
            <p data-testid="summary">
              {total() === 0 ? t('undo.nothing') : t('undo.summary', preview().counts)}
            </p>
            <ChangeList changes={preview().changes} total={total()} />
            <Show when={preview().transactions > 1}>
              <p class="notice">{t('undo.transactions', { n: count(preview().transactions) })}</p>
            </Show>
          </>
        )}
      </Show>
      <Show when={detach() || plan.value()?.leasesGone}>
        <label class="notice check">
          <input type="checkbox" onChange={(event) => setDetach(event.currentTarget.checked)} />{' '}
          {t('undo.leases', { keys: keyCount(plan.value()?.leasesGone ?? 0) })}
        </label>
      </Show>
    </Confirm>
  );
}
