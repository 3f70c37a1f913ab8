/** The shape of a member: a ring for a follower, a double ring for the leader, a square for a learner, and a cross if it is down. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import { MEMBER_RADIUS } from './member-shape.ts';

const SIDE = 2 * MEMBER_RADIUS - 8;

/** Its colour is the CSS variable `--term`. */
export function MemberBody(props: {
  readonly isLearner: boolean;
  readonly leads: boolean;
  readonly isDown: boolean;
}): JSX.Element {
  return (
    <Show
      when={!props.isLearner}
      fallback={
        <>
          <rect class="member-body" x={-SIDE / 2} y={-SIDE / 2} width={SIDE} height={SIDE} rx="4" />
          <rect class="member-texture" x={-SIDE / 2} y={-SIDE / 2} width={SIDE} height={SIDE} rx="4" />
        </>
      }
    >
      <circle class="member-body" r={MEMBER_RADIUS} />
      <circle class="member-texture" r={MEMBER_RADIUS} />
      <Show when={props.leads}>
        <circle class="member-inner" r={MEMBER_RADIUS - 4.5} />
      </Show>
      <Show when={props.isDown}>
        <path class="member-cross" d="M-24 -24L24 24M24 -24L-24 24" />
      </Show>
    </Show>
  );
}
