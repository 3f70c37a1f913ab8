/** A message: every field, why it was sent, and where that is written. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import type { MessageView } from '../../../src/simulation/lab/index.ts';
import { ActionButton } from '../controls/ActionButton.tsx';
import { known, t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { explanationKeyOf, nameKeyOf, sectionOf } from '../stage/message-look.ts';
import { type Field, Fields } from './Fields.tsx';

/** Long enough for a time-out of another member to come first. */
const DELAY_MS = 300;

export function MessagePanel(props: {
  readonly session: Session;
  readonly message: MessageView;
}): JSX.Element {
  const isOnItsWay = () => !props.message.lost && props.session.view().messages.includes(props.message);
  return (
    <>
      <p class="inspect-name">{t(nameKeyOf(props.message.kind))}</p>
      <p>{t(explanationKeyOf(props.message.kind))}</p>
      <Show when={sectionOf(props.message.kind)}>
        {(section) => <p class="small quiet">{t('explain.source', { section: section() })}</p>}
      </Show>
      <div class="row wrap">
        <ActionButton
          name="drop"
          text="act.drop"
          disabled={!isOnItsWay()}
          onAct={() => props.session.act({ kind: 'drop-message', message: props.message.id })}
        />
        <ActionButton
          name="delay"
          text="act.delay"
          values={{ ms: DELAY_MS }}
          disabled={!isOnItsWay()}
          onAct={() => props.session.act({ kind: 'delay-message', message: props.message.id, ms: DELAY_MS })}
        />
      </div>
      <Fields fields={fieldsOf(props.message)} />
    </>
  );
}

function fieldsOf(message: MessageView): Field[] {
  return [
    { name: t('field.from'), value: message.from },
    { name: t('field.to'), value: message.to },
    { name: t('field.term'), value: message.term || t('field.no-term') },
    ...message.fields.map(({ name, value }) => ({
      name: known(`wire.${name}`) ?? name,
      value:
        typeof value === 'boolean' ? t(value ? 'field.yes' : 'field.no') : (known(`word.${value}`) ?? value),
    })),
    { name: t('field.sent'), value: t('field.ms', { ms: Math.round(message.sentMs) }) },
    {
      name: t('field.arrives'),
      value: message.lost ? t('field.lost') : t('field.ms', { ms: Math.round(message.arrivesMs) }),
    },
  ];
}
