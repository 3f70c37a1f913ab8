/** CodeMirror, which is loaded on demand. In a shadow root it adopts its styles, so the content policy needs no exception. */
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { EditorState } from '@codemirror/state';
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import type { View } from './formats.js';

const COLOURS = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: 'var(--accent)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--good)' },
  { tag: [tags.punctuation, tags.separator, tags.comment], color: 'var(--ink-quiet)' },
]);

const THEME = EditorView.theme({
  '&': { height: '100%', fontSize: '13px' },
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

export interface EditorOptions {
  readonly text: string;
  readonly view: View;
  readonly label: string;
  /** Without it the text is read-only. */
  readonly onChange?: ((text: string) => void) | undefined;
}

/** Returns the function that removes the editor. */
export function mountEditor(host: HTMLElement, { text, view, label, onChange }: EditorOptions): () => void {
  const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' });
  const extensions = [
    [
      THEME,
      syntaxHighlighting(COLOURS),
      highlightSpecialChars(),
      history(),
      keymap.of([...defaultKeymap, ...historyKeymap]),
    ],
    view === 'hex' ? [] : [lineNumbers(), EditorView.lineWrapping],
    view === 'json' ? json() : view === 'yaml' ? yaml() : [],
    // A carriage return stays a character, so that an edit does not change the line endings.
    EditorState.lineSeparator.of('\n'),
    EditorState.readOnly.of(onChange === undefined),
    EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
    EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange?.(state.doc.toString())),
  ];
  const editor = new EditorView({ doc: text, extensions, parent: root, root });
  if (onChange !== undefined && host.closest('dialog') === null) editor.focus();
  return () => editor.destroy();
}
