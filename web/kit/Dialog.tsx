/**
 * A modal sheet: the browser's own dialog, which keeps the focus inside and closes on Escape. A click on the backdrop
 * does not close it, because a slip of the hand or a selection that ends there would discard what was entered.
 */
import type { JSX } from '@solidjs/web';
import { onSettled } from 'solid-js';
import { kitText } from './texts.ts';

// The first click of a double click may open, change or close a dialog, so the second would hit what the user never saw.
let wasInDialog = false;
addEventListener(
  'click',
  (event) => {
    const isInDialog = event.target instanceof Element && event.target.closest('dialog') !== null;
    if (event.detail <= 1) wasInDialog = isInDialog;
    else if (wasInDialog || isInDialog) {
      event.preventDefault();
      event.stopPropagation();
    }
  },
  { capture: true },
);

export function Dialog(props: {
  readonly title: string;
  readonly testId: string;
  /** While this is true, the user cannot close the dialog. */
  readonly isLocked?: boolean | undefined;
  readonly onClose: () => void;
  readonly children: JSX.Element;
}): JSX.Element {
  let element!: HTMLDialogElement;
  onSettled(() => element.showModal());
  return (
    <dialog
      ref={element}
      class="dialog"
      aria-label={props.title}
      data-testid={props.testId}
      onCancel={(event) => props.isLocked && event.preventDefault()}
      // A browser does not let a page refuse a repeated Escape.
      onClose={() => (props.isLocked ? element.showModal() : props.onClose())}
    >
      <div class="dialog-body">
        <header class="dialog-head">
          <h2>{props.title}</h2>
          <button
            type="button"
            class="plain"
            aria-label={kitText('close')}
            disabled={props.isLocked}
            onClick={() => element.close()}
          >
            ✕
          </button>
        </header>
        {props.children}
      </div>
    </dialog>
  );
}
