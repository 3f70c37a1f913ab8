import type { JSX } from '@solidjs/web';
import { createEffect, createMemo, createSignal, onSettled, Show, untrack } from 'solid-js';
import { asciiLowerCase } from '../../../src/base/stdx/index.ts';
import { count } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import type { Editor, EditorOptions } from './editor.ts';

/** Shows or edits a text. Until the editor has loaded, or if it cannot, the text is shown plainly. */
export function Code(
  props: EditorOptions & {
    /** Adds a search field, which begins with this text. */
    readonly sought?: string;
  },
): JSX.Element {
  let host!: HTMLDivElement;
  const [module, setModule] = createSignal<typeof import('./editor.ts')>();
  import('./editor.ts').then(setModule, () => {});
  const [editor, setEditor] = createSignal<Editor>();
  const [edits, setEdits] = createSignal(0);
  // While the text is edited, the editor owns it.
  const content = createMemo(() => (props.onChange === undefined ? props.text : ''));
  const mode = createMemo(() => `${props.view} ${props.isIndented}`);
  createEffect(
    () => [module(), content(), mode()],
    ([loaded]) => {
      if (loaded === undefined) return;
      const mounted = untrack(() => loaded.mountEditor(host, props, () => setEdits((n) => n + 1)));
      setEditor(mounted);
      return mounted.destroy;
    },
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
  const given = createMemo(() => props.sought);
  const [sought, setSought] = createSignal(() => given());
  const [chosen, setChosen] = createSignal(0);
  const places = createMemo(() => {
    // The editor's text is not reactive, so the count of edits stands for it.
    void props.edits;
    const found: number[] = [];
    if (sought() === '' || props.editor === undefined) return found;
    const [text, part] = [asciiLowerCase(props.editor.text()), asciiLowerCase(sought())];
    for (let at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length)) found.push(at);
    return found;
  });
  const show = (index: number): void => {
    const place = (index + places().length) % places().length || 0;
    setChosen(place);
    props.editor?.mark(places()[place], sought().length);
  };
  createEffect(
    () => [sought(), props.editor],
    () => untrack(() => show(0)),
  );
  const onKey = (event: KeyboardEvent): void => {
    if (event.key !== 'f' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    input.select();
  };
  onSettled(() => props.host().addEventListener('keydown', onKey));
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
        spellcheck="false"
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
