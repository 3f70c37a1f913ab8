import {
  createEffect,
  createMemo,
  createResource,
  createSignal,
  type JSX,
  on,
  onCleanup,
  Show,
} from 'solid-js';
import { asciiLowerCase } from '../../../src/base/stdx/index.js';
import { count } from '../texts/format.js';
import { t } from '../texts/index.js';
import type { Editor, EditorOptions } from './editor.js';

/** Shows or edits a text. Until the editor has loaded, or if it cannot, the text is shown plainly. */
export function Code(
  props: EditorOptions & {
    /** Adds a search field, which begins with this text. */
    readonly sought?: string;
  },
): JSX.Element {
  let host!: HTMLDivElement;
  const [module] = createResource(() => import('./editor.js').catch(() => undefined));
  const [editor, setEditor] = createSignal<Editor>();
  const [edits, setEdits] = createSignal(0);
  // While the text is edited, the editor owns it.
  const content = createMemo(() => (props.onChange === undefined ? props.text : ''));
  const mode = createMemo(() => `${props.view} ${props.isIndented}`);
  createEffect(
    on([module, content, mode], ([loaded]) => {
      if (loaded !== undefined)
        onCleanup(setEditor(loaded.mountEditor(host, props, () => setEdits(edits() + 1))).destroy);
    }),
  );
  return (
    <>
      <Show when={props.sought !== undefined}>
        <Find host={() => host} editor={editor()} edits={edits()} sought={props.sought!} />
      </Show>
      <div ref={host} class="code" data-testid="code">
        <Show when={module() === undefined}>
          <pre>{props.text}</pre>
        </Show>
      </div>
    </>
  );
}

/** The browser's own search sees only the lines in view. */
function Find(props: {
  readonly host: () => HTMLElement;
  readonly editor: Editor | undefined;
  readonly edits: number;
  readonly sought: string;
}): JSX.Element {
  let input!: HTMLInputElement;
  const [sought, setSought] = createSignal('');
  const [chosen, setChosen] = createSignal(0);
  const given = createMemo(() => props.sought);
  createEffect(() => setSought(given()));
  const places = createMemo(
    on([sought, () => props.editor, () => props.edits], ([wanted, editor]) => {
      const found: number[] = [];
      if (wanted === '' || editor === undefined) return found;
      const [text, part] = [asciiLowerCase(editor.text()), asciiLowerCase(wanted)];
      for (let at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length)) found.push(at);
      return found;
    }),
  );
  const show = (index: number): void => {
    setChosen((index + places().length) % places().length || 0);
    props.editor?.mark(places()[chosen()], sought().length);
  };
  createEffect(on([sought, () => props.editor], () => show(0)));
  const onKey = (event: KeyboardEvent): void => {
    if (event.key !== 'f' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    input.select();
  };
  createEffect(() => props.host().addEventListener('keydown', onKey));
  const status = (): string =>
    places().length === 0
      ? t('find.none')
      : t('find.place', { at: count(Math.min(chosen() + 1, places().length)), n: count(places().length) });
  return (
    <div class="find small">
      <input
        ref={input}
        class="mono"
        aria-label={t('find.label')}
        placeholder={t('find.label')}
        spellcheck={false}
        value={sought()}
        onInput={(event) => setSought(event.currentTarget.value)}
        onKeyDown={(event) => event.key === 'Enter' && show(chosen() + (event.shiftKey ? -1 : 1))}
      />
      <Show when={sought() !== ''}>
        <span class="quiet" aria-live="polite">
          {status()}
        </span>
        <button
          type="button"
          class="plain"
          aria-label={t('find.previous')}
          onClick={() => show(chosen() - 1)}
        >
          ↑
        </button>
        <button type="button" class="plain" aria-label={t('find.next')} onClick={() => show(chosen() + 1)}>
          ↓
        </button>
      </Show>
    </div>
  );
}
