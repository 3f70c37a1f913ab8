/** The newest write in a member's log as a box below it: dashed, solid or filled like those of the log grid. */
import { createMemo, type JSX, Show } from 'solid-js';
import type { MemberView } from '../../../src/simulation/lab/index.js';
import { classes } from '../../kit/classes.js';
import { boxOf } from '../log/box.js';
import { entryText, isWrite, lettersOf } from '../log/columns.js';
import { termClass } from '../theme/term-style.js';
import { type Point, TIMER_RADIUS } from './geometry.js';

const HEIGHT = 24;
const LETTER_WIDTH = 8.4;

export function NewestWrite(props: { readonly member: MemberView; readonly at: Point }): JSX.Element {
  const newest = createMemo(() => props.member.log.findLast(isWrite));
  const isCalm = () => props.member.role === 'follower' || props.member.role === 'leader';
  return (
    <Show when={isCalm() && newest()}>
      {(entry) => {
        const width = () => lettersOf(entryText(entry())) * LETTER_WIDTH + 14;
        const style = () => boxOf(props.member, entry(), undefined).style;
        const isInMemory = () => style() === 'dashed' && entry().index > props.member.durableIndex;
        return (
          <g
            class={classes(`stage-write box-${style()} ${termClass(entry().term)}`, {
              'in-memory': isInMemory(),
            })}
            transform={`translate(${props.at.x.toFixed(1)} ${(props.at.y + TIMER_RADIUS + 20).toFixed(1)})`}
            data-testid="stage-write"
            data-member={props.member.id}
            data-box={style()}
          >
            <rect x={-width() / 2} y={-HEIGHT / 2} width={width()} height={HEIGHT} rx="4" />
            <text y="5">{entryText(entry())}</text>
          </g>
        );
      }}
    </Show>
  );
}
