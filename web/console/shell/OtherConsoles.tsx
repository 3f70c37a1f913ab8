import type { JSX } from '@solidjs/web';
import { For } from 'solid-js';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { cluster } from './live.ts';

/** Links to the consoles of the other members, as they were last known. */
export function OtherConsoles(): JSX.Element {
  const others = () =>
    cluster().members.filter(
      ({ name, consoleUrl }) => /^https?:/.test(consoleUrl ?? '') && name !== cluster().servedBy,
    );
  return (
    <For each={others()}>
      {(member) => <a href={`${member.consoleUrl}/`}>{t('gone.other', { name: safe(member.name) })}</a>}
    </For>
  );
}
