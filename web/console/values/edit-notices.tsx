/** What the editor and its review say about an edit. */
import type { JSX } from '@solidjs/web';
import { createMemo, Show } from 'solid-js';
import { t } from '../texts/index.ts';
import { kindOf } from './formats.ts';
import { merge } from './layout.ts';

const isJson = (text: string): boolean => kindOf('', text.replace(/^\ufeff/, '')) === 'json';

export function JsonWarning(props: {
  readonly before: string | undefined;
  readonly after: string;
}): JSX.Element {
  const wasJson = createMemo(() => isJson(props.before ?? ''));
  return (
    <Show when={wasJson() && !isJson(props.after)}>
      <p class="notice bad" role="alert">
        <strong>{t('edit.not-json')}</strong>
      </p>
    </Show>
  );
}

/** Offers to keep both of two changes, if they are on different lines. */
export function MergeOffer(props: {
  readonly base: string | undefined;
  readonly mine: string;
  readonly theirs: string | undefined;
  readonly onMerge: (text: string) => void;
}): JSX.Element {
  const merged = createMemo(() =>
    props.base === undefined || props.theirs === undefined
      ? undefined
      : merge(props.base, props.mine, props.theirs),
  );
  return (
    <Show when={merged() !== undefined}>
      <p class="notice buttons">
        <span>{t('merge.help')}</span>
        <button type="button" class="primary" onClick={() => props.onMerge(merged()!)}>
          {t('merge.button')}
        </button>
      </p>
    </Show>
  );
}
