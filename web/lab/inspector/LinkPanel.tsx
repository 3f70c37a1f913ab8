/** A link: what passes through it, and how to cut it, one way or both. */
import type { JSX } from '@solidjs/web';
import { ActionButton } from '../controls/ActionButton.tsx';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { linkCut, linkText } from '../stage/link-look.ts';
import { Fields } from './Fields.tsx';

export function LinkPanel(props: {
  readonly session: Session;
  readonly from: number;
  readonly to: number;
}): JSX.Element {
  const cut = () => linkCut(props.session.view().cuts, props.from, props.to);
  const act = (kind: 'cut-link' | 'heal-link', from: number, to: number, oneWay: boolean) =>
    props.session.act({ kind, from, to, oneWay });
  return (
    <>
      <div class="row wrap">
        <ActionButton
          name="cut"
          text="act.cut"
          disabled={cut() === 'both'}
          onAct={() => act('cut-link', props.from, props.to, false)}
        />
        <ActionButton
          name="cut-forward"
          text="act.cut-one-way"
          values={{ from: props.from, to: props.to }}
          disabled={cut() !== 'none'}
          onAct={() => act('cut-link', props.from, props.to, true)}
        />
        <ActionButton
          name="cut-backward"
          text="act.cut-one-way"
          values={{ from: props.to, to: props.from }}
          disabled={cut() !== 'none'}
          onAct={() => act('cut-link', props.to, props.from, true)}
        />
        <ActionButton
          name="heal-link"
          text="act.heal-link"
          disabled={cut() === 'none'}
          onAct={() => act('heal-link', props.from, props.to, false)}
        />
      </div>
      <Fields fields={[{ name: t('field.state'), value: linkText(cut(), props.from, props.to) }]} />
    </>
  );
}
