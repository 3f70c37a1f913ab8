/** A text field with a button that copies it. If the browser does not allow that, the reader can copy the text by hand. */
import type { JSX } from '@solidjs/web';
import { createSignal } from 'solid-js';
import { t } from '../i18n/index.ts';

const COPIED_MS = 3000;

export function CopyField(props: {
  readonly label: string;
  readonly text: string;
  readonly testId: string;
}): JSX.Element {
  let field!: HTMLInputElement;
  const [isCopied, setCopied] = createSignal(false);
  const copy = async (): Promise<void> => {
    field.select();
    try {
      await navigator.clipboard.writeText(props.text);
      setCopied(true);
      setTimeout(() => setCopied(false), COPIED_MS);
    } catch {
      // Not a secure context, or not allowed: it is selected already.
    }
  };
  return (
    <div class="copy">
      <label>
        {props.label}
        <input
          ref={field}
          type="text"
          readonly
          value={props.text}
          data-testid={props.testId}
          onFocus={(event) => event.currentTarget.select()}
        />
      </label>
      <button type="button" data-testid={`${props.testId}-copy`} onClick={() => void copy()}>
        {t(isCopied() ? 'share.copied' : 'share.copy')}
      </button>
    </div>
  );
}
