/** What a restore leaves out of the revisions that it takes back. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import type { LeftOutPreview } from '../../../src/admin/console/protocol.ts';
import { count, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

export function LeftOut(props: {
  readonly found: LeftOutPreview;
  /** The key or the prefix, as it is shown. */
  readonly name: string;
  /** True if the keys outside it are restored too. */
  readonly isWhole: boolean;
  readonly onUndoWhole: ((revision: number) => void) | undefined;
}): JSX.Element {
  const values = () => {
    const { revisions, keys, count: n } = props.found;
    const names = [...keys.map(safe), ...(n > keys.length ? ['…'] : [])].join(', ');
    return { revisions, names, n: count(n), key: props.name };
  };
  return (
    <>
      <Show when={props.found.count > 0}>
        <p class={['notice button-row', { bad: !props.isWhole }]} data-testid="outside">
          {t(props.isWhole ? 'outside.included' : 'outside.left', values())}
          <Show when={props.onUndoWhole && props.found.onlyRevision}>
            {(revision) => (
              <button type="button" onClick={() => props.onUndoWhole!(revision())}>
                {t('outside.undo-whole', { revision: count(revision()) })}
              </button>
            )}
          </Show>
        </p>
      </Show>
      <Show when={props.found.sameRename}>
        {(revisions) => <p class="notice">{t('outside.same-rename', { revisions: revisions() })}</p>}
      </Show>
      <Show when={!props.found.isComplete && !props.isWhole}>
        <p class="notice">{t('outside.unchecked', { key: props.name })}</p>
      </Show>
      <Show when={props.found.isRestricted}>
        <p class="quiet small">{t('outside.restricted')}</p>
      </Show>
    </>
  );
}
