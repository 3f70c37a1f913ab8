/** The preview of a change to many keys. Each key opens to show its difference. */

import type { JSX } from '@solidjs/web';
import { createSignal, For, Show, untrack } from 'solid-js';
import type { ChangeRow } from '../../../src/admin/console/protocol.ts';
import { More } from '../parts/more.tsx';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Difference } from '../values/Difference.tsx';

export const CHANGES_SHOWN = 50;
const OPEN_CHANGES_MAX = 3;

export function ChangeList(props: {
  readonly changes: readonly ChangeRow[];
  readonly total: number;
  readonly onMore: () => void;
}): JSX.Element {
  return (
    <>
      <div class="change-list">
        <For each={props.changes}>
          {(change) => {
            const [isOpen, setOpen] = createSignal(untrack(() => props.total) <= OPEN_CHANGES_MAX);
            return (
              <details open={isOpen()} onToggle={(event) => setOpen(event.currentTarget.open)}>
                <summary>
                  <span class={`tag ${change.kind}`}>{t(`plan.${change.kind}`)}</span>{' '}
                  <span class="mono">{safe(change.key)}</span>
                </summary>
                <Show when={isOpen()}>
                  <Difference name={change.key} before={change.before} after={change.after} linesMax={20} />
                </Show>
              </details>
            );
          }}
        </For>
      </div>
      <More shown={props.changes.length} total={props.total} onMore={props.onMore} />
    </>
  );
}
