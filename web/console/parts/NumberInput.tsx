/** A field for a number that never rewrites what is typed. While 305 becomes 205, it has to hold "05". */
import type { JSX } from '@solidjs/web';
import { createEffect } from 'solid-js';

/** An empty field has the value NaN. */
export function NumberInput(props: {
  readonly label: string;
  readonly value: number;
  readonly onInput: (value: number) => void;
}): JSX.Element {
  let input!: HTMLInputElement;
  createEffect(
    () => props.value,
    (value) => {
      if (!Object.is(input.valueAsNumber, value)) input.valueAsNumber = value;
    },
  );
  return (
    <label class="field">
      {props.label}
      <input ref={input} type="number" onInput={() => props.onInput(input.valueAsNumber)} />
    </label>
  );
}
