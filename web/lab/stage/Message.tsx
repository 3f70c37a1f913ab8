/** A message on its way: what it is for by its shape, requests filled and answers hollow, its term by its colour. */
import type { JSX } from '@solidjs/web';
import { Match, Show, Switch } from 'solid-js';
import type { MessageView } from '../../../src/simulation/lab/index.ts';
import { reducedMotion } from '../../kit/theme.ts';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { termClass } from '../theme/term-style.ts';
import { TEXT_SIZE } from './geometry.ts';
import { fieldOf, isResponse, nameKeyOf, shapeOf } from './message-look.ts';
import type { Label, MessagePlace } from './message-places.ts';

export function Message(props: {
  readonly session: Session;
  readonly message: MessageView;
  readonly place: MessagePlace;
  readonly label: Label | undefined;
  readonly textScale: number;
}): JSX.Element {
  return (
    <g
      transform={`translate(${props.place.x.toFixed(1)} ${props.place.y.toFixed(1)})`}
      opacity={props.place.opacity}
    >
      <Body
        session={props.session}
        message={props.message}
        angle={reducedMotion() ? props.place.angle : null}
      />
      {/* Beside the button, not in it: its name for screen readers says more than this. */}
      <Show when={props.label}>
        {(label) => (
          <text
            class="message-label"
            x={label().x - props.place.x}
            y={label().y - props.place.y + (TEXT_SIZE * props.textScale) / 3}
          >
            {label().text}
          </text>
        )}
      </Show>
    </g>
  );
}

function Body(props: {
  readonly session: Session;
  readonly message: MessageView;
  /** Where it goes, if an arrow has to tell. */
  readonly angle: number | null;
}): JSX.Element {
  const selected = () => {
    const selection = props.session.selection();
    return selection?.kind === 'message' && selection.id === props.message.id;
  };
  const select = () => props.session.select({ kind: 'message', id: props.message.id });
  return (
    // biome-ignore lint/a11y/useSemanticElements: a button element cannot be part of a drawing.
    <g
      class={[
        `message shape-${shapeOf(props.message.kind)} ${termClass(props.message.term)}`,
        {
          answer: isResponse(props.message.kind),
          rejected: fieldOf(props.message, 'reject') === true,
          selected: selected(),
        },
      ]}
      role="button"
      tabindex={props.session.playing() ? -1 : 0}
      aria-label={t('stage.message', {
        kind: t(nameKeyOf(props.message.kind)),
        from: props.message.from,
        to: props.message.to,
      })}
      data-testid="message"
      data-message={props.message.id}
      data-type={props.message.kind}
      data-from={props.message.from}
      data-to={props.message.to}
      data-term={props.message.term}
      data-lost={String(props.message.lost)}
      onClick={select}
      onKeyDown={(event) => {
        if (event.key === 'Enter') select();
      }}
    >
      <circle class="message-touch" r="16" />
      <Show when={props.angle !== null}>
        <path class="message-arrow" d="M13 -5L22 0L13 5" transform={`rotate(${props.angle?.toFixed(0)})`} />
      </Show>
      <Shape message={props.message} />
    </g>
  );
}

function Shape(props: { readonly message: MessageView }): JSX.Element {
  const shape = () => shapeOf(props.message.kind);
  return (
    <Switch>
      <Match when={shape() === 'vote'}>
        <path class="message-body" d="M0 -10L10 0L0 10L-10 0Z" />
      </Match>
      <Match when={shape() === 'append'}>
        <rect class="message-body" x="-8" y="-8" width="16" height="16" rx="2" />
      </Match>
      <Match when={shape() === 'heartbeat'}>
        <circle class="message-body" r="6" />
      </Match>
      <Match when={shape() === 'read'}>
        <path class="message-body" d="M0 -10L10 8L-10 8Z" />
      </Match>
      <Match when={shape() === 'snapshot'}>
        <rect class="message-body" x="-12" y="-12" width="24" height="24" rx="2" />
        <path class="message-detail" d="M-7 -5H7M-7 0H7M-7 5H2" />
      </Match>
      <Match when={shape() === 'request'}>
        <path class="message-body" d="M-9 -7H3L10 0L3 7H-9Z" />
      </Match>
    </Switch>
  );
}
