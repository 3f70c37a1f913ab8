/** A button that does something to the run; `data-action` is its name for tests. It keeps the focus while it is disabled. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import { type TextKey, type TextValues, t } from '../i18n/index.ts';

export function ActionButton(props: {
  readonly name: string;
  readonly text: TextKey;
  readonly values?: TextValues;
  readonly onAct: () => void;
  /** Path data of a sign in place of the text, which is in the tooltip then. */
  readonly icon?: string;
  readonly primary?: boolean;
  readonly disabled?: boolean;
}): JSX.Element {
  return (
    <button
      type="button"
      class={{ primary: props.primary === true }}
      aria-label={props.icon === undefined ? undefined : t(props.text)}
      title={props.icon === undefined ? undefined : t(props.text)}
      data-action={props.name}
      data-testid={props.name}
      aria-disabled={props.disabled === true ? 'true' : undefined}
      onClick={() => props.disabled === true || props.onAct()}
    >
      <Show when={props.icon} fallback={t(props.text, props.values)}>
        {(path) => <Icon path={path()} />}
      </Show>
    </button>
  );
}

/** `isOpen`: a line, and no filled shape. */
export function Icon(props: { readonly path: string; readonly isOpen?: boolean }): JSX.Element {
  return (
    <svg class={['icon', { open: props.isOpen === true }]} viewBox="0 0 16 16" aria-hidden="true">
      <path d={props.path} />
    </svg>
  );
}
