/** Draws each client next to the member that it has asked, with its request and the outcome. */
import type { JSX } from '@solidjs/web';
import { type Accessor, createMemo, For, Show } from 'solid-js';
import type { OperationView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { operationText, resultText } from '../inspector/operation-text.ts';
import { lettersOf } from '../log/columns.ts';
import type { Session } from '../session/session.ts';
import { clientPoint, distanceTo, nearestIn, type Surroundings } from './free-places.ts';
import { type Area, between, type Point, TIMER_RADIUS } from './geometry.ts';
import type { Standing } from './standing.ts';

/** An answer stays on the stage so long, simulated, unless another request follows it. */
const SHOWN_MS = 600;
/** At one member; the newest ones. */
const SHOWN_AT_ONE = 3;
const SEARCHED = 50;
const LINE_HEIGHT = 17;
const WIDTH_MIN = 72;
const LETTER_WIDTH = 8.8;
const LETTERS = 15;
/** Between a bubble and the next. */
const MARGIN = 4;

export interface Bubble extends Area {
  readonly operation: OperationView;
  /** Its member, if the bubble alone would not show which one that is. */
  readonly pointsAt: Point | undefined;
}

export function createBubbles(props: {
  readonly session: Session;
  readonly groups: Accessor<readonly (readonly number[])[]>;
  readonly standing: Accessor<Standing>;
  readonly around: Accessor<Surroundings>;
  readonly textScale: Accessor<number>;
}): Accessor<readonly Bubble[]> {
  /** Requests that are open or were answered just now. */
  const shown = createMemo((): readonly OperationView[] => {
    const found: OperationView[] = [];
    const { operations, timeMs } = props.session.view();
    const calledMs = operations.at(-1)?.calledMs ?? 0;
    const told = props.session.chapter();
    for (let i = operations.length - 1; i >= 0 && i >= operations.length - SEARCHED; i--) {
      const operation = operations[i]!;
      const { respondedMs = Number.POSITIVE_INFINITY } = operation;
      const isTold = (told?.operations[operation.id - 1]?.status ?? 'open') !== 'open';
      const isFresh = !isTold && respondedMs >= calledMs && timeMs - respondedMs < SHOWN_MS;
      const isRoom = found.filter(({ via }) => via === operation.via).length < SHOWN_AT_ONE;
      if (isFresh && isRoom) found.unshift(operation);
    }
    return found;
  });
  return createMemo((): readonly Bubble[] => {
    const { points, rooms } = props.standing();
    const { members } = props.around();
    const taken = [...props.around().taken];
    const scale = props.textScale();
    return shown().flatMap((operation) => {
      const member = points.get(operation.via);
      const room = rooms[props.groups().findIndex((group) => group.includes(operation.via))];
      if (member === undefined || room === undefined) return [];
      const size = { width: widthOf(operation, scale), height: 2 * LINE_HEIGHT * scale + 6 };
      const area = { ...clientPoint(member, size, room, { members, taken }), ...size };
      taken.push({ ...area, width: size.width + 2 * MARGIN, height: size.height + 2 * MARGIN });
      const doubtful = 1.5 * distanceTo(member, area);
      const isClear = members.every((other) => other === member || distanceTo(other, area) > doubtful);
      return { ...area, operation, pointsAt: isClear ? undefined : member };
    });
  });
}

export function Clients(props: {
  readonly session: Session;
  readonly bubbles: readonly Bubble[];
  readonly textScale: number;
}): JSX.Element {
  return (
    <g class="clients">
      <For each={props.bubbles} keyed={false}>
        {(bubble) => <Client session={props.session} textScale={props.textScale} {...bubble()} />}
      </For>
    </g>
  );
}

/** The lines from bubbles to their members. They are drawn under all texts. */
export function ClientLines(props: { readonly bubbles: readonly Bubble[] }): JSX.Element {
  const pathOf = (bubble: Area, member: Point): string => {
    const from = nearestIn(bubble, member);
    const to = between(member, from, TIMER_RADIUS / Math.max(TIMER_RADIUS, distanceTo(member, bubble)));
    return `M${from.x} ${from.y}L${to.x} ${to.y}`;
  };
  return (
    <For each={props.bubbles} keyed={false}>
      {(bubble) => (
        <Show when={bubble().pointsAt}>
          {(member) => <path class="client-line" d={pathOf(bubble(), member())} />}
        </Show>
      )}
    </For>
  );
}

function widthOf(operation: OperationView, textScale: number): number {
  const letters = Math.max(lettersOf(askedText(operation)), lettersOf(stateText(operation)));
  return Math.max(WIDTH_MIN, letters * LETTER_WIDTH * textScale + 18);
}

function Client(props: Bubble & { readonly session: Session; readonly textScale: number }): JSX.Element {
  const asked = () => askedText(props.operation);
  const state = () => stateText(props.operation);
  const status = () => (props.operation.stale ? 'stale' : props.operation.status);
  const select = () => props.session.select({ kind: 'operation', id: props.operation.id });
  const place = () => `translate(${props.x.toFixed(1)} ${props.y.toFixed(1)})`;
  return (
    <>
      {/* biome-ignore lint/a11y/useSemanticElements: a button element cannot be part of a drawing. */}
      <g
        class={`client status-${status()}`}
        transform={place()}
        role="button"
        tabindex={props.session.playing() ? -1 : 0}
        aria-label={`${operationText(props.operation)}: ${state()}`}
        data-testid="client"
        data-operation={props.operation.id}
        data-status={props.operation.status}
        onClick={select}
        onKeyDown={(event) => {
          if (event.key === 'Enter') select();
        }}
      >
        <rect
          class="client-body"
          x={-props.width / 2}
          y={-props.height / 2}
          width={props.width}
          height={props.height}
          rx="8"
        />
      </g>
      {/* biome-ignore lint/a11y/noAriaHiddenOnFocusable: a text takes no focus. */}
      <g class={`client-texts status-${status()}`} aria-hidden="true" transform={place()}>
        <text class="client-text" y={-4 * props.textScale}>
          {asked()}
        </text>
        <text class="client-state" y={13 * props.textScale} data-testid="client-state">
          {state()}
        </text>
      </g>
    </>
  );
}

/** The client's request: `hello=world`, `read hello`. */
function askedText({ kind, key, value }: OperationView): string {
  switch (kind) {
    case 'put':
    case 'compare-and-put':
      return shorten(`${key}=${value}`);
    case 'compact':
      return t('client.compact');
    default:
      return shorten(t(kind === 'delete' ? 'client.delete' : 'client.read', { key }));
  }
}

/** How far it has come: never cut short. */
function stateText(operation: OperationView): string {
  const { status, kind, isAbsent, stale, repeats } = operation;
  if (operation.isHeld) return t('client.held');
  if (status === 'open') return t(repeats > 0 ? 'client.repeated' : 'client.waits');
  if (status === 'lost') return t('client.failed');
  const isRead = status === 'answered' && (kind === 'read' || kind === 'serializable-read');
  const result = resultText(operation);
  const text = isRead && !isAbsent ? t('client.got', { value: shorten(result) }) : result;
  return stale ? t('client.stale', { text }) : text;
}

const shorten = (text: string): string => (text.length <= LETTERS ? text : `${text.slice(0, LETTERS - 1)}…`);
