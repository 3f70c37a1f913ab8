/** CodeMirror, which is loaded on demand. In a shadow root it adopts its styles, so the content policy needs no exception. */
import { defaultKeymap, history, historyKeymap, insertNewlineKeepIndent } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { Compartment, EditorState } from '@codemirror/state';
import { Decoration, EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import type { View } from './formats.ts';
import { layoutOf } from './layout.ts';

const COLOURS = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: 'var(--accent)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--good)' },
  { tag: [tags.string, tags.content, tags.attributeValue], color: 'var(--string)' },
  { tag: [tags.punctuation, tags.separator, tags.comment], color: 'var(--ink-quiet)' },
]);

const THEME = EditorView.theme({
  '&': { height: '100%', fontSize: '13px' },
  '.found': { background: 'var(--flash)', outline: '1px solid var(--accent)' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '20px' },
  '.cm-content': { padding: '10px 0', caretColor: 'var(--ink) !important' },
  '.cm-gutters': {
    background: 'none !important',
    border: 'none !important',
    color: 'var(--ink-quiet) !important',
    padding: '0 6px',
  },
});

/** Chromium replaces a selection with inline styles, which the content policy forbids, so the editor does it instead. */
const TYPING_OVER_SELECTION = EditorView.domEventHandlers({
  beforeinput: ({ inputType, data }, editor) =>
    inputType === 'insertText' && data !== null && replaceSelection(editor, data),
  // The input method goes on at the cursor.
  compositionstart: (_, editor) => void replaceSelection(editor, ''),
});

function replaceSelection(editor: EditorView, text: string): boolean {
  if (editor.state.readOnly || editor.state.selection.main.empty) return false;
  editor.dispatch(editor.state.replaceSelection(text), { userEvent: 'input.type', scrollIntoView: true });
  return true;
}

export interface EditorOptions {
  readonly text: string;
  readonly view: View;
  readonly label: string;
  /** Edits JSON that is stored on one line as indented lines. */
  readonly isIndented?: boolean;
  /** Without it the text is read-only. */
  readonly onChange?: ((text: string) => void) | undefined;
}

export interface Editor {
  /** The text as it is shown. */
  text(): string;
  /** Marks a part of that text and scrolls to it, or removes the mark. */
  mark(from: number | undefined, length: number): void;
  destroy(): void;
}

export function mountEditor(host: HTMLElement, options: EditorOptions, onEdit: () => void): Editor {
  const { text, view, label, onChange } = options;
  const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' });
  const layout = onChange && layoutOf(text, options.isIndented === true);
  const found = new Compartment();
  const extensions = [
    [
      THEME,
      TYPING_OVER_SELECTION,
      syntaxHighlighting(COLOURS),
      highlightSpecialChars(),
      history(),
      found.of([]),
    ],
    // The default for Enter also removes the white space around the cursor.
    keymap.of([
      { key: 'Enter', run: (editor) => editor.state.readOnly || insertNewlineKeepIndent(editor) },
      ...defaultKeymap,
      ...historyKeymap,
    ]),
    view === 'hex' ? [] : [lineNumbers(), EditorView.lineWrapping],
    view === 'json' ? json() : view === 'yaml' ? yaml() : [],
    // The layout has taken out the line endings, so a carriage return that remains is a character.
    EditorState.lineSeparator.of('\n'),
    // Pasted lines get the endings of the value, if it has any.
    EditorView.clipboardInputFilter.of((pasted) =>
      (layout?.lines.length ?? 0) > 1 ? pasted.replaceAll('\r\n', '\n') : pasted,
    ),
    EditorState.readOnly.of(onChange === undefined),
    EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
    EditorView.updateListener.of(({ docChanged, state }) => {
      if (!docChanged) return;
      onChange?.(layout!.write(state.doc.toJSON()));
      onEdit();
    }),
  ];
  const editor = new EditorView({ doc: layout?.lines.join('\n') ?? text, extensions, parent: root, root });
  if (onChange !== undefined && host.closest('dialog') === null) editor.focus();
  return {
    text: () => editor.state.doc.toString(),
    mark(from, length) {
      if (from === undefined) return editor.dispatch({ effects: found.reconfigure([]) });
      const marked = editor.state.doc;
      const marks = Decoration.set(Decoration.mark({ class: 'found' }).range(from, from + length));
      editor.dispatch({
        selection: { anchor: from },
        effects: [
          found.reconfigure(
            EditorView.decorations.compute(['doc'], ({ doc }) => (doc === marked ? marks : Decoration.none)),
          ),
          EditorView.scrollIntoView(from, { y: 'center' }),
        ],
      });
    },
    destroy: () => editor.destroy(),
  };
}
