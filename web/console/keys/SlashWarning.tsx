/** Warns if a new prefix loses or doubles the slash before the rest of a key. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import { slashProblemOf } from '../../../src/admin/key-file/index.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

/** `example` is a key with the prefix `from`. */
export function SlashWarning(props: {
  readonly example: string | undefined;
  readonly from: string;
  readonly to: string;
}): JSX.Element {
  const renamed = () => safe(props.to + props.example!.slice(props.from.length));
  return (
    <Show when={props.example?.startsWith(props.from) && slashProblemOf(props.example, props.from, props.to)}>
      {(problem) => (
        <p class="notice bad">{t(`slash.${problem()}`, { key: safe(props.example!), to: renamed() })}</p>
      )}
    </Show>
  );
}
