/** The round of heartbeats that confirms a read: a line from the leader to each voter, with a tick once it has responded. */
import type { JSX } from '@solidjs/web';
import { createMemo, For, Show } from 'solid-js';
import type { Session } from '../session/session.ts';
import { between, type Point } from '../stage/geometry.ts';
import { shownRead } from './shown-read.ts';

export function ReadRound(props: {
  readonly session: Session;
  readonly pointOf: (id: number) => Point;
}): JSX.Element {
  // Once the member has the read index, its wait is what matters.
  const round = createMemo(() => {
    const read = shownRead(props.session);
    return read?.hasIndex === false ? read : undefined;
  });
  return (
    <For each={round()?.voters.filter((id) => id !== round()?.leader)}>
      {(id) => {
        const from = () => props.pointOf(round()?.leader ?? id);
        const to = () => props.pointOf(id);
        const mark = () => between(from(), to(), 0.72);
        const isConfirmed = () => round()?.confirmed.includes(id) === true;
        return (
          <g class="read-round" data-testid="read-round-link" data-confirmed={String(isConfirmed())}>
            <line x1={from().x} y1={from().y} x2={to().x} y2={to().y} />
            <Show when={isConfirmed()}>
              <g transform={`translate(${mark().x} ${mark().y})`}>
                <circle r="15" />
                <path d="M-7 0L-2 6L7 -6" />
              </g>
            </Show>
          </g>
        );
      }}
    </For>
  );
}
