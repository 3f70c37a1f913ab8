/** A scenario at its decisive moment, drawn with the signs of the stage: members and links on the left, logs on the right. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import { MemberBody } from '../../kit/MemberBody.tsx';
import { CROWN, MEMBER_RADIUS } from '../../kit/member-shape.ts';
import { between, type Point } from '../stage/geometry.ts';
import { termClass } from '../theme/term-style.ts';
import type { Sketch } from './sketch.ts';

const WIDTH = 720;
const HEIGHT = 360;
const RING = { x: 205, y: 192, radiusX: 140, radiusY: 122 };
const LOGS_LEFT = 452;
const CELL = 42;

interface Member extends Point {
  readonly id: string;
  readonly role: string;
  readonly term: number;
  readonly entries: readonly string[];
}

function membersOf({ members }: Sketch): Member[] {
  return members.map((line, place) => {
    const [id, role, term, ...entries] = line.split(' ') as [string, string, string, ...string[]];
    const angle = (2 * Math.PI * place) / members.length;
    const [x, y] = [RING.x + RING.radiusX * Math.sin(angle), RING.y - RING.radiusY * Math.cos(angle)];
    return { id, role, term: Number(term), entries, x, y };
  });
}

/** The scenario's title and text follow the picture, so screen readers skip it. */
export function Picture(props: { readonly sketch: Sketch }): JSX.Element {
  const { sketch } = props;
  const members = membersOf(sketch);
  const pairs = members.flatMap((a, i) => members.slice(i + 1).map((b) => [a, b] as const));
  const longest = Math.max(...members.map(({ entries }) => entries.length));
  const cellWidth = Math.min(CELL, (WIDTH - LOGS_LEFT - 8) / longest);
  const top = (HEIGHT - members.length * CELL) / 2;
  return (
    <svg
      class="gallery-picture"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      aria-hidden="true"
      data-testid="gallery-picture"
    >
      <For each={pairs}>{([a, b]) => <Link sketch={sketch} a={a} b={b} />}</For>
      <For each={members}>
        {(member, row) => (
          <>
            <Body member={member} client={sketch.client} />
            <Log member={member} y={top + row() * CELL} cellWidth={cellWidth} />
          </>
        )}
      </For>
    </svg>
  );
}

/** An arrow marks a message, and the open direction of a link that is cut one way. */
function Link(props: { readonly sketch: Sketch; readonly a: Member; readonly b: Member }): JSX.Element {
  const { sketch, a, b } = props;
  const isCut = (from: Member, to: Member): boolean => sketch.cuts.includes(from.id + to.id);
  const arrows = (
    [
      [a, b],
      [b, a],
    ] as const
  ).filter(
    ([from, to]) => sketch.messages.includes(from.id + to.id) || (isCut(to, from) && !isCut(from, to)),
  );
  return (
    <>
      <line
        class={['sketch-link', { cut: isCut(a, b) || isCut(b, a) }]}
        x1={a.x}
        y1={a.y}
        x2={b.x}
        y2={b.y}
      />
      <For each={arrows}>
        {([from, to]) => {
          const { x, y } = between(from, to, 0.45);
          const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
          return (
            <path
              class="sketch-arrow"
              d="M-11 -11L13 0L-11 11Z"
              transform={`translate(${x} ${y}) rotate(${degrees})`}
            />
          );
        }}
      </For>
    </>
  );
}

function Body(props: { readonly member: Member; readonly client: string }): JSX.Element {
  const { id, role, term, x, y } = props.member;
  const [asked, state] = props.client.split(' ');
  return (
    <g
      class={`${role === 'down' ? 'state' : 'role'}-${role} ${termClass(term)}`}
      transform={`translate(${x} ${y})`}
    >
      <circle r={MEMBER_RADIUS} fill="var(--ground)" />
      <MemberBody isLearner={role === 'learner'} leads={role === 'leader'} isDown={role === 'down'} />
      <Show when={role === 'leader'}>
        <path class="crown" d={CROWN} transform={`translate(0 ${-MEMBER_RADIUS - 4}) scale(1.9)`} />
      </Show>
      <text y="11">{id}</text>
      <Show when={asked === id}>
        <rect class={`sketch-client ${state}`} x="26" y="-52" width="50" height="36" rx="10" />
        <text x="51" y={state === 'stale' ? -23 : -30}>
          {state === 'stale' ? '!' : '…'}
        </text>
      </Show>
    </g>
  );
}

function Log(props: {
  readonly member: Member;
  readonly y: number;
  readonly cellWidth: number;
}): JSX.Element {
  return (
    <g transform={`translate(${LOGS_LEFT} ${props.y})`}>
      <text x="-20" y="29">
        {props.member.id}
      </text>
      <For each={props.member.entries}>
        {(entry, column) => (
          <Show when={entry !== '-'}>
            <rect
              class={`sketch-entry ${termClass(Number.parseInt(entry, 10))}${entry.endsWith('?') ? ' uncommitted' : ''}`}
              x={column() * props.cellWidth}
              y="3"
              width={props.cellWidth - 8}
              height={CELL - 10}
              rx="5"
            />
          </Show>
        )}
      </For>
    </g>
  );
}
