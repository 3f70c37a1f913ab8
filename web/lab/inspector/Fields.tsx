/** A list of names and values. Rows are kept by their place, because a playing run changes the values at every event. */
import type { JSX } from '@solidjs/web';
import { For } from 'solid-js';

export interface Field {
  readonly name: string;
  readonly value: string | number;
}

export function Fields(props: { readonly fields: readonly Field[] }): JSX.Element {
  return (
    <dl class="fields">
      <For each={props.fields} keyed={false}>
        {(field) => (
          <>
            <dt>{field().name}</dt>
            <dd>{field().value}</dd>
          </>
        )}
      </For>
    </dl>
  );
}
