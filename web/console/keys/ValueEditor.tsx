/** Edits one value. Every keystroke goes into a draft, so that leaving the editor loses nothing. */
import type { JSX } from '@solidjs/web';
import { createSignal, Show, untrack } from 'solid-js';
import type { Entry } from '../../../src/admin/console/protocol.ts';
import { openSheet } from '../parts/sheet.tsx';
import { Choice } from '../parts/small.tsx';
import { t } from '../texts/index.ts';
import { Code } from '../values/Code.tsx';
import { draftOf, dropDraft, keepDraft } from '../values/drafts.ts';
import { JsonWarning } from '../values/edit-notices.tsx';
import { languageOf } from '../values/formats.ts';
import { isIndentable } from '../values/layout.ts';
import { SaveKey } from './key-dialogs.tsx';

interface EditorProps {
  readonly name: string;
  readonly base: Entry;
  readonly isMasked: boolean;
  readonly sought: string;
  /** Continues the edit from a newer entry. */
  readonly onRebase: (base: Entry) => void;
  readonly onDone: () => void;
}

export function ValueEditor(props: EditorProps): JSX.Element {
  const { name: key, base } = props;
  const original = base.value.text!;
  const resumed = untrack(() => draftOf(key));
  const isSecret = untrack(() => props.isMasked) || resumed?.isSecret === true;
  const [text, setText] = createSignal(resumed?.text ?? original);
  const mayIndent = isIndentable(original);
  const [isIndented, setIndented] = createSignal(mayIndent && isIndentable(untrack(text)));
  const change = (edited: string): void => {
    setText(edited);
    if (edited === original) dropDraft(key);
    else keepDraft({ key, base, text: edited, isSecret });
  };
  const end = (): void => {
    dropDraft(key);
    props.onDone();
  };
  const review = (from: Entry, edited: string): void => {
    const onMerged = (theirs: Entry, merged: string): void => {
      keepDraft({ key, base: theirs, text: merged, isSecret });
      props.onRebase(theirs);
      review(theirs, merged);
    };
    openSheet(() => <SaveKey name={key} base={from} text={edited} onSaved={end} onMerged={onMerged} />);
  };
  return (
    <>
      <div class="pane-tools">
        <Show when={mayIndent}>
          <Choice
            label={t('value.view')}
            options={['indented', 'stored']}
            chosen={isIndented() ? 'indented' : 'stored'}
            text={(option) => t(`edit.${option}`)}
            onChoose={(option) => setIndented(option === 'indented' && isIndentable(text()))}
          />
        </Show>
        <span class="quiet space">
          {t(resumed ? 'draft.resumed' : isIndented() ? 'edit.stays-on-one-line' : 'edit.editing')}
        </span>
        <button type="button" onClick={end}>
          {t(text() === original ? 'page.cancel' : 'draft.discard')}
        </button>
        <button
          type="button"
          class="primary"
          disabled={text() === original}
          onClick={() => review(base, text())}
        >
          {t('edit.review')}
        </button>
      </div>
      <Code
        text={text()}
        view={languageOf(key, original)}
        isIndented={isIndented()}
        label={t('value.label')}
        sought={props.sought}
        onChange={change}
      />
      <div class="pane-foot">
        <JsonWarning before={original} after={text()} />
      </div>
    </>
  );
}
