/** The newest write in a member's log as a box below it: dashed, solid or filled like those of the log grid. */
import type { JSX } from '@solidjs/web';
import { createMemo, Show } from 'solid-js';
import type { MemberView } from '../../../src/simulation/lab/index.ts';
import { boxOf } from '../log/box.ts';
import { entryText, isWrite } from '../log/columns.ts';
import { termClass } from '../theme/term-style.ts';
import { writeArea } from './below-member.ts';
import type { Point } from './geometry.ts';

export function NewestWrite(props: {
  readonly member: MemberView;
  readonly at: Point;
  readonly textScale: number;
}): JSX.Element {
  const newest = createMemo(() => props.member.log.findLast(isWrite));
  const isCalm = () => props.member.role === 'follower' || props.member.role === 'leader';
  return (
    <Show when={isCalm() && newest()}>
      {(entry) => {
        const area = () => writeArea(entryText(entry()), props.textScale);
        const style = () => boxOf(props.member, entry(), undefined).style;
        const isInMemory = () => style() === 'dashed' && entry().index > props.member.durableIndex;
        return (
          <g
            class={[
              `stage-write box-${style()} ${termClass(entry().term)}`,
              {
                'in-memory': isInMemory(),
              },
            ]}
            transform={`translate(${props.at.x.toFixed(1)} ${(props.at.y + area().y).toFixed(1)})`}
            data-testid="stage-write"
            data-member={props.member.id}
            data-box={style()}
          >
            <rect
              x={-area().width / 2}
              y={-area().height / 2}
              width={area().width}
              height={area().height}
              rx="4"
            />
            <text y={5 * props.textScale}>{entryText(entry())}</text>
          </g>
        );
      }}
    </Show>
  );
}
