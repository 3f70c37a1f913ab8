/** A message on its way: what it is for by its shape, requests filled and answers hollow, its term by its colour. */
import { createMemo, type JSX, Match, Show, Switch } from 'solid-js';
import type { MessageView } from '../../../src/simulation/lab/index.js';
import { classes } from '../../kit/classes.js';
import { reducedMotion } from '../../kit/theme.js';
import { t } from '../i18n/index.js';
import { lettersOf } from '../log/columns.js';
import type { Session } from '../session/session.js';
import { termClass } from '../theme/term-style.js';
import { between, lane, type Point, TIMER_RADIUS } from './geometry.js';
import { fieldOf, flightOf, isAside, isResponse, labelOf, nameKeyOf, shapeOf } from './message-look.js';

/** Messages keep to the right of their direction, so that requests and answers pass each other. */
const ASIDE = 5;
const READABLE_SPEED = 0.2;
/** A message appears when it has left its member. */
const LEFT_AT = 0.04;
/** Of what is beside the point. */
const ASIDE_OPACITY = 0.15;
/** A message's own, and that of a letter under it. */
const HALF_WIDTH = 12;
const LETTER_WIDTH = 7;
const LABEL_YS: readonly number[] = [24, -15];

export function Message(props: {
  readonly session: Session;
  readonly message: MessageView;
  readonly from: Point;
  readonly to: Point;
  /** Where the network is cut between them, as a place on the drawing's width. */
  readonly border: number | undefined;
  /** Drawings under members hide texts, too. */
  readonly heightBelow: number;
}): JSX.Element {
  const ends = createMemo(() => lane(props.from, props.to, ASIDE));
  // Without motion a message waits in the middle of its way, and the arrow says where it goes.
  const flight = createMemo(() =>
    reducedMotion()
      ? { part: 0.5, opacity: 1 }
      : flightOf(props.message, props.session.now(), partBefore(ends(), props.border)),
  );
  const point = () => between(ends()[0], ends()[1], flight().part);
  const place = () => `translate(${point().x.toFixed(1)} ${point().y.toFixed(1)})`;
  const angle = () => (Math.atan2(props.to.y - props.from.y, props.to.x - props.from.x) * 180) / Math.PI;
  // Moving texts cannot be read.
  const label = () =>
    props.session.playing() && props.session.speed() > READABLE_SPEED
      ? ''
      : labelOf(props.message, props.session.view().members);
  /** Under the message, or above it where a member would hide it; undefined: there is no room for it. */
  const labelY = () =>
    LABEL_YS.find((y) =>
      [props.from, props.to].every((member) => !isCovered(label(), y, point(), member, props.heightBelow)),
    );
  const opacity = () => (isAside(props.message, props.session.view()) ? ASIDE_OPACITY : 1) * flight().opacity;
  return (
    <g transform={place()} opacity={flight().part < LEFT_AT ? 0 : opacity()}>
      <Body session={props.session} message={props.message} angle={reducedMotion() ? angle() : null} />
      {/* Beside the button, not in it: its name for screen readers says more than this. */}
      <Show when={label() !== '' && labelY()}>
        <text class="message-label" y={labelY()}>
          {label()}
        </text>
      </Show>
    </g>
  );
}

/** The part of the way up to the cut, with room for the message itself. */
function partBefore([from, to]: readonly [Point, Point], border: number | undefined): number | undefined {
  if (border === undefined) return undefined;
  const stop = border - Math.sign(to.x - from.x) * HALF_WIDTH;
  return Math.min(1, Math.max(0, (stop - from.x) / (to.x - from.x)));
}

/** True if a member hides a part of a message's text. */
function isCovered(text: string, y: number, message: Point, member: Point, heightBelow: number): boolean {
  const aside = Math.max(0, Math.abs(message.x - member.x) - (lettersOf(text) * LETTER_WIDTH) / 2);
  const under = message.y + y - LETTER_WIDTH / 2 - member.y;
  return Math.hypot(aside, under < 0 ? under : Math.max(0, under - heightBelow)) < TIMER_RADIUS + 2;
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
      class={classes(`message shape-${shapeOf(props.message.kind)} ${termClass(props.message.term)}`, {
        answer: isResponse(props.message.kind),
        rejected: fieldOf(props.message, 'reject') === true,
        selected: selected(),
      })}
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
      data-lost={props.message.lost}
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
