/** What can be done with a key besides editing it. */

import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import type { Entry } from '../../../src/admin/console/protocol.ts';
import { openSheet } from '../parts/sheet.tsx';
import { WriteButton } from '../parts/small.tsx';
import { ALL_KEYS, mayChangeSome } from '../shell/rights.ts';
import { t } from '../texts/index.ts';
import { kindOf } from '../values/formats.ts';
import { DeleteKey } from './delete-dialogs.tsx';
import { UploadValue } from './key-dialogs.tsx';
import { MoveKeys } from './MoveKeys.tsx';

export function KeyActions(props: {
  readonly name: string;
  readonly entry: Entry;
  readonly isWritable: boolean;
}): JSX.Element {
  const move = (kind: 'copy' | 'rename') => () =>
    openSheet(MoveKeys.bind(undefined, { scope: { key: props.name, isPrefix: false }, kind }));
  // A dialog keeps the entry that the user saw when they opened it.
  const open = (dialog: typeof DeleteKey) => () =>
    openSheet(dialog.bind(undefined, { name: props.name, entry: props.entry }));
  const isReplaceable = () =>
    props.entry.value.text !== undefined &&
    ['text', 'json', 'binary'].includes(kindOf(props.name, props.entry.value.text));
  return (
    <>
      <Show when={props.isWritable && isReplaceable()}>
        <WriteButton onClick={open(UploadValue)}>{t('upload.button')}</WriteButton>
      </Show>
      <Show when={mayChangeSome(ALL_KEYS)}>
        <WriteButton onClick={move('copy')}>{t('move.copy-button')}</WriteButton>
      </Show>
      <Show when={props.isWritable}>
        <WriteButton onClick={move('rename')}>{t('move.rename-button')}</WriteButton>
        <WriteButton onClick={open(DeleteKey)}>{t('value.delete')}</WriteButton>
      </Show>
    </>
  );
}
