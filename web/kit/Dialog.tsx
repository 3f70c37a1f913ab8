/** A modal sheet: the browser's own dialog, which keeps the focus inside and closes on Escape. */
import type { JSX } from '@solidjs/web';
import { onSettled } from 'solid-js';
import { kitText } from './texts.js';

export function Dialog(props: {
  readonly title: string;
  readonly testId: string;
  readonly onClose: () => void;
  readonly children: JSX.Element;
}): JSX.Element {
  let element!: HTMLDialogElement;
  onSettled(() => element.showModal());
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the browser closes it on Escape.
    <dialog
      ref={element}
      class="dialog"
      aria-label={props.title}
      data-testid={props.testId}
      onClose={() => props.onClose()}
      onClick={(event) => {
        // A click on the backdrop reaches the dialog element itself.
        if (event.target === element) element.close();
      }}
    >
      <div class="dialog-body">
        <header class="dialog-head">
          <h2>{props.title}</h2>
          <button type="button" class="plain" aria-label={kitText('close')} onClick={() => element.close()}>
            ✕
          </button>
        </header>
        {props.children}
      </div>
    </dialog>
  );
}
