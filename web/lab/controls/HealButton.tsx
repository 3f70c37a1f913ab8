/** Heals all links. It stands outside the drawing, where it covers nothing. */
import type { JSX } from '@solidjs/web';
import type { Session } from '../session/session.ts';
import { ActionButton } from './ActionButton.tsx';

export function HealButton(props: { readonly session: Session }): JSX.Element {
  return (
    <ActionButton
      name="heal"
      text="act.heal"
      disabled={props.session.view().cuts.length === 0}
      onAct={() => props.session.act({ kind: 'heal-all' })}
    />
  );
}
