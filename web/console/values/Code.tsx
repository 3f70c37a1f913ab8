import { createEffect, createResource, type JSX, on, onCleanup, Show } from 'solid-js';
import type { EditorOptions } from './editor.js';

/** Shows or edits a text. Until the editor has loaded, or if it cannot, the text is shown plainly. */
export function Code(props: EditorOptions): JSX.Element {
  let host!: HTMLDivElement;
  const [editor] = createResource(() => import('./editor.js').catch(() => undefined));
  // While the text is edited, the editor owns it.
  const content = () => (props.onChange === undefined ? props.text : '');
  createEffect(
    on([editor, content, () => props.view], ([module]) => {
      if (module !== undefined) onCleanup(module.mountEditor(host, props));
    }),
  );
  return (
    <div ref={host} class="code" data-testid="code">
      <Show when={editor() === undefined}>
        <pre>{props.text}</pre>
      </Show>
    </div>
  );
}
