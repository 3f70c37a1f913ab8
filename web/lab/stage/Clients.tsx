/** Clients beside the member they asked: what each wants, and how that ended. */
import { createMemo, Index, type JSX } from 'solid-js';
import type { OperationView } from '../../../src/simulation/lab/index.js';
import { t } from '../i18n/index.js';
import { operationText } from '../inspector/operation-text.js';
import { lettersOf } from '../log/columns.js';
import type { Session } from '../session/session.js';
import { heightBelow } from './below-member.js';
import { clientPoint, type Point, type Size } from './geometry.js';
import type { Standing } from './standing.js';

/** An answer stays on the stage so long, simulated, unless another request follows it. */
const SHOWN_MS = 600;
/** At one member; the newest ones. */
const SHOWN_AT_ONE = 3;
const SEARCHED = 50;
const HEIGHT = 40;
const WIDTH_MIN = 72;
const LETTER_WIDTH = 8.8;
const LETTERS = 15;
const NOWHERE: Point = { x: -200, y: -200 };

interface Bubble {
  readonly operation: OperationView;
  readonly width: number;
  readonly at: Point;
}

export function Clients(props: {
  readonly session: Session;
  readonly groups: readonly (readonly number[])[];
  readonly standing: Standing;
  readonly hasLogs: boolean;
}): JSX.Element {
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
  const bubbles = createMemo((): readonly Bubble[] => {
    const { points, rooms } = props.standing;
    const taken: (Point & Size)[] = [];
    return shown().map((operation) => {
      const member = points.get(operation.via);
      const room = rooms[props.groups.findIndex((group) => group.includes(operation.via))];
      const size = { width: widthOf(operation), height: HEIGHT };
      if (member === undefined || room === undefined) return { operation, width: size.width, at: NOWHERE };
      const at = clientPoint(member, size, room, {
        others: [...points.values()].filter((point) => point !== member),
        taken,
        heightBelow: heightBelow(props.session.view().members[operation.via - 1]!, props.hasLogs),
      });
      taken.push({ ...at, ...size });
      return { operation, width: size.width, at };
    });
  });
  return (
    <g class="clients">
      <Index each={bubbles()}>{(bubble) => <Client session={props.session} {...bubble()} />}</Index>
    </g>
  );
}

function widthOf(operation: OperationView): number {
  const letters = Math.max(lettersOf(askedText(operation)), lettersOf(stateText(operation)));
  return Math.max(WIDTH_MIN, letters * LETTER_WIDTH + 18);
}

function Client(props: Bubble & { readonly session: Session }): JSX.Element {
  const asked = () => askedText(props.operation);
  const state = () => stateText(props.operation);
  const status = () => (props.operation.stale ? 'stale' : props.operation.status);
  const select = () => props.session.select({ kind: 'operation', id: props.operation.id });
  const place = () => `translate(${props.at.x.toFixed(1)} ${props.at.y.toFixed(1)})`;
  return (
    <>
      {/* biome-ignore lint/a11y/useSemanticElements: a button element cannot be part of a drawing. */}
      <g
        class={`client status-${status()}`}
        transform={place()}
        role="button"
        tabindex="0"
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
          y={-HEIGHT / 2}
          width={props.width}
          height={HEIGHT}
          rx="8"
        />
      </g>
      {/* biome-ignore lint/a11y/noAriaHiddenOnFocusable: a text takes no focus. */}
      <g class={`client-texts status-${status()}`} aria-hidden="true" transform={place()}>
        <text class="client-text" y="-4">
          {asked()}
        </text>
        <text class="client-state" y="13" data-testid="client-state">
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
function stateText({ status, kind, result, stale, repeats }: OperationView): string {
  if (status === 'open') return t(repeats > 0 ? 'client.repeated' : 'client.waits');
  if (status !== 'answered') return t('client.failed');
  if (kind !== 'read' && kind !== 'serializable-read') return t('client.ok');
  return t(stale ? 'client.stale' : 'client.got', { value: shorten(result) });
}

const shorten = (text: string): string => (text.length <= LETTERS ? text : `${text.slice(0, LETTERS - 1)}…`);
