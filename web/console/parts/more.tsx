/** The end of every list that can be partial: it says so, and leads to the rest. */
import type { JSX } from '@solidjs/web';
import { createSignal, Show } from 'solid-js';
import { count } from '../texts/format.ts';
import { t } from '../texts/index.ts';

/** The number of rows that the user wants. It doubles, so that reading a list anew each time costs little in all. */
export function createLimit(first: number): [limit: () => number, raise: () => void] {
  const [limit, setLimit] = createSignal(first);
  return [limit, () => setLimit((rows) => 2 * rows)];
}

export function More(props: {
  readonly shown: number;
  readonly total: number;
  readonly onMore?: () => void;
  /** Replaces the button where the server gives no more. */
  readonly beyond?: string | undefined;
  /** Replaces the sentence with the two numbers. */
  readonly text?: string;
}): JSX.Element {
  return (
    <Show when={props.total > props.shown}>
      <p class="more quiet small" data-testid="more">
        {props.text ?? t('more.shown', { shown: count(props.shown), total: count(props.total) })}{' '}
        <Show when={props.beyond === undefined} fallback={props.beyond}>
          <button type="button" class="small" onClick={() => props.onMore?.()}>
            {t('more.button')}
          </button>
        </Show>
      </p>
    </Show>
  );
}
